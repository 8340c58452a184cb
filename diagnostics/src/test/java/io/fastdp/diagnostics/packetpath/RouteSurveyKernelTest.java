package io.fastdp.diagnostics.packetpath;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.diagnostics.packetpath.ReachabilityCheck.Blockage;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.KernelAccess;
import io.fastdp.netlink.KernelFeature;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.netlink.route.RouteQuestion;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests faulty and healthy routing setups on the real kernel, in a network namespace with two uplinks. */
public class RouteSurveyKernelTest {
    private static final InetAddress PEER = InetAddresses.forString("172.17.0.12");

    private NetworkNamespace host;

    @BeforeEach
    void openHost() throws Exception {
        KernelAccess.requireRoot();
        host = NetworkNamespace.create();
        sh("ip link set lo up; ip link add weave type bridge; ip link set weave up; ip addr add 10.32.0.1/12 dev weave;"
                + " for d in eth0 eth1 wg0; do ip link add $d type veth peer name $d-p; ip link set $d up;"
                + " ip link set $d-p up; done; ip addr add 172.17.0.11/24 dev eth0; ip addr add 172.18.0.11/24 dev eth1;"
                + " ip route add default via 172.17.0.1; sysctl -qw net.ipv4.ip_forward=1");
    }

    @AfterEach
    void closeHost() {
        if (host != null) {
            host.close();
        }
    }

    private void sh(String line) throws Exception {
        assertThat(run(line)).as(line).isZero();
    }

    private int run(String line) throws Exception {
        return host.call(() -> new ProcessBuilder("sh", "-ec", line).inheritIO().start())
                .waitFor();
    }

    private List<String> blockages() throws IOException {
        return host.call(() -> {
            try (RouteNetlink route = RouteNetlink.open(host.kernel())) {
                return ReachabilityCheck.check(
                                route,
                                "weave",
                                false,
                                List.of(PEER),
                                Optional.of(FirewallSimulator.read(NetlinkKernel.host(), IpVersion.IPV4)),
                                Path.of("/"))
                        .stream()
                        .map(RouteSurveyKernelTest::text)
                        .toList();
            }
        });
    }

    private static String text(Blockage blockage) {
        return blockage.fault() + ", so that " + blockage.effect().text();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "sysctl -qw net.ipv4.conf.eth0.forwarding=0 | eth0 does not forward incoming packets (net.ipv4.conf.eth0.forwarding=0), so that containers get no replies from other networks",
                "sysctl -qw net.ipv4.conf.weave.forwarding=0 | weave does not forward incoming packets (net.ipv4.conf.weave.forwarding=0), so that containers do not reach other networks",
                "sysctl -qw net.ipv4.ip_forward=0 | this host does not forward (net.ipv4.ip_forward=0), so that containers do not reach other networks",
                "sysctl -qw net.ipv4.ip_forward=0; ip route del default; ip addr flush dev eth0 | this host does not forward (net.ipv4.ip_forward=0), so that containers do not reach other networks",
                "ip rule add to 10.32.0.0/12 blackhole priority 77 | routing rule 77: from all to 10.32.0.0/12 blackhole refuses packets, so that this host does not reach all containers",
                "ip rule add from 10.32.0.0/12 prohibit priority 78 | routing rule 78: from 10.32.0.0/12 prohibit refuses packets, so that containers do not reach other networks",
                "ip rule add iif eth0 to 10.32.0.0/12 unreachable priority 79 | routing rule 79: from all to 10.32.0.0/12 iif eth0 unreachable refuses packets, so that containers get no replies from other networks",
                "ip route add 10.32.0.0/12 dev wg0 table 52; ip rule add lookup 52 priority 5270 | route 10.32.0.0/12 dev wg0 table 52 (Tailscale) routes traffic for weave to wg0, so that this host does not reach all containers",
                "ip route add default dev wg0 table 51820; ip rule add not fwmark 51820 lookup 51820 | route default dev wg0 table 51820 (WireGuard) routes traffic for weave to wg0, so that this host does not reach all containers",
                "ip route add blackhole 10.40.7.0/24 proto bird | route blackhole 10.40.7.0/24 (BIRD) refuses packets, so that this host does not reach all containers",
                "ip route add 10.40.7.0/24 dev eth1 table 9; ip rule add lookup 9 | route 10.40.7.0/24 dev eth1 table 9 routes traffic for weave to eth1, so that this host does not reach all containers",
                "ip route del default; ip route add default via 172.17.0.1 table 9; ip rule add from 172.17.0.11 lookup 9 priority 90 | route default via 172.17.0.1 dev eth0 table 9 does not apply to pods, only to from 172.17.0.11/32 lookup 9, so that containers do not reach other networks",
                "nft add table ip early; nft 'add chain ip early c { type filter hook prerouting priority -300; }'; nft add rule ip early c iifname eth0 drop | nftables refuses packets (table ip early, chain c: iifname \"eth0\" drop), so that containers get no replies from other networks",
                "nft add table ip filter; nft 'add chain ip filter c { type filter hook forward priority 0; policy drop; }' | nftables refuses packets (table ip filter, chain c: policy drop), so that containers do not reach other networks",
                "iptables-legacy -t mangle -A POSTROUTING -s 10.32.0.0/12 -o eth0 -j DROP | iptables refuses packets (-A POSTROUTING -s 10.32.0.0/12 -o eth0 -j DROP), so that containers do not reach other networks",
                "ip route del default; ip route del 172.17.0.0/24 | this host has no route to 172.17.0.12, so that that node is unreachable"
            })
    void routingFaultsAreNamed(String fault, String expected) throws Exception {
        assertThat(blockages()).isEmpty();

        sh(fault);

        assertThat(blockages()).contains(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "a closed network | ip route del default",
                "strict filtering on all devices | sysctl -qw net.ipv4.conf.all.rp_filter=1",
                "forwarding off where no pod's packet goes | sysctl -qw net.ipv4.conf.eth1.forwarding=0",
                "a default route for each source | ip route add default via 172.18.0.1 table 9; ip rule add from 172.18.0.11 lookup 9; sysctl -qw net.ipv4.conf.all.rp_filter=1",
                "all by a VPN but what is near | ip route add default dev wg0 table 51820; ip rule add not fwmark 51820 lookup 51820; ip rule add lookup main suppress_prefixlength 0",
                "a VPN with other networks | ip route add 100.64.0.0/10 dev wg0 table 52; ip rule add lookup 52 priority 5270",
                "refused addresses for documentation | ip route add blackhole 198.51.100.0/24; ip route add unreachable 192.0.2.0/24",
                "a route in a table that no rule leads to | ip route add 10.32.0.0/12 dev wg0 table 77; ip route add default dev wg0 table 77",
                "another bridge joined to ours | ip link add docker0 type bridge; ip link set docker0 up; ip addr add 10.32.0.9/20 dev docker0; ip link add vethweblocker0 type veth peer name vethwebgocker0; ip link set vethweblocker0 master weave up; ip link set vethwebgocker0 master docker0 up",
                "a firewall that accepts pods | nft add table inet f; nft 'add chain inet f c { type filter hook forward priority 0; policy drop; }'; nft add rule inet f c ct state established accept; nft add rule inet f c ip saddr 10.32.0.0/12 accept",
                "a firewall against some | nft add table inet f; nft 'add chain inet f c { type filter hook forward priority 0; }'; nft add rule inet f c tcp dport 22 drop; nft add rule inet f c limit rate 1/second drop",
                "a firewall for this host | nft add table inet f; nft 'add chain inet f c { type filter hook input priority 0; policy drop; }'",
                "a bridge without an address | ip addr flush dev weave; sysctl -qw net.ipv4.ip_forward=0"
            })
    void healthyHostHasNoFault(String name, String setting) throws Exception {
        sh(setting);

        assertThat(blockages()).as(name).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "iptables-nft | iptables-nft -t nat -A POSTROUTING -s 10.32.0.0/12 ! -d 10.32.0.0/12 -j MASQUERADE",
                "iptables-legacy | iptables-legacy -t nat -A POSTROUTING -s 10.32.0.0/12 -j MASQUERADE",
                "iptables-legacy | nft 'add table ip fastdp; add chain ip fastdp c { type nat hook postrouting priority 100; }; add rule ip fastdp c ip saddr 10.32.0.0/12 masquerade'"
            })
    void ruleForPodAddressesRefusesMasqueradedRepliesOnlyAfterNat(String iptables, String masquerade) throws Exception {
        String rule = " -i eth0 -d 10.32.0.0/12 -j DROP";
        sh(iptables + " -t nat -A POSTROUTING -s 172.30.0.0/16 -j MASQUERADE");
        sh(iptables + " -t raw -A PREROUTING" + rule);
        assertThat(blockages()).singleElement().asString().contains("PREROUTING", "containers get no replies");

        sh(masquerade);
        assertThat(blockages()).isEmpty();

        sh(iptables + " -A FORWARD" + rule);
        assertThat(blockages()).singleElement().asString().contains("FORWARD", "containers get no replies");
    }

    /** Returns why a packet from another network that arrives on eth1 does not reach a pod. */
    private HostFault faultOfReplyOnEth1() throws IOException {
        return host.call(() -> {
            try (RouteNetlink route = RouteNetlink.open(host.kernel())) {
                Link weave = route.links().get("weave").orElseThrow();
                return new HostRoutes(route, route.links().list(), Path.of("/"))
                        .misrouting(
                                RouteQuestion.incoming(
                                        route.links().get("eth1").orElseThrow().index(),
                                        InetAddresses.forString("198.51.100.7"),
                                        InetAddresses.forString("10.32.0.2")),
                                weave)
                        .orElseThrow();
            }
        });
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "1 | ip route del default | this host has no route to 198.51.100.7 | add one",
                "2 | ip route del default | this host has no route to 198.51.100.7 | add one",
                "1 | ip rule add to 198.51.100.7 unreachable priority 70 | routing rule 70 | delete it"
            })
    void looseRpFilterIsNotAdvisedWithoutAReturnRoute(int mode, String change, String cause, String advice)
            throws Exception {
        sh("sysctl -qw net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.eth1.rp_filter=" + mode + "; " + change);

        HostFault fault = faultOfReplyOnEth1();

        assertThat(fault.toString())
                .startsWith("rp_filter drops packets that arrive on eth1")
                .contains(cause);
        assertThat(fault.toDo()).startsWith(advice).doesNotContain("rp_filter");
    }

    @Test
    void replyOverAnotherUplinkIsDroppedByStrictRpFilter() throws Exception {
        sh("sysctl -qw net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.eth1.rp_filter=1");

        HostFault obstacle = faultOfReplyOnEth1();

        assertThat(obstacle)
                .hasToString(
                        "rp_filter drops packets that arrive on eth1 from 198.51.100.7, because replies would leave through eth0"
                                + " (net.ipv4.conf.eth1.rp_filter=1)");
    }

    @Test
    void uplinkInAVrfIsNamed() throws Exception {
        KernelFeature.VRF.require();
        sh("ip link add blue type vrf table 10");

        sh("ip link set blue up; ip link set eth0 master blue; ip route add default via 172.17.0.1 vrf blue");

        assertThat(blockages())
                .contains(
                        "route default via 172.17.0.1 dev eth0 table 10 does not apply to pods, only to from all lookup [l3mdev-table],"
                                + " so that containers do not reach other networks");
    }
}
