package io.fastdp.firewall.iptables;

import static io.fastdp.firewall.SampleRules.EXPOSED;
import static io.fastdp.firewall.SampleRules.POLICY;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.firewall.DnsAllowRules;
import io.fastdp.firewall.ExposedAddress;
import io.fastdp.firewall.RuleOptions;
import io.fastdp.firewall.SampleRules;
import io.fastdp.firewall.backend.FilterRule;
import io.fastdp.firewall.backend.HostRules;
import io.fastdp.firewall.iptables.Iptables.Flavour;
import io.fastdp.ipam.address.Cidr;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class IptablesPlanTest {
    private static final Set<FilterRule> KNOWN = SampleRules.known(POLICY);

    private final FakeIptables tables = new FakeIptables(Flavour.LEGACY);

    private String plan(HostRules wanted) throws IOException {
        return IptablesPlan.install(wanted, KNOWN, tables.read()).input();
    }

    private void converge(HostRules wanted) throws IOException {
        tables.restore(plan(wanted));
        assertThat(plan(wanted)).as("nothing is left to do").isEmpty();
    }

    private String chain(String table, String chain) throws IOException {
        return SampleRules.chain(tables.save(), table, chain);
    }

    @Test
    void exposedNetworksAreMasqueraded() throws IOException {
        converge(SampleRules.plain(EXPOSED));

        assertThat(chain("nat", "POSTROUTING")).isEqualTo("-j WEAVE");
        assertThat(chain("nat", "WEAVE")).isEqualTo("""
                -s 10.32.0.0/12 -d 224.0.0.0/4 -j RETURN
                ! -s 10.32.0.0/12 -d 10.32.0.0/12 -j MASQUERADE
                -s 10.32.0.0/12 ! -d 10.32.0.0/12 -j MASQUERADE""");
        assertThat(chain("filter", "WEAVE-EXPOSE")).isEqualTo("-d 10.32.0.0/12 -j ACCEPT");
        assertThat(chain("filter", "FORWARD")).isEqualTo("""
                -i weave -o weave -j ACCEPT
                -o weave -j WEAVE-EXPOSE
                -i weave ! -o weave -j ACCEPT
                -o weave -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT""");
        assertThat(chain("filter", "INPUT"))
                .isEqualTo("-d 127.0.0.1/32 -p tcp -m tcp --dport 6784 -m addrtype ! --src-type LOCAL -m conntrack !"
                        + " --ctstate RELATED,ESTABLISHED -m comment --comment \"Block non-local access to Weave Net"
                        + " control port\" -j DROP");
    }

    @Test
    void packetsToAJoinedBridgeAreExemptFromDockersMasquerading() throws IOException {
        tables.restore("*nat\n-A POSTROUTING -s 10.32.0.0/16 ! -o docker0 -j MASQUERADE\nCOMMIT\n");

        converge(SampleRules.joined());
        String joined = chain("nat", "POSTROUTING");
        converge(SampleRules.plain(EXPOSED));

        assertThat(joined).isEqualTo("""
                -o weave -m physdev --physdev-is-bridged -j ACCEPT
                -s 10.32.0.0/16 ! -o docker0 -j MASQUERADE
                -j WEAVE""");
        assertThat(chain("nat", "POSTROUTING")).doesNotContain("physdev");
    }

    @Test
    void networksExposedWithoutMasqueradingAreOnlyAccepted() throws IOException {
        converge(SampleRules.plain(new ExposedAddress(Cidr.parse("10.32.0.1/12"), false)));

        assertThat(chain("nat", "WEAVE")).isEmpty();
        assertThat(chain("filter", "WEAVE-EXPOSE")).isEqualTo("-d 10.32.0.0/12 -j ACCEPT");
    }

    @Test
    void addressesOfOneNetworkShareItsRules() throws IOException {
        converge(SampleRules.plain(EXPOSED, new ExposedAddress(Cidr.parse("10.32.0.9/12"), true)));

        assertThat(chain("nat", "WEAVE").lines()).hasSize(3);
    }

    @Test
    void thePolicyControllerDecidesBeforeKubernetesAccepts() throws IOException {
        converge(SampleRules.policy());

        assertThat(chain("filter", "FORWARD")).isEqualTo("""
                -i weave -m comment --comment "NOTE: this must go before '-j KUBE-FORWARD'" -j WEAVE-NPC-EGRESS
                -o weave -m comment --comment "NOTE: this must go before '-j KUBE-FORWARD'" -j WEAVE-NPC
                -o weave -m state --state NEW -j NFLOG --nflog-group 86
                -o weave -j DROP
                -i weave ! -o weave -j ACCEPT
                -o weave -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT""");
        assertThat(chain("nat", "WEAVE")).startsWith("-m set --match-set weaver-no-masq-local dst");
        assertThat(chain("filter", "INPUT")).contains("-i weave -j WEAVE-NPC-EGRESS");
    }

    @Test
    void dockersContainersCannotReachTheMesh() throws IOException {
        Inet4Address address = (Inet4Address) InetAddress.getByName("172.18.0.1");
        RuleOptions docker = new RuleOptions(
                "weave",
                false,
                true,
                OptionalInt.empty(),
                6783,
                Optional.of(new RuleOptions.DockerBridge("docker0", Optional.of(address))),
                true,
                false);

        tables.restore(IptablesPlan.install(
                        SampleRules.of(docker, List.of(), List.of(), false), SampleRules.known(docker), tables.read())
                .input());

        assertThat(chain("filter", "FORWARD")).startsWith("-i docker0 -o weave -j DROP\n");
        assertThat(chain("filter", "INPUT")).isEqualTo("""
                -i docker0 -d 172.18.0.1/32 -p tcp -m tcp --dport 6783 -j DROP
                -i docker0 -d 172.18.0.1/32 -p udp -m udp --dport 6783 -j DROP
                -i docker0 -d 172.18.0.1/32 -p udp -m udp --dport 6784 -j DROP
                -i docker0 -p udp -m udp --dport 53 -j ACCEPT
                -i docker0 -p tcp -m tcp --dport 53 -j ACCEPT""");
    }

    private static HostRules withDns(String device, String address) {
        List<DnsAllowRules> dns = List.of(new DnsAllowRules(device, new InetSocketAddress(address, 53)));
        return SampleRules.of(SampleRules.PLAIN, dns);
    }

    @Test
    void rulesForTheNameServerFollowBridgesAndAddressAndDropNothing() throws IOException {
        converge(withDns("br-0123456789ab", "0.0.0.0"));

        converge(withDns("docker_gwbridge", "172.18.0.1"));

        assertThat(chain("filter", "INPUT").lines().filter(line -> !line.contains(HostRules.CONTROL_PORT_COMMENT)))
                .map(line -> line.replaceFirst(" -m comment --comment \".*\"", ""))
                .containsExactly(
                        "-i docker_gwbridge -d 172.18.0.1/32 -p udp -m udp --dport 53 -j ACCEPT",
                        "-i docker_gwbridge -d 172.18.0.1/32 -p tcp -m tcp --dport 53 -j ACCEPT");
        assertThat(chain("filter", "FORWARD")).doesNotContain("DROP");
        tables.restore(IptablesPlan.uninstall(KNOWN, tables.read()).input());
        assertThat(chain("filter", "INPUT")).isEmpty();
    }

    @Test
    void outboundTrafficPassesKubeProxyFirst() throws IOException {
        String before = "-j DOCKER-USER\n-j KUBE-FORWARD\n-m conntrack --ctstate NEW -j KUBE-SERVICES";
        String behind = "-s 192.0.2.9/32 -j DROP\n-m conntrack --ctstate NEW -j KUBE-SERVICES";
        tables.restore("*filter\n:DOCKER-USER - [0:0]\n:KUBE-FORWARD - [0:0]\n:KUBE-SERVICES - [0:0]\n"
                + (before + "\n" + behind).replaceAll("(?m)^", "-A FORWARD ") + "\nCOMMIT\n");

        converge(SampleRules.plain(EXPOSED));

        String wanted = "-i weave -o weave -j ACCEPT\n-o weave -j WEAVE-EXPOSE\n" + before
                + "\n-i weave ! -o weave -j ACCEPT\n-o weave -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT\n";
        assertThat(chain("filter", "FORWARD")).isEqualTo(wanted + behind);
    }

    @Test
    void outboundTrafficPassesKubeProxyFirstEvenIfItStartedLater() throws IOException {
        converge(SampleRules.plain(EXPOSED));
        tables.restore("*filter\n:KUBE-SERVICES - [0:0]\n-A FORWARD -j KUBE-SERVICES\nCOMMIT\n");

        converge(SampleRules.plain(EXPOSED));

        assertThat(chain("filter", "FORWARD"))
                .contains("-j WEAVE-EXPOSE\n-j KUBE-SERVICES\n-i weave ! -o weave -j ACCEPT");
    }

    @Test
    void rulesOfCalicoWithWeaveNetsMarkStay() throws IOException {
        tables.restore("*filter\n:cali-fw - [0:0]\n-A cali-fw -m mark --mark 0x20000/0x20000 -j RETURN\nCOMMIT\n");

        converge(SampleRules.plain(EXPOSED));

        assertThat(chain("filter", "cali-fw")).contains("0x20000/0x20000");
    }

    @Test
    void leftoversOfWeaveNetAreAdopted() throws IOException {
        tables.restore(SampleRules.leftovers());

        converge(SampleRules.plain(EXPOSED));

        assertThat(tables.save()).doesNotContain("IPSEC", "0x20000", "-j WEAVE-NPC\n", "NFLOG");
        assertThat(chain("filter", "FORWARD")).startsWith("-i weave -o weave").endsWith("-j KUBE-FORWARD");
        assertThat(chain("filter", "INPUT").lines()).hasSize(2).first().isEqualTo("-s 192.0.2.66/32 -j DROP");
        assertThat(chain("nat", "POSTROUTING")).isEqualTo("-s 192.0.2.77/32 -j RETURN\n-j WEAVE");
        assertThat(chain("filter", "WEAVE-NPC-DEFAULT") + chain("filter", "WEAVE-NPC"))
                .as("rules of the policy controller stay")
                .isNotEmpty();
    }

    @Test
    void withThePolicyControllerOnlyDifferencesToWeaveNetAreChanged() throws IOException {
        tables.restore(SampleRules.leftovers());

        String plan = plan(SampleRules.policy());

        assertThat(plan)
                .as("Weave Net's rule covers all addresses")
                .contains("-D INPUT -p tcp", "-A INPUT -d 127.0.0.1/32 -p tcp");
        assertThat(plan).doesNotContain("FORWARD", "-N ", "*nat");
    }

    @Test
    void oneMissingRulePutsAllInOrderAgain() throws IOException {
        converge(SampleRules.plain(EXPOSED));
        tables.restore("""
                *filter
                -D FORWARD -o weave -j WEAVE-EXPOSE
                -A FORWARD -o weave -j WEAVE-EXPOSE
                -I FORWARD 1 -s 192.0.2.1/32 -j DROP
                COMMIT
                """);

        converge(SampleRules.plain(EXPOSED));

        assertThat(chain("filter", "FORWARD"))
                .startsWith("-i weave -o weave -j ACCEPT\n-o weave -j WEAVE-EXPOSE\n")
                .endsWith("-s 192.0.2.1/32 -j DROP");
    }

    @Test
    void foreignRulesBeforeOursDoNotMoveOurs() throws IOException {
        converge(SampleRules.plain(EXPOSED));
        tables.restore("*filter\n-I FORWARD 1 -s 192.0.2.1/32 -j DROP\nCOMMIT\n");

        assertThat(plan(SampleRules.plain(EXPOSED))).isEmpty();
    }

    @Test
    void afterARemovalOnlyForeignRulesAreLeft() throws IOException {
        tables.restore(SampleRules.leftovers());
        converge(SampleRules.joined());

        tables.change(IptablesPlan.uninstall(KNOWN, tables.read()));

        assertThat(tables.save())
                .doesNotContain("WEAVE-EXPOSE", "WEAVE-CANARY", ":WEAVE -", "-i weave", "-o weave")
                .contains("192.0.2.66", "192.0.2.77", "KUBE-FORWARD");
    }

    @Test
    void afterAnyChangesThePlanLeadsToTheWantedRules() throws IOException {
        Random random = new Random(5);
        HostRules[] wishes = {
            SampleRules.plain(), SampleRules.plain(EXPOSED), SampleRules.joined(), SampleRules.policy()
        };
        for (int i = 0; i < 200; i++) {
            switch (random.nextInt(5)) {
                case 0 -> tables.flush(random.nextBoolean() ? "filter" : "nat");
                case 1 -> tables.flushAll();
                case 2 -> tables.restore("*filter\n-I FORWARD 1 -i weave -o weave -j ACCEPT\nCOMMIT\n");
                case 3 ->
                    tables.restore("*nat\n-A POSTROUTING -s 192.0.2." + random.nextInt(9) + "/32 -j RETURN\nCOMMIT\n");
                default -> tables.restore(SampleRules.leftovers());
            }
            converge(wishes[random.nextInt(wishes.length)]);
        }
    }
}
