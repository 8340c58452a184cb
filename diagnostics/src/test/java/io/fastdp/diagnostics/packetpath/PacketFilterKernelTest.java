package io.fastdp.diagnostics.packetpath;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.base.process.HostProgram;
import io.fastdp.base.process.HostProgram.Result;
import io.fastdp.diagnostics.packetpath.FirewallSimulator.Hook;
import io.fastdp.diagnostics.packetpath.FirewallSimulator.Refusal;
import io.fastdp.netlink.IpProtocols;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.KernelFeature;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetworkNamespace;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Evaluates rules of the real kernel, in a private network namespace. The packet goes from a pod to an external web
 * server.
 */
public class PacketFilterKernelTest {
    private static final SyntheticPacket PACKET = new SyntheticPacket(
            InetAddresses.forString("10.32.0.2"),
            InetAddresses.forString("192.0.2.9"),
            IpProtocols.TCP,
            443,
            "weave",
            "lo",
            false,
            Set.of(InetAddresses.forString("172.17.0.11")));

    private static Optional<Refusal> refusal(String program, String rules, Hook hook, SyntheticPacket packet)
            throws IOException {
        return ask(program, rules, filter -> filter.traversal().refusal(hook, packet));
    }

    private static <T> T ask(String program, String rules, Function<FirewallSimulator, T> question) throws IOException {
        KernelFeature.ofFirewallProgram(program).require();
        HostProgram found = HostProgram.find(program).orElseThrow();
        try (NetworkNamespace own = NetworkNamespace.create()) {
            return own.call(() -> {
                Result added = HostProgram.find("ip").orElseThrow().run("", "link", "add", "weave", "type", "bridge");
                assertThat(added.status()).as(added.errors()).isZero();
                Result ended = program.equals("nft") ? found.run(rules, "-f", "-") : found.run(rules, "--noflush");
                assertThat(ended.status()).as(ended.errors()).isZero();
                return question.apply(FirewallSimulator.read(NetlinkKernel.host(), IpVersion.IPV4));
            });
        }
    }

    private static boolean isTranslated(String program, String rules) throws IOException {
        InetAddress own = InetAddresses.forString("172.17.0.11");
        SyntheticPacket vxlan = new SyntheticPacket(
                own, InetAddresses.forString("172.17.0.12"), IpProtocols.UDP, 6784, "", "lo", false, Set.of(own));
        return ask(program, rules, filter -> filter.natRule(vxlan)).isPresent();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "postrouting | oifname lo snat to 172.17.0.111 | true",
                "postrouting | snat to 172.17.0.11 | false",
                "postrouting | masquerade | false",
                "postrouting | udp dport 6784 accept; snat to 172.17.0.111 | false",
                "postrouting | ip saddr 10.32.0.0/12 snat to 172.17.0.111 | false",
                "output | udp dport 6784 dnat to :7784 | true",
                "output | redirect | true"
            })
    void natRuleOfNftablesIsFoundIfItChangesThePacket(String hook, String rules, boolean expected) throws IOException {
        String table = "table ip mine { chain c { type nat hook " + hook + " priority 100; " + rules + "; }; }\n";

        assertThat(isTranslated("nft", table)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"iptables-nft-restore", "iptables-legacy-restore"})
    void natRuleOfIptablesIsFoundIfItChangesThePacket(String program) throws IOException {
        String table = "*nat\n-A %s\nCOMMIT\n";

        assertThat(isTranslated(program, table.formatted("POSTROUTING -j SNAT --to 172.17.0.111")))
                .isTrue();
        assertThat(isTranslated(program, table.formatted("OUTPUT -p udp -j DNAT --to 172.17.0.99")))
                .isTrue();
        assertThat(isTranslated(program, table.formatted("POSTROUTING -j SNAT --to 172.17.0.11")))
                .isFalse();
        assertThat(isTranslated(program, table.formatted("POSTROUTING -j MASQUERADE")))
                .isFalse();
    }

    private static String text(Optional<Refusal> refusal) {
        return refusal.map(found -> (found.isCertain() ? "drops" : "may drop") + ": "
                        + found.name().program() + ", " + found.name().text())
                .orElse("passes");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "FORWARD | ip filter | hook forward priority 0; policy drop | ct state established accept | drops: nftables, table ip filter, chain c: policy drop",
                "FORWARD | ip filter | hook forward priority 0; policy drop | ip saddr 10.32.0.0/12 accept | passes",
                "FORWARD | inet mine | hook forward priority 7 | iifname \"wea*\" tcp dport { 80, 443 } drop | drops: nftables, table inet mine, chain c: iifname \"wea*\" tcp dport { 80, 443 } drop",
                "FORWARD | inet mine | hook forward priority 7 | tcp dport 1-100 drop; tcp dport != 443 drop; ip6 saddr ::1 drop | passes",
                "FORWARD | inet mine | hook forward priority 7 | ip saddr . tcp dport { 10.32.0.2 . 443 } counter reject | drops: nftables, table inet mine, chain c: ip saddr . tcp dport { 10.32.0.2 . 443 } reject with icmp port-unreachable",
                "FORWARD | inet mine | hook forward priority 7 | ip daddr { 192.0.2.0/28, 198.51.100.0/24 } drop | drops: nftables, table inet mine, chain c: ip daddr { 192.0.2.0/28, 198.51.100.0/24 } drop",
                "FORWARD | inet mine | hook forward priority 7 | ip saddr . ip daddr { 10.32.0.0/16 . 192.0.3.0/24 } drop | passes",
                "FORWARD | inet mine | hook forward priority 7 | limit rate 5/second burst 9 packets drop | may drop: nftables, table inet mine, chain c: limit rate 5/second burst 9 packets drop",
                "FORWARD | inet mine | hook forward priority 7 | meta iifname vmap { eth0 : drop, weave : jump more }; drop | passes",
                "FORWARD | inet mine | hook forward priority 7 | goto other; accept | drops: nftables, table inet mine, chain other: meta mark & 0x0000ffff == 0x00000000 drop",
                "FORWARD | inet mine | hook forward priority 7 | goto back; drop | passes",
                "FORWARD | inet mine | hook forward priority 7 | iifname vmap { weave : goto back }; drop | passes",
                "FORWARD | inet mine | hook forward priority 7; policy drop | goto back; accept | drops: nftables, table inet mine, chain c: policy drop",
                "FORWARD | inet mine | hook forward priority 7 | jump onward; ip protocol tcp drop | drops: nftables, table inet mine, chain c: ip protocol tcp drop",
                "FORWARD | inet firewalld | hook forward priority 10 | ct status dnat accept; reject with icmpx admin-prohibited | drops: firewalld, table inet firewalld, chain c: reject with icmpx admin-prohibited",
                "FORWARD | inet fastdp-policy | hook forward priority 0; policy drop | ct state new drop | passes",
                "PREROUTING | ip raw | hook prerouting priority -300 | iifname weave ip daddr != 10.32.0.0/12 drop | drops: nftables, table ip raw, chain c: iifname \"weave\" ip daddr != 10.32.0.0/12 drop",
                "POSTROUTING | inet mine | hook postrouting priority 0 | oifname != lo accept; meta l4proto tcp drop | drops: nftables, table inet mine, chain c: meta l4proto tcp drop",
                "BRIDGE_FORWARD | bridge mine | hook forward priority 0 | ether type ip ip saddr 10.32.0.2 drop | drops: nftables, table bridge mine, chain c: ip saddr 10.32.0.2 drop",
                "INGRESS | netdev mine | hook ingress device weave priority 0 | ip protocol tcp drop | drops: nftables, table netdev mine, chain c: ip protocol tcp drop",
                "EGRESS | netdev mine | hook egress device lo priority 0 | ip protocol tcp drop | drops: nftables, table netdev mine, chain c: ip protocol tcp drop",
                "INGRESS | netdev mine | hook ingress device lo priority 0 | drop | passes"
            })
    void ruleThatRefusesAPacketIsNamed(Hook hook, String table, String entry, String rules, String expected)
            throws IOException {
        if (hook == Hook.BRIDGE_FORWARD) {
            KernelFeature.NFTABLES_BRIDGE.require();
        } else if (table.startsWith("netdev")) {
            KernelFeature.NFTABLES_EGRESS.require();
        }
        String text = "table " + table
                + " {\nchain more { accept; }\nchain back { return; drop; }\nchain onward { goto back; accept; }\nchain other { meta mark & 0xffff == 0 drop; }\nchain c { type filter "
                + entry + ";\n" + rules + ";\n}\n}\n";

        assertThat(text(refusal("nft", text, hook, PACKET))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "-A FORWARD -s 10.32.0.2/32 -j DROP | drops",
                "-A FORWARD -i weave ! -o weave -j ACCEPT | passes",
                "-A FORWARD -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT | drops",
                "-A FORWARD -p tcp --dport 80 -j ACCEPT | drops",
                "-A FORWARD -g EMPTY; -A FORWARD -j ACCEPT | drops",
                "-A FORWARD -j EMPTY; -A FORWARD -j ACCEPT | passes"
            })
    void rulesOfIptablesAreFollowedWithThePolicyOfTheirChain(String rule, String expected) throws IOException {
        String text = "*filter\n:FORWARD DROP [0:0]\n:EMPTY - [0:0]\n" + rule.replace("; ", "\n") + "\nCOMMIT\n";

        for (String program : new String[] {"iptables-nft-restore", "iptables-legacy-restore"}) {
            assertThat(text(refusal(program, text, Hook.FORWARD, PACKET)))
                    .as(program)
                    .startsWith(expected);
        }
    }

    @Test
    void replyPassesWhereEstablishedConnectionsAreAccepted() throws IOException {
        SyntheticPacket answer = new SyntheticPacket(
                /* source= */ PACKET.destination(),
                /* destination= */ PACKET.source(),
                IpProtocols.TCP,
                443,
                "lo",
                "weave",
                false,
                PACKET.localAddresses(),
                true,
                false);
        String rules =
                "table ip f { chain c { type filter hook forward priority 0; policy drop; ct state established,related accept; }; }";

        assertThat(refusal("nft", rules, Hook.FORWARD, answer)).isEmpty();
        assertThat(refusal("nft", rules, Hook.FORWARD, PACKET)).isPresent();
    }

    @Test
    void filterOfTrafficControlMayDropAPacket() throws IOException {
        KernelFeature.TC_DROP.require();
        HostProgram tc = HostProgram.find("tc").orElseThrow();
        try (NetworkNamespace own = NetworkNamespace.create()) {
            Optional<Refusal> refusal = own.call(() -> {
                tc.run("", "qdisc", "add", "dev", "lo", "clsact");
                String drop = "filter add dev lo egress protocol ip u32 match ip dport 443 0xffff action drop";
                Result ended = tc.run("", drop.split(" ", -1));
                assertThat(ended.status()).as(ended.errors()).isZero();
                assertThat(FirewallSimulator.read(NetlinkKernel.host(), IpVersion.IPV4)
                                .traversal()
                                .refusal(Hook.INGRESS, PACKET))
                        .isEmpty();
                return FirewallSimulator.read(NetlinkKernel.host(), IpVersion.IPV4)
                        .traversal()
                        .refusal(Hook.EGRESS, PACKET);
            });

            assertThat(text(refusal)).isEqualTo("may drop: tc, 'tc filter show dev lo egress': u32 drop");
        }
    }
}
