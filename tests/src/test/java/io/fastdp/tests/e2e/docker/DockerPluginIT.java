package io.fastdp.tests.e2e.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Smoke;
import io.fastdp.tests.lab.host.DockerNode;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.MainSmoke;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.run.NotInMain;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Tests the network and IPAM plugin on two hosts with real Docker daemons, which all tests share. */
@AnyConfiguration
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Needs(Need.DOCKER)
class DockerPluginIT {

    private Lab lab;
    private DockerNode one;
    private DockerNode two;

    @BeforeAll
    void start() throws IOException {
        lab = Lab.open();
        List<Node> nodes = List.of(lab.node(1), lab.node(2));
        one = new DockerNode(nodes.get(0), nodes);
        two = new DockerNode(nodes.get(1), nodes);
        for (DockerNode host : List.of(one, two)) {
            host.agent().awaitEstablished("fastdp", 1);
            host.docker(DockerNode.CREATE_NETWORK + "--subnet 10.32.0.0/16 lab");
        }
        if (Environment.isEmulated()) {
            // The election takes longer there than the plugin may keep Docker waiting.
            one.shell("fastdp prime").orFail();
        }
        one.run("client", "--network lab");
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    @Test
    @NotInMain("It needs an agent without a password.")
    void encryptedNetworkIsRefusedWithoutAPassword() {
        String create = "docker " + DockerNode.CREATE_NETWORK + "--subnet 10.45.3.0/24 --opt encrypted secret";

        assertThat(one.shell(create).errors()).contains("the option encrypted needs a password");

        assertThat(one.docker("network ls")).doesNotContain("secret");
    }

    @Test
    void imageDoesNotAttachItsContainer() {
        two.run("source", "--network none");
        two.docker("commit -c 'ENV WEAVE_CIDR=ip:10.32.8.9/12' source foreign");

        two.docker("run -d --stop-timeout 0 --name sandbox --network none foreign");

        two.await("fastdp status", "sandbox has WEAVE_CIDR but is not attached: its image");
        assertThat(two.docker("exec sandbox ip address")).doesNotContain("ethwe");
        two.docker("rm -f source sandbox");
    }

    @Test
    void optionsTakeEffectAndMulticastFollowsAContainerToAnotherNetwork() {
        one.docker(DockerNode.CREATE_NETWORK + "--subnet 10.45.1.0/24 --opt works.weave.multicast=false quiet");
        one.docker(DockerNode.CREATE_NETWORK + "--subnet 10.45.2.0/24 --opt com.docker.network.driver.mtu=1200 small");
        one.run("mover", "--network quiet");
        one.docker("network connect lab mover");
        one.docker("network connect small mover");
        one.await("docker exec mover ip link", "mtu 1200");
        one.await("docker exec mover ip route get 239.1.1.1", "src 10.32.");

        one.docker("network disconnect lab mover");

        one.await("docker exec mover ip route get 239.1.1.1", "src 10.45.2.");
        one.docker("rm -f mover");
        one.docker("network rm quiet small");
    }

    @Smoke
    @MainSmoke
    @Test
    void containersFindEachOtherByNameAndGetGroupFrames() {
        two.run("web", "--network lab --network-alias shop --hostname front -p 8080:80");
        String address = two.address("web");

        for (String name : List.of("web", "shop", "front", "WEB")) {
            one.awaitName(name, address);
        }
        one.await("docker exec client wget -qO- http://web.weave.local", "hello");
        one.await("docker exec client wget -qO- http://shop", "hello");
        one.await("curl -s --noproxy '*' http://" + two.node().address() + ":8080", "hello");
        one.await("dig +short @" + DockerNode.BRIDGE + " -x " + address, ".weave.local.");
        two.shell(
                        "nsenter -n -t $(docker inspect -f {{.State.Pid}} web) sysctl -qw net.ipv4.icmp_echo_ignore_broadcasts=0")
                .orFail();
        for (String group : List.of("224.0.0.1", "10.32.255.255")) {
            one.await(
                    "nsenter -n -t $(docker inspect -f {{.State.Pid}} client) ping -nb -c2 -i0.2 -W1 " + group,
                    "from " + address);
        }

        two.shell("nsenter -n -t $(docker inspect -f {{.State.Pid}} web) iperf3 -s -D -1")
                .orFail();
        one.await(
                "nsenter -n -t $(docker inspect -f {{.State.Pid}} client) iperf3 -u -n 10K -c " + address,
                "(0%)  receiver");

        two.docker("rm -f web");

        one.awaitName("web");
        assertThat(two.agent().addresses()).doesNotContain(address + "/");
        assertThat(two.node().links()).noneMatch(link -> link.startsWith("vethwepg"));
    }

    @Test
    void aContainerCannotTakeTheAddressOfAnother() {
        two.run("owner", "--network lab");
        one.run("impostor", "--network lab --cap-add NET_ADMIN");
        String address = two.address("owner");
        one.await("nft list set bridge fastdp-sources owned-ipv4 | tr , ' '", address + " ");
        one.await("docker exec client wget -qO- http://" + address, "hello");

        one.docker("exec impostor busybox ip address add " + address + "/32 dev ethwe0");
        one.shell("docker exec impostor busybox arping -U -c 2 -I ethwe0 " + address);

        assertThat(one.docker("exec client busybox ip neigh show " + address))
                .contains(two.docker("exec owner busybox cat /sys/class/net/ethwe0/address")
                        .strip());
        Await.until(
                "a refused claim",
                Lab.COMMAND_LIMIT,
                one::logs,
                () -> one.agent().metric("fastdp_source_guard_refused_total{claim=\"arp\"}") >= 2);
        one.await("fastdp doctor || true", "container impostor (port vethwepl");
        one.docker("rm -f impostor");
        two.docker("rm -f owner");
    }

    @Test
    void restartRemovesAddedNamesOfTheContainerButNotItsAliasesOrThoseOfItsAddress() {
        String address = "10.32.7.7";
        two.run("mail", "--network lab --network-alias smtp --hostname post --ip " + address);
        two.awaitName("mail", address);
        two.shell("fastdp dns-add mail -h by-container; fastdp dns-add " + address + " -h by-address")
                .orFail();
        one.awaitName("by-container", address);

        two.docker("restart mail");

        one.awaitName("by-container");
        for (String name : List.of("smtp", "post", "by-address")) {
            one.awaitName(name, address);
        }
        assertThat(two.shell("fastdp dns-lookup by-container").output()).isEmpty();
        two.docker("rm -f mail");
    }

    @Test
    void replicasOfAServiceAreAllAnswered() {
        String service = "--network lab --label com.docker.compose.service=db --network-alias db";
        one.run("db-1", service);
        two.run("db-2", service);

        one.awaitName("db", one.address("db-1"), two.address("db-2"));
        assertThat(one.docker("exec client nslookup -type=a db"))
                .contains(one.address("db-1"))
                .doesNotContain(two.address("db-2") + "\n");
    }

    @Test
    void eachProjectFindsItsOwnService() {
        for (DockerNode host : List.of(one, two)) {
            host.docker(DockerNode.CREATE_NETWORK + "--subnet 10.36.1.0/24 shop");
        }
        two.docker(DockerNode.CREATE_NETWORK + "--subnet 10.36.2.0/24 blog");
        two.run("shop-store", "--network shop --network-alias store --network-alias store.prod");
        two.run("one-off", "--network shop --label com.docker.compose.service=store");
        two.run("blog-store", "--network blog --network-alias store");
        String own = two.address("shop-store");
        String other = two.address("blog-store");
        one.awaitName("store", own, other);

        for (String name : List.of("store.weave.local", "store", "store.prod")) {
            assertThat(one.docker("run --rm --network shop box nslookup -type=a " + name))
                    .as("the first query of a container")
                    .contains(own)
                    .doesNotContain(other);
        }
        assertThat(one.shell("fastdp dns-lookup store").output().lines()).containsExactlyInAnyOrder(own, other);
    }

    @Test
    void namesPassAFirewallButNeighboursGetNoRecursion() {
        one.awaitName("client", one.address("client"));
        String query = "docker exec client nslookup -type=a client.weave.local";
        one.shell("iptables -A INPUT ! -i docker_gwbridge -j ACCEPT; iptables -P INPUT DROP")
                .orFail();
        try {
            one.await(query, one.address("client"));
            one.shell("iptables -I INPUT -i docker_gwbridge -j DROP").orFail();
            assertThat(one.doctor().replaceAll("\\s+", " ")).containsPattern("firewall blocks.*docker_gwbridge");
        } finally {
            one.shell("iptables -P INPUT ACCEPT; iptables -D INPUT -i docker_gwbridge -j DROP");
        }

        Node neighbour = lab.node(3);
        neighbour
                .run("ip", "route", "add", DockerNode.BRIDGE, "via", one.node().address())
                .orFail();
        assertThat(neighbour.run("dig", "@" + DockerNode.BRIDGE, "example.org").output())
                .contains("REFUSED");
    }

    @Test
    @NotInMain("The host has an address in a subnet, which isolation forbids.")
    void anyHostMayExposeTheGateway() {
        for (DockerNode gateway : List.of(one, two)) {
            one.docker(DockerNode.CREATE_NETWORK + "--subnet 10.37.0.0/24 --gateway 10.37.0.1 routed");
            Await.until(
                    "the reservation",
                    Lab.COMMAND_LIMIT,
                    one::logs,
                    () -> one.agent().addresses().contains("docker-reserved:10.37.0.1"));

            gateway.node().fastdp("expose", "10.37.0.1/24").orFail();

            assertThat(gateway.agent().addresses()).contains("10.37.0.1/24");
            assertThat(one.agent().addresses()).doesNotContain("docker-reserved:10.37.0.1");
            gateway.node().fastdp("hide", "10.37.0.1/24").orFail();
            one.docker("network rm routed");
        }
    }

    @Test
    void noHostHandsOutTheGateway() {
        String network =
                DockerNode.CREATE_NETWORK + "--subnet 10.35.0.0/29 --ip-range 10.35.0.0/30 --gateway 10.35.0.1 small";
        one.docker(network);
        Await.until(
                "the reservation",
                Lab.COMMAND_LIMIT,
                one::logs,
                () -> one.agent().addresses().contains("docker-reserved:10.35.0.1"));
        two.docker(network);
        one.docker("network rm small");
        Await.until(
                "the end of the reservation",
                Lab.COMMAND_LIMIT,
                one::logs,
                () -> !one.agent().addresses().contains("10.35.0.1"));

        assertThat(two.shell("docker run --rm --network small --ip 10.35.0.1 box sleep 0")
                        .errors())
                .contains("is the gateway");
        two.run("only", "--network small");
        assertThat(two.address("only")).isEqualTo("10.35.0.2");
        assertThat(two.shell("docker run --rm --network small box sleep 0").succeeded())
                .as("a second container in a range of two addresses")
                .isFalse();
    }

    @Test
    @NotInMain("It chooses a MAC address in a subnet, which isolation forbids.")
    void addressesFollowTheOptionsOfNetworksAndContainers() {
        for (DockerNode host : List.of(one, two)) {
            host.docker(
                    DockerNode.CREATE_NETWORK
                            + "--subnet 10.33.0.0/16 --ip-range 10.33.7.0/24 --gateway 10.33.0.1 --aux-address printer=10.33.7.9 second");
        }
        one.docker(
                "create --name both --stop-timeout 0 --network lab --ip 10.32.9.9 --mac-address 02:00:00:00:09:09 box sleep 600");
        one.docker("network connect second both");

        one.docker("start both");
        one.docker("network connect second client");

        assertThat(one.docker("exec both ip address"))
                .contains("10.32.9.9/16", "02:00:00:00:09:09")
                .containsPattern("10\\.33\\.7\\.\\d+/16");
        Await.until(
                "the reservation",
                Lab.COMMAND_LIMIT,
                one::logs,
                () -> (one.agent().addresses() + two.agent().addresses()).contains("docker-reserved:10.33.7.9"));
        one.await("docker exec client ping -c1 -W1 10.32.9.9", "1 packets received");
        assertThat(two.shell("docker run --rm --network lab --ip 10.32.9.9 box sleep 0")
                        .errors())
                .contains("10.32.9.9");
        one.docker("network disconnect second client");
        one.awaitName("client", one.address("client"));
    }

    @Test
    @NotInMain("The host has an address in a subnet, which isolation forbids.")
    void whatCannotWorkSaysWhatToType() {
        one.shell("fastdp expose net:10.47.0.0/24").orFail();

        assertThat(one.shell("docker network create -d fastdp plain").errors())
                .contains("--ipam-driver fastdp --subnet 10.32.0.0/12");
        assertThat(one.shell("docker " + DockerNode.CREATE_NETWORK + "routed").errors())
                .contains("add --subnet 10.32.0.0/12");
        assertThat(one.shell("docker " + DockerNode.CREATE_NETWORK + "--subnet 192.168.7.0/24 far")
                        .errors())
                .contains("outside fastdp's range");
    }

    @Test
    void networksOfWeaveNetsDriverWork() {
        two.docker(
                "network create -d weavemesh --ipam-driver weavemesh --subnet 10.32.0.0/16 --opt works.weave.multicast=true weave");
        two.run("old", "--network weave");

        one.await("docker exec client wget -qO- http://old.weave.local", "hello");
    }

    @Test
    void containerThatAsksByItsEnvironmentIsAttachedAtEachStart() {
        assertThat(two.shell("eval $(weave env); docker $(weave config) version")
                        .errors())
                .contains("WEAVE_CIDR");
        two.run("asks", "-e WEAVE_CIDR='ip:10.32.8.8/16 net:10.34.0.0/24'");
        one.await("docker exec client wget -qO- http://10.32.8.8", "hello");

        two.docker("restart asks");
        two.shell("fastdp dns-add asks -h extra").orFail();

        one.await("docker exec client wget -qO- http://10.32.8.8", "hello");
        one.await("fastdp dns-lookup extra", "10.32.8.8");
        two.docker("rm -f asks");
        one.awaitName("extra");
        Await.until(
                "free address",
                Lab.COMMAND_LIMIT,
                two::logs,
                () -> !two.agent().addresses().contains("10.32.8.8"));
    }

    @Test
    void doctorNamesTheUsualFaults() {
        // Another test leaves a second network with the same subnet, which the doctor rightly notes.
        assertThat(two.doctor().lines())
                .filteredOn(line -> !line.contains("networks lab and weave are one network"))
                .noneMatch(line -> line.contains("Docker"));
        two.docker("network create --subnet 10.46.0.0/24 clash");
        two.shell(
                        "cp /etc/docker/daemon.json /run/kept; echo {} >/etc/docker/daemon.json; pkill -KILL -x fastdp-docker")
                .orFail();

        String findings = two.doctor().replaceAll("\\s+", " ");

        two.shell("fastdp-docker; cp /run/kept /etc/docker/daemon.json; docker network rm clash")
                .orFail();
        assertThat(findings)
                .contains(
                        "network plugin left a stale socket",
                        "note: Docker does not use the agent as its name server",
                        "clash (10.46.0.0/24) overlaps");
    }
}
