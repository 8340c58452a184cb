package io.fastdp.diagnostics.drops;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.controller.attach.ContainerDevice;
import io.fastdp.diagnostics.loss.LossCause;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.netlink.IpProtocols;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftTrace;
import io.fastdp.netlink.nft.TableName;
import io.fastdp.netlink.packet.ProbePacket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TraceTallyTest {
    private static final String WEB = "10.32.0.1";
    private static final String PEER = "192.0.2.2";
    private static final TableName OWN = new TableName(NftFamily.IP, "fastdp-drops-1");
    private static final TableName THEIRS = new TableName(NftFamily.IP, "filter");

    private final TraceTally tally = new TraceTally(
            OWN.name(),
            new WatchedTraffic(
                    "web",
                    List.of(new ContainerDevice(
                            "",
                            Optional.empty(),
                            "port",
                            Path.of("web"),
                            "eth0",
                            MacAddress.ZERO,
                            true,
                            Set.of(InetAddresses.forString(WEB)))),
                    Optional.empty(),
                    0,
                    0,
                    Set.of(InetAddresses.forString(PEER)),
                    6783),
            true);

    private static Optional<NftTrace.Packet> datagram(String from, String to, int port) {
        ByteBuffer octets = ByteBuffer.wrap(
                new ProbePacket(InetAddresses.forString(from), InetAddresses.forString(to), IpProtocols.UDP, 1, port, 0)
                        .octets());
        return Optional.of(new NftTrace.Packet(
                OptionalInt.empty(), octets, octets.slice(20, 8), Optional.empty(), Optional.empty()));
    }

    private void flagAndDrop(TableName table, String from, String to, int port) {
        tally.add(new NftTrace.Event(1, OWN, "PREROUTING", 1, false, datagram(from, to, port)));
        tally.add(new NftTrace.Event(1, table, "c", 7, true, Optional.empty()));
    }

    @Test
    void dropsOfOneRuleAreAdded() {
        flagAndDrop(THEIRS, WEB, "10.32.0.2", 53);
        flagAndDrop(THEIRS, "10.32.0.2", WEB, 54);

        assertThat(tally.drops().values()).extracting(TraceTally.Count::packets).containsExactly(2L);
    }

    @Test
    void packetThatAnotherProgramHasFlaggedIsIgnored() {
        tally.add(new NftTrace.Event(1, OWN, "FORWARD", 0, false, datagram("10.32.0.8", "10.32.0.9", 53)));
        tally.add(new NftTrace.Event(1, THEIRS, "c", 7, true, Optional.empty()));

        assertThat(tally.drops()).isEmpty();
    }

    @Test
    void onlyTheTunnelOfAPeerCounts() {
        flagAndDrop(THEIRS, "198.51.100.9", "192.0.2.1", 6784);
        assertThat(tally.drops()).isEmpty();

        flagAndDrop(THEIRS, PEER, "192.0.2.1", 6784);
        assertThat(tally.drops().keySet())
                .extracting(TraceTally.DroppingRule::cause)
                .containsExactly(LossCause.TUNNEL_RULE);
    }

    @Test
    void surplusCopiesOfMulticastAreNoLoss() {
        for (TableName table :
                List.of(THEIRS, AgentTable.REFLECTED.in(NftFamily.BRIDGE), AgentTable.SUBNETS.in(NftFamily.BRIDGE))) {
            flagAndDrop(table, WEB, "239.1.1.1", 5000);
        }

        assertThat(tally.drops()).isEmpty();
    }

    @Test
    void sharesOfAContainerAreNotTakenForFirewallRules() {
        flagAndDrop(AgentTable.CONNTRACK.in(NftFamily.INET), WEB, "10.32.0.2", 53);
        flagAndDrop(AgentTable.SHARES.in(NftFamily.BRIDGE), WEB, "10.32.0.2", 53);

        assertThat(tally.drops().keySet())
                .extracting(TraceTally.DroppingRule::cause)
                .containsExactlyInAnyOrder(LossCause.CONNTRACK_SHARE, LossCause.PORT_SHARE);
    }

    @Test
    void rulesOfTheAgentAreNotTakenForTheOperatorsFirewall() {
        flagAndDrop(AgentTable.DIRECT.in(NftFamily.NETDEV), WEB, "10.32.0.2", 53);
        flagAndDrop(AgentTable.IPSEC.in(NftFamily.IP), PEER, "192.0.2.1", 6784);

        assertThat(tally.drops().keySet())
                .extracting(TraceTally.DroppingRule::cause)
                .containsExactly(LossCause.AGENT_RULE, LossCause.AGENT_RULE);
    }

    @Test
    void replyOfNodeLocalDnsCounts() {
        flagAndDrop(THEIRS, "169.254.20.10", WEB, 40_000);

        assertThat(tally.drops()).hasSize(1);
    }

    @Test
    void frameOfAnotherProtocolIsNotTakenForIp() {
        Optional<NftTrace.Packet> datagram = datagram(WEB, "10.32.0.2", 53);
        Optional<NftTrace.Packet> frame = datagram.map(
                ip -> new NftTrace.Packet(OptionalInt.of(0x88b5), ip.network(), ip.transport(), ip.in(), ip.out()));

        tally.add(new NftTrace.Event(1, OWN, "port", 1, false, datagram));
        tally.add(new NftTrace.Event(1, OWN, "port", 1, false, frame));
        tally.add(new NftTrace.Event(1, THEIRS, "c", 7, true, Optional.empty()));

        assertThat(tally.drops()).isEmpty();
        assertThat(tally.sawOtherProtocols()).isTrue();
    }
}
