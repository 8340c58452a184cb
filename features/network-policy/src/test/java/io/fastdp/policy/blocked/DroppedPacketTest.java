package io.fastdp.policy.blocked;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.log.LoggedPacket;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.policy.model.PolicyType;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class DroppedPacketTest {
    private static final int IPV4 = 0x800;
    private static final int IPV6 = 0x86dd;
    private static final int ARP = 0x806;
    private static final String TCP = "4500003c1c4640004006b1e60a2000040a200003" + "9c401538";

    private static Optional<DroppedPacket> read(String prefix, int type, byte[] octets) {
        return DroppedPacket.of(new LoggedPacket(
                prefix,
                Optional.empty(),
                type,
                new LinkIndex(3),
                LinkIndex.NONE,
                new LinkIndex(9),
                LinkIndex.NONE,
                0,
                ByteBuffer.wrap(octets)));
    }

    private static DroppedPacket read(String prefix, int type, String hex) {
        return read(prefix, type, HexFormat.of().parseHex(hex)).orElseThrow();
    }

    @Test
    void endsAreReadFromHeaders() {
        DroppedPacket packet = read("ingress", IPV4, TCP);

        assertThat(packet.refusedBy()).contains(PolicyType.INGRESS);
        assertThat(packet.incoming()).as("the port and not the bridge").isEqualTo(new LinkIndex(9));
        assertThat(packet.source().getHostAddress()).isEqualTo("10.32.0.4");
        assertThat(packet.destination().getHostAddress()).isEqualTo("10.32.0.3");
        assertThat(packet.protocolName()).isEqualTo("TCP");
        assertThat(packet.sourcePort()).isEqualTo(40_000);
        assertThat(packet.port()).isEqualTo(5432);
    }

    @Test
    void ipv6HasItsPortsBehindALongerHeader() {
        String header = "6000000000081140" + "fd000032000000000000000000000004" + "fd000032000000000000000000000003";

        DroppedPacket packet = read("egress of an unknown pod", IPV6, header + "9c400035");

        assertThat(packet.refusedBy()).contains(PolicyType.EGRESS);
        assertThat(packet.protocolName()).isEqualTo("UDP");
        assertThat(packet.port()).isEqualTo(53);
    }

    @Test
    void laterFragmentHasNoPorts() {
        DroppedPacket packet = read("source", IPV4, TCP.replace("1c464000", "1c460010"));

        assertThat(packet.refusedBy()).isEmpty();
        assertThat(packet.port()).isZero();
    }

    @Test
    void arpPacketsShowSenderAndTarget() {
        DroppedPacket packet =
                read("source", ARP, "0001080006040001" + "0a0000000004" + "0a200063" + "000000000000" + "0a200003");

        assertThat(packet.source().getHostAddress()).isEqualTo("10.32.0.99");
        assertThat(packet.destination().getHostAddress()).isEqualTo("10.32.0.3");
        assertThat(packet.protocolName()).isEqualTo("ARP");
    }

    @Test
    void packetsOfOtherRulesAreLeftAlone() {
        assertThat(read("", IPV4, HexFormat.of().parseHex(TCP))).isEmpty();
    }

    @Test
    void anyOctetsAreReadWithoutFailure() {
        Random random = new Random(5);
        for (int i = 0; i < 5000; i++) {
            byte[] octets = new byte[random.nextInt(80)];
            random.nextBytes(octets);
            for (int type : new int[] {IPV4, IPV6, ARP}) {
                assertThat(read("egress", type, octets)).isNotNull();
            }
        }
    }
}
