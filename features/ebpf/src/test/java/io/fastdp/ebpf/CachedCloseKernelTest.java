package io.fastdp.ebpf;

import static io.fastdp.ebpf.CachePrograms.Program.FROM_NET;
import static io.fastdp.ebpf.CachePrograms.Program.FROM_POD;
import static io.fastdp.ebpf.MarkRules.ESTABLISHED;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.bpf.BpfProgram.Outcome;
import io.fastdp.netlink.route.LinkIndex;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The copies that conntrack needs. A packet that needs one is dropped while the link for copies is down. */
class CachedCloseKernelTest extends LoadedPrograms {
    private static final int DROP = 2;
    private static final int UP = OTHER_TUNNEL_PORT;
    private static final int DOWN = OTHER_PORT;

    @BeforeEach
    void raiseLink() throws IOException {
        host.run("ip", "link", "set", "second", "up");
    }

    private void copyTo(int link) throws NetlinkException {
        for (IpVersion version : IpVersion.values()) {
            programs.setCopyLink(version, Optional.of(new LinkIndex(link)));
        }
    }

    private static TestFrame fin(TestFrame frame) {
        return frame.withFlags(TestFrame.ACK | FIN);
    }

    private Outcome send(TestFrame frame) throws NetlinkException {
        return run(FROM_POD, PORT, frame.bytes());
    }

    private Outcome receive(TestFrame frame) throws NetlinkException {
        return run(FROM_NET, CARD, frame.inTunnel(THERE, HERE));
    }

    private void halfClose(TestFrame out) throws NetlinkException {
        copyTo(UP);
        learnTunnel(out, ESTABLISHED);
        assertEncapsulated(send(fin(out)), fin(out));
    }

    @ParameterizedTest
    @EnumSource
    void closeIsCarriedUnchangedAndEndsTheWayBack(IpVersion version) throws IOException {
        TestFrame out = outgoing(version);
        TestFrame back = out.reversed();
        scenario(() -> {
            halfClose(out);
            assertRedirected(receive(fin(back)), fin(back).bytes());
            assertEncapsulated(send(out), out);

            assertOrdinary(FROM_NET, CARD, back.inTunnel(THERE, HERE));
        });
    }

    @Test
    void finThatConntrackWouldMissIsDroppedAndItsRetransmissionTakesTheOrdinaryPath() throws IOException {
        TestFrame out = outgoing(IpVersion.IPV4);
        scenario(() -> {
            copyTo(DOWN);
            learnTunnel(out, ESTABLISHED);

            assertThat(send(fin(out)).action()).isEqualTo(DROP);
            assertOrdinary(FROM_POD, PORT, fin(out).bytes());
        });
    }

    @Test
    void firstPacketOfEachDirectionAfterAFinIsCopied() throws IOException {
        TestFrame out = outgoing(IpVersion.IPV4);
        for (boolean isSent : List.of(false, true)) {
            scenario(() -> {
                halfClose(out);
                copyTo(DOWN);

                assertThat((isSent ? send(out) : receive(out.reversed())).action())
                        .isEqualTo(DROP);
            });
        }
    }

    @Test
    void laterPacketsOfAHalfClosedConnectionAreNotCopied() throws IOException {
        TestFrame out = outgoing(IpVersion.IPV4);
        TestFrame back = out.reversed();
        scenario(() -> {
            halfClose(out);
            send(out);
            receive(back);
            copyTo(DOWN);

            assertEncapsulated(send(out), out);
            assertRedirected(receive(back), back.bytes());
        });
    }

    @Test
    void synOrResetAfterACachedFinIsQueuedOnceBehindTheCopies() throws IOException {
        TestFrame out = outgoing(IpVersion.IPV4);
        for (int flags : List.of(SYN, RST)) {
            byte[] sent = out.withFlags(flags).bytes();
            byte[] received = out.reversed().withFlags(flags).inTunnel(THERE, HERE);
            scenario(() -> {
                halfClose(out);
                assertRedirected(run(FROM_POD, PORT, sent), sent);
                assertOrdinary(FROM_POD, PORT, sent);

                halfClose(out);
                assertRedirected(run(FROM_NET, CARD, received), received);
                assertOrdinary(FROM_NET, CARD, received);
            });
        }
    }
}
