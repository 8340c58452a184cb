package io.fastdp.tests.e2e.guard;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.run.AlsoOnKernel;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.run.RunsIn;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Only root in a host's own network namespace may use the members' ports. The senders are on node 1, which masquerades all
 * that it routes. Node 3 is no member. A datagram has got in if it passes the last input rule of a host.
 */
@AnyConfiguration
@AlsoOnKernel(LabKernel.UML)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MemberPortsIT {
    private static final String RULES = "--host-rules=auto";
    private static final String RANGE = "--ipalloc-range6=" + Lab.IPV6_RANGE;
    private static final String ADMIT = "--admit=fd00:17::/64";
    private static final String SECOND = "172.17.0.112";
    private static final List<String> MEMBERS =
            List.of("172.17.0.11", "172.17.0.12", SECOND, "fd00:17::11", "fd00:17::12");
    private static final List<String> AS_USER = List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups");

    /** Each argument is {@code ADDRESS/TCP-PORT/UDP-PORT}. The second datagram is fragmented. */
    private static final String PROBE = """
            for each; do
              IFS=/ read -r host tcp udp <<<"$each"
              for port in $tcp $udp; do
                for size in 777 2777; do printf "%${size}s" | socat -u - "UDP-DATAGRAM:$host:$port,broadcast"; done
              done 2>/dev/null &
              socat -T "$LIMIT" -u "TCP:$host:$tcp,connect-timeout=$LIMIT,readbytes=5" - 2>/dev/null | grep -q weave && echo "greeted by $host" &
            done; wait
            """;

    private static final Pattern COUNT = Pattern.compile("(?m)(?:counter packets |^\\[)(\\d+)(?: bytes|:.*--length)");

    private Cluster cluster;
    private Lab lab;
    private Node node;
    private TestPod pod;
    private TestPod remote;
    private boolean hasNftables;

    @BeforeAll
    void start() {
        lab = Lab.open(Lab.Underlay.BOTH);
        node = lab.node(1);
        hasNftables = node.run("nft", "-c", "add table ip trial").succeeded();
        for (int number = 1; number <= 3; number++) {
            lab.node(number).enableForwarding();
            addWitness(lab.node(number));
        }
        Lab.ipIn(lab.node(2).name(), "address add " + SECOND + "/16 dev eth0");
        iptables(node, "-t nat -A POSTROUTING -o eth0 -m addrtype ! --src-type LOCAL -j MASQUERADE");
        iptables(lab.node(2), "-t nat -A PREROUTING -p udp --dport 30784 -j REDIRECT --to-ports 6784");
        iptables(lab.node(2), "-t nat -A PREROUTING -p udp --dport 30783 -j REDIRECT --to-ports 6783");
        iptables(lab.node(2), "-t nat -A PREROUTING -p tcp --dport 30783 -j REDIRECT --to-ports 6783");
        addBridge("docker0", 1, "container");
        cluster = Cluster.start(lab, 2, RULES, RANGE, ADMIT);
        node.fastdp("expose", "10.32.0.101/12").orFail();
        lab.node(2).fastdp("expose", "10.32.0.102/12").orFail();
        pod = node.pod("pod", "10.32.1.1/12").withDerivedIpv6(Lab.IPV6_RANGE);
        remote = lab.node(2).pod("remote", "10.32.1.2/12");
        Lab.ipIn("pod", "route replace default via 10.32.0.101", "route replace default via fd00:32::a20:65");
        pod.awaitPing(remote, cluster::logs);
        for (String sender : List.of("pod", "container")) {
            MEMBERS.forEach(address -> awaitPing(sender, address));
        }
        await("the second address of node 2", () -> rules().contains(SECOND));
    }

    @AfterAll
    void close() {
        if (cluster != null) {
            cluster.close();
        } else if (lab != null) {
            lab.close();
        }
    }

    @Test
    void rootReachesAllAddresses() {
        long before = datagrams();

        assertThat(probe(node.name(), List.of(), 30, targets(MEMBERS))).hasSameSizeAs(MEMBERS);

        assertThat(datagrams()).isGreaterThanOrEqualTo(before + 2L * MEMBERS.size());
    }

    @Test
    void containersOfEveryNetworkAreRefused() {
        assertRefused("pod", List.of(), with(MEMBERS, "10.32.0.101", "10.32.0.102", "10.47.255.255"));
        assertRefused("container", List.of(), with(MEMBERS, "192.168.1.1", "fd00:1::1"));
    }

    @Test
    void localUserIsRefused() {
        assertRefused(
                node.name(),
                AS_USER,
                with(
                        MEMBERS,
                        "127.0.0.1",
                        "127.9.9.9",
                        "::1",
                        "10.32.0.102",
                        "172.17.255.255",
                        "224.0.0.1",
                        "ff02::1%eth0"));
    }

    @Test
    void translatedPortDoesNotLeadToAMembersPort() {
        long before = datagrams();

        List<String> greeted =
                probe("container", List.of(), 2, List.of("172.17.0.12/30783/30784", "[fd00:17::12]/30783/30784"));

        assertThat(greeted).isEmpty();
        assertThat(datagrams()).isEqualTo(before);
    }

    @Test
    @Thorough
    @RunsIn(Configuration.MAIN)
    @Needs(Need.IPVSADM)
    void serviceOfIpvsMayHaveTheSamePortButCannotLeadToAMember() {
        lab.start("remote", "backend", List.of("socat", "TCP-LISTEN:80,fork,reuseaddr", "EXEC:echo weave"));
        node.run("sh", "-ec", """
                        ip address add 10.96.0.1 dev lo; ip address add 10.96.0.2 dev lo
                        ipvsadm -A -t 10.96.0.1:6783 -s rr; ipvsadm -a -t 10.96.0.1:6783 -r 10.32.1.2:80 -m
                        for protocol in t u; do
                          ipvsadm -A -$protocol 10.96.0.2:6783 -s rr
                          ipvsadm -a -$protocol 10.96.0.2:6783 -r 172.17.0.12:6783 -m
                        done
                        sysctl -qw net.ipv4.vs.conntrack=1
                        """).orFail();

        await(
                "the Service",
                () -> !probe("container", List.of(), 5, List.of("10.96.0.1/6783/9"))
                        .isEmpty());
        assertRefused("container", List.of(), List.of("10.96.0.2"));
    }

    /** The tunnel's packets carry the user's socket. */
    @Test
    void samePortsOfContainersAndOtherHostsStayOpen() {
        for (String namespace : List.of("remote", lab.node(3).name())) {
            lab.start(namespace, "server", List.of("socat", "TCP6-LISTEN:6783,fork,reuseaddr", "EXEC:echo weave"));
        }
        List<String> others =
                List.of(remote.address(), lab.node(3).address(), lab.node(3).ipv6());
        long before = datagrams(lab.node(3));

        await(
                "the pod's connections",
                () -> probe("pod", List.of(), 5, targets(others)).size() == 3);
        await(
                "the user's connections",
                () -> probe(node.name(), AS_USER, 5, targets(others)).size() == 3);

        assertThat(datagrams(lab.node(3))).isGreaterThan(before);
    }

    @Test
    void portsStayClosedWithoutTheAgent() {
        cluster.agent(1).stop();
        try {
            assertRefused("pod", List.of(), MEMBERS);
            assertRefused(node.name(), AS_USER, MEMBERS);
            if (hasNftables) {
                addBridge("later", 2, "newcomer");
                awaitPing("newcomer", node.address());
                assertRefused("newcomer", List.of(), MEMBERS);

                node.run("sh", "-ec", """
                        saved=$(nft list table ip fastdp-ports; nft list table ip6 fastdp-ports)
                        nft 'delete table ip fastdp-ports; delete table ip6 fastdp-ports'
                        echo "$saved" | nft -f -
                        """).orFail();
                assertRefused("container", List.of(), MEMBERS);
                assertRefused(node.name(), AS_USER, MEMBERS);
            }
        } finally {
            cluster.relaunch(1).awaitEstablished("fastdp", 1);
        }
    }

    @Test
    @Thorough
    void guestThatIsAdmittedCanJoinButItsNeighbourCannot() {
        Node guest = lab.node(4);
        Lab.ipIn(guest.name(), "link set eth0 down", "link set eth0 name unused", "address flush dev unused");
        plug("docker0", "192.168.1", "fd00:1::", 4, guest.name());
        assertRefused(guest.name(), List.of(), MEMBERS);

        cluster.agent(1).stop();
        cluster.relaunchWith(1, RULES, RANGE, ADMIT + ",192.168.1.4,0.0.0.0/0");
        Agent joined = guest.launch(List.of(node), RANGE);
        try {
            joined.awaitEstablished("", 2);
            assertRefused("container", List.of(), with(MEMBERS, "192.168.1.1"));
        } finally {
            joined.stop();
        }
    }

    private void assertRefused(String namespace, List<String> prefix, List<String> addresses) {
        long before = datagrams();

        assertThat(probe(namespace, prefix, 2, targets(addresses)))
                .as(this::rules)
                .isEmpty();

        assertThat(datagrams() - before)
                .as(() -> "datagrams from " + namespace + "\n" + rules())
                .isZero();
    }

    private static List<String> probe(String namespace, List<String> prefix, int seconds, List<String> targets) {
        List<String> command = new ArrayList<>(prefix);
        command.addAll(List.of("env", "LIMIT=" + seconds, "bash", "-c", PROBE, "probe"));
        command.addAll(targets);
        return Lab.run(namespace, command.toArray(String[]::new))
                .orFail()
                .output()
                .lines()
                .toList();
    }

    private static List<String> targets(List<String> addresses) {
        return addresses.stream()
                .map(each -> (each.contains(":") ? "[" + each + "]" : each) + "/6783/6784")
                .toList();
    }

    private static List<String> with(List<String> addresses, String... more) {
        return Stream.concat(addresses.stream(), Stream.of(more)).toList();
    }

    private void addWitness(Node host) {
        if (hasNftables) {
            String chain = "chain input { type filter hook input priority 1000; udp length { 785, 2785 } counter; }";
            host.run("nft", "table inet witness { " + chain + "; }").orFail();
        } else {
            List.of(805, 825, 2805, 2825)
                    .forEach(length -> iptables(host, "-A INPUT -p udp -m length --length " + length));
        }
    }

    private long datagrams() {
        return datagrams(node) + datagrams(lab.node(2));
    }

    private long datagrams(Node host) {
        String list = hasNftables ? "nft list table inet witness" : "iptables-legacy-save -c; ip6tables-legacy-save -c";
        return COUNT.matcher(host.run("sh", "-ec", list).orFail().output())
                .results()
                .mapToLong(each -> Long.parseLong(each.group(1)))
                .sum();
    }

    private String rules() {
        return node.run(
                        "sh",
                        "-c",
                        hasNftables ? "nft list ruleset" : "iptables-legacy-save -c; ip6tables-legacy-save -c")
                .output();
    }

    private void iptables(Node host, String rule) {
        String flavour = hasNftables ? "nft" : "legacy -w";
        host.run("sh", "-ec", "iptables-%1$s %2$s; ip6tables-%1$s %2$s".formatted(flavour, rule))
                .orFail();
    }

    private void addBridge(String bridge, int number, String container) {
        Lab.ipIn(
                node.name(),
                "link add " + bridge + " up type bridge",
                "address add 192.168." + number + ".1/24 dev " + bridge,
                "address add fd00:" + number + "::1/64 dev " + bridge + " nodad");
        lab.addNamespace(container);
        plug(bridge, "192.168." + number, "fd00:" + number + "::", 2, container);
    }

    private void plug(String bridge, String subnet, String prefix, int host, String namespace) {
        Lab.ipIn(
                node.name(),
                "link add to-" + namespace + " up master " + bridge + " type veth peer name eth0 netns " + namespace);
        Lab.ipIn(
                namespace,
                "link set eth0 up",
                "address add " + subnet + "." + host + "/24 dev eth0",
                "address add " + prefix + host + "/64 dev eth0 nodad",
                "route add default via " + subnet + ".1",
                "route add default via " + prefix + "1");
    }

    private void awaitPing(String namespace, String address) {
        await(
                "a reply from " + address + " to " + namespace,
                () -> Lab.run(namespace, "ping", "-c1", "-W1", address).succeeded());
    }

    private void await(String what, BooleanSupplier condition) {
        Await.until(what, Lab.COMMAND_LIMIT, () -> rules() + cluster.logs(), condition);
    }
}
