package io.fastdp.ebpf;

import static io.fastdp.ebpf.CachePrograms.Program.FROM_NET;
import static io.fastdp.ebpf.CachePrograms.Program.FROM_POD;
import static io.fastdp.ebpf.CachePrograms.Program.TO_NET;
import static io.fastdp.ebpf.CachePrograms.Program.TO_POD;
import static io.fastdp.ebpf.MarkRules.ESTABLISHED;
import static io.fastdp.ebpf.MarkRules.TRANSLATED;
import static io.fastdp.netlink.TestNamespace.address;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.fastdp.ebpf.CachePrograms.Program;
import io.fastdp.ebpf.TestFrame.TunnelEnd;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.PacketCount;
import io.fastdp.netlink.bpf.BpfProgram;
import io.fastdp.netlink.bpf.BpfProgram.Context;
import io.fastdp.netlink.bpf.BpfProgram.Outcome;
import io.fastdp.netlink.bpf.Tcx;
import io.fastdp.netlink.route.LinkIndex;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class CacheProgramsKernelTest extends LoadedPrograms {
    @ParameterizedTest
    @EnumSource
    void repeatsWhatTheTunnelDid(IpVersion version) throws IOException {
        TestFrame out = outgoing(version);
        scenario(() -> {
            assertOrdinary(FROM_POD, PORT, out.bytes());
            learnTunnel(out, ESTABLISHED);

            assertEncapsulated(run(FROM_POD, PORT, out.withPayload(8).bytes()), out.withPayload(8));
            assertRedirected(
                    run(FROM_NET, CARD, out.reversed().inTunnel(THERE, HERE)),
                    out.reversed().bytes());
        });
    }

    @ParameterizedTest
    @EnumSource
    void repeatsWhatDirectRoutingDid(IpVersion version) throws IOException {
        TestFrame out = outgoing(version);
        TestFrame onWire = out.withMacs(THERE.mac(), HERE.mac());
        scenario(() -> {
            learn(TO_NET, new Context(CARD, PORT, ESTABLISHED, 0), onWire.bytes());
            learn(
                    TO_POD,
                    new Context(PORT, CARD, ESTABLISHED, 0),
                    out.reversed().bytes());

            assertRedirected(run(FROM_POD, PORT, out.bytes()), onWire.bytes());
            assertRedirected(
                    run(FROM_NET, CARD, onWire.reversed().bytes()),
                    out.reversed().bytes());
            assertOrdinary(
                    FROM_NET,
                    CARD,
                    out.reversed().withMacs(HERE.mac(), OTHER_MAC).bytes());
            assertOrdinary(FROM_NET, CARD, out.reversed().inTunnel(THERE, HERE));
        });
        assertThat(programs.traffic().on(new CacheTraffic.DirectPath(THERE.mac(), version == IpVersion.IPV6)))
                .isEqualTo(programs.traffic().of(CacheTraffic.Way.TO_DIRECT))
                .isNotEqualTo(PacketCount.ZERO);
    }

    @ParameterizedTest
    @EnumSource
    void repeatsTheTranslationOfAService(IpVersion version) throws IOException {
        TestFrame toBackend = outgoing(version);
        TestFrame toService =
                toBackend.withDestination(end(version, "10.96.0.1")).withMacs(BRIDGE_MAC, POD_MAC);
        TestFrame reply = toService.reversed().withMacs(POD_MAC, REMOTE_MAC);
        scenario(() -> {
            // The programs match the two ends of the ordinary path on one CPU, and this thread may move.
            for (int attempt = 0; attempt < 10; attempt++) {
                run(FROM_POD, PORT, toService.bytes());
                learn(TO_NET, new Context(CARD, 0, ESTABLISHED | TRANSLATED, 0), toBackend.inTunnel(HERE, THERE));
            }
            learn(TO_POD, new Context(PORT, CARD, ESTABLISHED | TRANSLATED, 0), reply.bytes());

            assertEncapsulated(run(FROM_POD, PORT, toService.bytes()), toBackend);
            assertRedirected(run(FROM_NET, CARD, toBackend.reversed().inTunnel(THERE, HERE)), reply.bytes());
            assertOrdinary(FROM_POD, PORT, toBackend.bytes());
        });
    }

    private void learnTunnelPort(int port, TestFrame frame) throws NetlinkException {
        learn(Program.TO_TUN, new Context(port, PORT, ESTABLISHED, 0), frame.bytes());
        learn(
                TO_POD,
                new Context(PORT, TUNNEL_PORT, ESTABLISHED, 0),
                frame.reversed().bytes());
    }

    @ParameterizedTest
    @EnumSource
    void encryptedPathGetsNoOuterHeaderAndAcceptsNothingFromTheCard(IpVersion version) throws IOException {
        TestFrame out = outgoing(version);
        TestFrame back = out.reversed();
        scenario(() -> {
            learnTunnelPort(TUNNEL_PORT, out);
            assertRedirected(run(FROM_POD, PORT, out.bytes()), out.bytes());
            assertRedirected(run(Program.FROM_TUN, TUNNEL_PORT, back.bytes()), back.bytes());
            assertOrdinary(FROM_NET, CARD, back.inTunnel(THERE, HERE));
            assertOrdinary(
                    FROM_NET, CARD, back.withMacs(HERE.mac(), THERE.mac()).bytes());
            assertOrdinary(Program.FROM_TUN, OTHER_TUNNEL_PORT, back.bytes());
            assertOrdinary(
                    Program.FROM_TUN,
                    TUNNEL_PORT,
                    back.withMacs(POD_MAC, OTHER_MAC).bytes());
        });
    }

    @Test
    void cleartextPathSkipsTheTunnelPortUnlessItsFramesAreFlooded() throws IOException {
        TestFrame out = outgoing(IpVersion.IPV4);
        Context atPort = new Context(TUNNEL_PORT, PORT, ESTABLISHED, 0);
        scenario(() -> {
            learn(Program.TO_TUN, atPort, out.bytes());
            learnTunnel(out, ESTABLISHED);
            learn(Program.TO_TUN, atPort, out.withPayload(1000).bytes());
            assertEncapsulated(run(FROM_POD, PORT, out.bytes()), out);
            assertOrdinary(FROM_POD, PORT, out.withPayload(1000).bytes());

            learnTunnelPort(OTHER_TUNNEL_PORT, out);
            assertOrdinary(FROM_POD, PORT, out.bytes());
        });
    }

    @Test
    void deliversBetweenLocalContainers() throws IOException {
        TestFrame local = outgoing(IpVersion.IPV4)
                .withDestination(end(IpVersion.IPV4, "10.32.0.8"))
                .withMacs(OTHER_MAC, POD_MAC);
        scenario(() -> {
            learn(TO_POD, new Context(OTHER_PORT, PORT, ESTABLISHED, 0), local.bytes());

            assertRedirected(run(FROM_POD, PORT, local.bytes()), local.bytes());
            assertOrdinary(FROM_POD, OTHER_PORT, local.reversed().bytes());
        });
    }

    @Test
    void packetThatDiffersFromTheLearntOneTakesTheOrdinaryPath() throws IOException {
        TestFrame out = outgoing(IpVersion.IPV4);
        TestFrame back = out.reversed();
        scenario(() -> {
            learnTunnel(out, ESTABLISHED);

            assertOrdinary(FROM_POD, OTHER_PORT, out.bytes());
            assertOrdinary(FROM_POD, PORT, out.withMacs(REMOTE_MAC, OTHER_MAC).bytes());
            assertOrdinary(FROM_POD, PORT, out.withMacs(OTHER_MAC, POD_MAC).bytes());
            assertOrdinary(FROM_POD, OTHER_PORT, back.bytes());
            assertOrdinary(FROM_NET, CARD, back.inTunnel(new TunnelEnd(THERE.mac(), address("192.0.2.3"), 9), HERE));
            assertOrdinary(FROM_NET, CARD, back.inTunnel(new TunnelEnd(THERE.mac(), THERE.address(), 8), HERE));
            assertOrdinary(
                    FROM_NET, CARD, back.withMacs(HERE.mac(), THERE.mac()).bytes());
            assertThat(run(FROM_POD, PORT, out.bytes()).action()).isEqualTo(REDIRECT);
        });
    }

    @Test
    void frameMayBeSmallOrAsLargeAsOneThatTheOrdinaryPathHasCarried() throws IOException {
        TestFrame small = outgoing(IpVersion.IPV4).withPayload(512 - 54);
        TestFrame large = small.withPayload(1000);
        scenario(() -> {
            learnTunnel(small.withPayload(0), ESTABLISHED);
            assertEncapsulated(run(FROM_POD, PORT, small.bytes()), small);
            assertOrdinary(
                    FROM_POD, PORT, small.withPayload(small.payload() + 2).bytes());

            learnTunnel(large, ESTABLISHED);
            assertEncapsulated(run(FROM_POD, PORT, large.bytes()), large);
            assertOrdinary(FROM_POD, PORT, large.withPayload(1002).bytes());
        });
    }

    @Test
    void learnsFromTheServersSynButFromNoOtherSynAndFromNoEnd() throws IOException {
        TestFrame out = outgoing(IpVersion.IPV4);
        scenario(() -> {
            for (int flags : List.of(SYN, TestFrame.ACK | FIN, TestFrame.ACK | RST)) {
                learnTunnel(out.withFlags(flags), ESTABLISHED);
                assertOrdinary(FROM_POD, PORT, out.bytes());
            }

            learn(
                    TO_NET,
                    new Context(CARD, 0, ESTABLISHED, 0),
                    out.withFlags(TestFrame.ACK | SYN).inTunnel(HERE, THERE));

            assertEncapsulated(run(FROM_POD, PORT, out.bytes()), out);
            // Conntrack must see the end of the handshake.
            assertOrdinary(FROM_NET, CARD, out.reversed().inTunnel(THERE, HERE));
        });
    }

    @ParameterizedTest
    @EnumSource
    void learnsTheWayBackFromASynAckOnceTheClientHasAnsweredIt(IpVersion version) throws IOException {
        TestFrame out = outgoing(version);
        byte[] reply = out.reversed().inTunnel(THERE, HERE);
        scenario(() -> {
            for (boolean isAnswered : List.of(false, true)) {
                // Every test frame acknowledges a SYN and 1000 bytes.
                TestFrame synAck = out.reversed().withFlags(TestFrame.ACK | SYN).withPayload(isAnswered ? 1000 : 0);
                // The programs match the two packets on one CPU, and this thread may move.
                for (int attempt = 0; attempt < 10; attempt++) {
                    learn(TO_POD, new Context(PORT, CARD, ESTABLISHED, 0), synAck.bytes());
                    assertOrdinary(FROM_NET, CARD, reply);
                    learn(TO_NET, new Context(CARD, 0, ESTABLISHED, 0), out.inTunnel(HERE, THERE));
                    if (run(FROM_NET, CARD, reply).action() == REDIRECT) {
                        break;
                    }
                }

                assertThat(run(FROM_NET, CARD, reply).action()).isEqualTo(isAnswered ? REDIRECT : ORDINARY);
            }
        });
    }

    @Test
    void learnsNeitherFromUnmarkedPacketsNorFromThoseThatOnlyArrive() throws IOException {
        TestFrame out = outgoing(IpVersion.IPV4);
        scenario(() -> {
            learnTunnel(out, 0);
            learn(
                    TO_POD,
                    new Context(PORT, CARD, ESTABLISHED, 0),
                    out.reversed().bytes());

            assertOrdinary(FROM_POD, PORT, out.bytes());
            assertOrdinary(FROM_NET, CARD, out.reversed().inTunnel(THERE, HERE));
        });
    }

    @Test
    void finSynAndRstOnTheOrdinaryPathEndBothDirections() throws IOException {
        TestFrame out = outgoing(IpVersion.IPV4);
        for (int flag : List.of(FIN, SYN, RST)) {
            scenario(() -> {
                learnTunnel(out, ESTABLISHED);

                assertOrdinary(
                        FROM_POD, PORT, out.withFlags(TestFrame.ACK | flag).bytes());

                assertOrdinary(FROM_POD, PORT, out.bytes());
                assertOrdinary(FROM_NET, CARD, out.reversed().inTunnel(THERE, HERE));
            });
        }
    }

    @Test
    void entryEndsWithClearingWithItsSecondAndWithTurningOff() throws IOException {
        TestFrame out = outgoing(IpVersion.IPV4);
        List<Steps> ends = List.of(
                programs::clear,
                () -> Uninterruptibles.sleepUninterruptibly(LIFETIME.plusMillis(30)),
                () -> CachePrograms.turnOff(programs.get(TO_NET)));
        for (Steps end : ends) {
            scenario(() -> {
                learnTunnel(out, ESTABLISHED);
                assertThat(run(FROM_POD, PORT, out.bytes()).action()).isEqualTo(REDIRECT);
            });

            end.run();

            assertOrdinary(host.call(() -> run(FROM_POD, PORT, out.bytes())), out.bytes());
        }
    }

    @Test
    void learnsNothingWithoutALease() throws IOException {
        TestFrame out = outgoing(IpVersion.IPV4);
        Outcome outcome = host.call(() -> {
            learnTunnel(out, ESTABLISHED);
            return run(FROM_POD, PORT, out.bytes());
        });

        assertOrdinary(outcome, out.bytes());
    }

    /** A damaged packet either takes the ordinary path unchanged, or still has the learnt addresses and ports. */
    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void malformedPacketsAreNeverDroppedOrMisdirected(IpVersion version) throws IOException {
        TestFrame out = outgoing(version);
        Random random = new Random(61);
        for (int round = 0; round < 100; round++) {
            scenario(() -> {
                for (int i = 0; i < 50; i++) {
                    learnTunnel(out, ESTABLISHED);
                    runDamaged(FROM_POD, PORT, out.bytes(), out, random);
                    runDamaged(FROM_NET, CARD, out.reversed().inTunnel(THERE, HERE), out.reversed(), random);
                    runDamaged(TO_NET, CARD, out.inTunnel(HERE, THERE), out, random);
                    runDamaged(TO_POD, PORT, out.reversed().bytes(), out, random);
                }
            });
        }
        assertThat(programs.traffic().of(CacheTraffic.Way.TO_TUNNEL).packets()).isBetween(100L, 4900L);
    }

    private void runDamaged(Program program, int link, byte[] intact, TestFrame flow, Random random)
            throws NetlinkException {
        byte[] frame =
                Arrays.copyOf(intact, random.nextInt(4) == 0 ? random.nextInt(14, intact.length) : intact.length);
        for (int i = random.nextInt(3); i >= 0; i--) {
            frame[random.nextInt(Math.min(frame.length, intact.length - flow.payload()))] = (byte) random.nextInt();
        }
        Context context = new Context(link, 0, program == TO_NET || program == TO_POD ? ESTABLISHED : 0, 0);
        Optional<Outcome> outcome =
                NetlinkCalls.ifPresent(() -> programs.get(program).run(frame, context), Errno.EINVAL);
        int flagsAt = intact.length - flow.payload() - 7;
        if (program == FROM_POD
                && flagsAt < frame.length
                && (frame[flagsAt] & (TestFrame.ACK | SYN | FIN | RST)) == SYN) {
            // A SYN may be queued at its port again, behind the notices that close the earlier connection's entry.
            outcome.ifPresent(each -> {
                assertThat(each.action()).isIn(ORDINARY, REDIRECT);
                assertThat(each.frame()).isEqualTo(frame);
            });
        } else if (outcome.isPresent() && outcome.get().action() == REDIRECT) {
            assertThat(program).isIn(FROM_POD, FROM_NET);
            byte[] sent = outcome.get().frame();
            assertThat(sent).hasSize(program == FROM_POD ? frame.length + TUNNEL_BYTES : intact.length - TUNNEL_BYTES);
            assertThat(identity(sent, program == FROM_POD ? TUNNEL_BYTES : 0, flow))
                    .isEqualTo(identity(flow.bytes(), 0, flow));
        } else {
            outcome.ifPresent(each -> assertOrdinary(each, frame));
        }
    }

    /** The addresses and ports in the frame at an offset. */
    private static byte[] identity(byte[] packet, int offset, TestFrame flow) {
        IpVersion version = IpVersion.of(flow.to().getAddress());
        int source = offset + 14 + version.sourceOffset();
        return Arrays.copyOfRange(packet, source, source + 2 * version.addressLength() + 4);
    }

    @Test
    void nextAgentReplacesItsPredecessorsProgramsAndLeavesOthers() throws IOException {
        Tcx.Hook hook = new Tcx.Hook(new LinkIndex(PORT), Tcx.Direction.INGRESS);
        byte[] returnZero = {(byte) 0xb7, 0, 0, 0, 0, 0, 0, 0, (byte) 0x95, 0, 0, 0, 0, 0, 0, 0};
        try (CachePrograms next = CachePrograms.load(CachePrograms.Predecessor.NONE);
                BpfProgram foreign = BpfProgram.load("foreign", returnZero)) {
            host.call(() -> {
                Tcx tcx = new Tcx();
                CacheHooks hooks = new CacheHooks();
                hooks.reconcile(hook, Optional.of(programs.get(FROM_POD)));
                tcx.attach(hook, foreign);

                assertThat(hooks.reconcile(hook, Optional.of(next.get(FROM_POD))))
                        .isTrue();
                assertThat(hooks.reconcile(hook, Optional.of(next.get(FROM_POD))))
                        .isFalse();
                assertThat(tcx.programs(hook))
                        .containsExactly(next.get(FROM_POD).id(), foreign.id());
                assertThat(CacheRemoval.detach(host.kernel(), () -> false)).isTrue();
                return assertThat(tcx.programs(hook)).containsExactly(foreign.id());
            });
        }
    }
}
