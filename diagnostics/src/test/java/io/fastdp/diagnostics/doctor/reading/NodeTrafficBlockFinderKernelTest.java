package io.fastdp.diagnostics.doctor.reading;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.base.process.HostProgram;
import io.fastdp.base.process.HostProgram.Result;
import io.fastdp.diagnostics.doctor.reading.NodeReadings.BlockingRule;
import io.fastdp.diagnostics.packetpath.FirewallSimulator;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.mesh.MeshStatus.ConnectionState;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.KernelFeature;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.testing.FakeRouteKernel;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** Evaluates real firewall rules, installed in a private network namespace. */
class NodeTrafficBlockFinderKernelTest {
    private static final NodeTrafficBlockFinder.Path PATH = new NodeTrafficBlockFinder.Path(
            InetAddresses.forString("172.17.0.11"),
            InetAddresses.forString("172.17.0.12"),
            OptionalInt.empty(),
            "eth0");

    private static List<String> blocks(String program, String rules, String... arguments) throws IOException {
        KernelFeature.ofFirewallProgram(program).require();
        HostProgram found = HostProgram.find(program).orElseThrow();
        try (NetworkNamespace own = NetworkNamespace.create()) {
            return own.call(() -> {
                Result ended = found.run(rules, arguments);
                assertThat(ended.status()).as(ended.errors()).isZero();
                return new NodeTrafficBlockFinder(FirewallSimulator.read(NetlinkKernel.host(), IpVersion.IPV4), 6783)
                        .blocks(PATH).stream()
                                .map(rule -> rule.protocol() + " " + rule.port() + (rule.incoming() ? " in " : " out ")
                                        + rule.place())
                                .toList();
            });
        }
    }

    @Test
    void rulesAgainstWhatNodesSendAreFound() throws IOException {
        String rules = """
                table inet mine {
                    chain input {
                        type filter hook input priority filter;
                        udp dport 6784 drop
                        udp dport 6783 accept
                        ip saddr != 172.17.0.0/16 tcp dport 6783 drop
                        tcp dport { 22, 6000-7000 } reject
                    }
                    chain output {
                        type filter hook output priority filter;
                        jump more
                    }
                    chain more {
                        udp dport 6783-6784 counter drop
                        meta l4proto esp drop
                    }
                }
                table ip early {
                    chain raw {
                        type filter hook prerouting priority raw;
                        meta l4proto esp drop
                    }
                }
                """;

        assertThat(blocks("nft", rules, "-f", "-"))
                .containsExactlyInAnyOrder(
                        "UDP 6784 in table inet mine, chain input",
                        "TCP 6783 in table inet mine, chain input",
                        "ESP 0 in table ip early, chain raw",
                        "UDP 6783 out table inet mine, chain more",
                        "UDP 6784 out table inet mine, chain more",
                        "ESP 0 out table inet mine, chain more");
    }

    @Test
    void defaultDenyFirewallIsNotReported() throws IOException {
        String rules =
                "table ip f { chain c { type filter hook input priority 0; policy drop; tcp dport 22 accept; }; }";

        assertThat(blocks("nft", rules, "-f", "-")).isEmpty();
    }

    @Test
    void rulesOfLegacyTablesAreFound() throws IOException {
        String rules = """
                *filter
                :INPUT ACCEPT [0:0]
                -A INPUT -p udp -m udp --dport 6784 -j DROP
                -A INPUT -d 172.17.0.1/32 -i docker0 -p tcp -m tcp --dport 6783 -j DROP
                -A OUTPUT -p tcp -m tcp --dport 6700:6783 -j REJECT --reject-with icmp-port-unreachable
                COMMIT
                """;

        assertThat(blocks("iptables-legacy-restore", rules)).hasSize(2);
    }

    @Test
    void outgoingPacketsGoToThePortThatWasDialled() {
        NodeTrafficBlockFinder traffic =
                new NodeTrafficBlockFinder(FirewallSimulator.of(new FakeRouteKernel(), """
            *filter
            :INPUT ACCEPT [0:0]
            :OUTPUT ACCEPT [0:0]
            -A INPUT -p udp -m udp --dport 7001 -j DROP
            -A INPUT -p udp -m udp --dport 8000 -j DROP
            -A OUTPUT -p udp -m udp --dport 7001 -j DROP
            -A OUTPUT -p udp -m udp --dport 8000 -j DROP
            COMMIT
            """), 7000);
        OptionalInt dialled = dialledPort("172.17.0.12:8000", true);

        List<BlockingRule> found =
                traffic.blocks(new NodeTrafficBlockFinder.Path(PATH.own(), PATH.peer(), dialled, PATH.device()));

        assertThat(found)
                .map(rule -> rule.port() + (rule.incoming() ? " in" : " out"))
                .containsExactly("7001 in", "8000 out");
        assertThat(dialledPort("172.17.0.12:41234", false)).isEmpty();
    }

    private static OptionalInt dialledPort(String address, boolean outbound) {
        return new ConnectionReport(
                        address,
                        outbound,
                        ConnectionState.CONNECTING,
                        "",
                        "",
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty())
                .dialledPort();
    }
}
