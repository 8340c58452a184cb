package io.fastdp.ebpf;

import static io.fastdp.ebpf.CachePrograms.Program.TO_NET;
import static io.fastdp.ebpf.CachePrograms.Program.TO_POD;
import static io.fastdp.netlink.TestNamespace.address;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.fastdp.ebpf.CachePrograms.Container;
import io.fastdp.ebpf.CachePrograms.Program;
import io.fastdp.ebpf.TestFrame.TunnelEnd;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.KernelAccess;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.TestNamespace;
import io.fastdp.netlink.bpf.BpfProgram.Context;
import io.fastdp.netlink.bpf.BpfProgram.Outcome;
import io.fastdp.netlink.bpf.Tcx;
import io.fastdp.netlink.packet.InternetChecksum;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.LinkIndex;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Loads the real programs for each test, and runs them in the running kernel, with {@code BPF_PROG_TEST_RUN}. */
abstract class LoadedPrograms {
    static final int ORDINARY = -1;
    static final int REDIRECT = 7;
    static final int PORT = 11;
    static final int OTHER_PORT = 12;
    static final int CARD = 13;
    static final int TUNNEL_PORT = 14;
    static final int OTHER_TUNNEL_PORT = 15;
    static final int TUNNEL_BYTES = 50;
    static final int FIN = 1;
    static final int SYN = 2;
    static final int RST = 4;
    static final Duration LIFETIME = Duration.ofSeconds(1);

    static final MacAddress POD_MAC = MacAddress.parse("02:00:00:00:0a:01");
    static final MacAddress OTHER_MAC = MacAddress.parse("02:00:00:00:0a:02");
    static final MacAddress REMOTE_MAC = MacAddress.parse("02:00:00:00:0a:03");
    static final MacAddress BRIDGE_MAC = MacAddress.parse("02:00:00:00:0b:01");
    static final TunnelEnd HERE = new TunnelEnd(MacAddress.parse("02:00:00:00:0c:01"), address("192.0.2.1"), 5);
    static final TunnelEnd THERE = new TunnelEnd(MacAddress.parse("02:00:00:00:0c:02"), address("192.0.2.2"), 9);

    TestNamespace host;
    CachePrograms programs;

    interface Steps {
        void run() throws IOException;
    }

    @BeforeEach
    void load() throws IOException {
        host = TestNamespace.create();
        KernelAccess.require(new Tcx().isSupported(), "needs tcx of Linux 6.6");
        host.run(
                "sh",
                "-ec",
                "ip link add pod index 11 type veth peer name other index 12; ip link add card index 13 address "
                        + HERE.mac()
                        + " type veth peer name cable index 20; ip link add tunnel index 14 type veth peer name second index 15");
        programs = CachePrograms.load(CachePrograms.Predecessor.NONE);
        programs.turnOn(TestFrame.VXLAN_PORT, Optional.of(IpPrefix.parse("10.32.0.0/12")));
        for (IpVersion version : IpVersion.values()) {
            programs.put(end(version, "10.32.0.7").getAddress(), new Container(new LinkIndex(PORT), POD_MAC));
            programs.put(end(version, "10.32.0.8").getAddress(), new Container(new LinkIndex(OTHER_PORT), OTHER_MAC));
        }
    }

    @AfterEach
    void unload() {
        if (programs != null) {
            programs.close();
        }
        if (host != null) {
            host.close();
        }
    }

    static InetSocketAddress end(IpVersion version, String ipv4) {
        return new InetSocketAddress(
                address(version == IpVersion.IPV4 ? ipv4 : "fd00::" + ipv4), 4000 + ipv4.hashCode() % 1000);
    }

    static TestFrame outgoing(IpVersion version) {
        return new TestFrame(
                REMOTE_MAC, POD_MAC, end(version, "10.32.0.7"), end(version, "10.40.0.7"), TestFrame.ACK, 100);
    }

    /** Runs steps in the namespace. They are repeated if the machine has stalled for so long that entries expired. */
    void scenario(Steps steps) throws IOException {
        host.call(() -> {
            while (true) {
                programs.clear();
                Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(30));
                long start = System.nanoTime();
                programs.renewLease();
                try {
                    steps.run();
                    return true;
                } catch (AssertionError e) {
                    if (System.nanoTime() - start < LIFETIME.toNanos() / 2) {
                        throw e;
                    }
                }
            }
        });
    }

    Outcome run(Program program, int link, byte[] frame) throws NetlinkException {
        return programs.get(program).run(frame, new Context(link, 0, 0, 0));
    }

    void learn(Program program, Context context, byte[] frame) throws NetlinkException {
        assertOrdinary(programs.get(program).run(frame, context), frame);
    }

    void learnTunnel(TestFrame frame, int mark) throws NetlinkException {
        learn(TO_NET, new Context(CARD, 0, mark, 0), frame.inTunnel(HERE, THERE));
        learn(TO_POD, new Context(PORT, CARD, mark, 0), frame.reversed().bytes());
    }

    static void assertOrdinary(Outcome outcome, byte[] frame) {
        assertThat(outcome.action()).isEqualTo(ORDINARY);
        assertThat(outcome.frame()).isEqualTo(frame);
    }

    void assertOrdinary(Program program, int link, byte[] frame) throws NetlinkException {
        assertOrdinary(run(program, link, frame), frame);
    }

    static void assertRedirected(Outcome outcome, byte[] expected) {
        assertThat(outcome.action()).isEqualTo(REDIRECT);
        assertThat(outcome.frame()).isEqualTo(expected);
    }

    /** The IPv4 header around an IPv6 packet has a random id, and so a checksum of its own. */
    static void assertEncapsulated(Outcome outcome, TestFrame inner) {
        byte[] expected = inner.inTunnel(HERE, THERE);
        if (IpVersion.of(inner.to().getAddress()) == IpVersion.IPV6) {
            System.arraycopy(outcome.frame(), 18, expected, 18, 2);
            System.arraycopy(outcome.frame(), 24, expected, 24, 2);
            assertThat(InternetChecksum.of(0, expected, 14, 20)).isZero();
        }
        assertRedirected(outcome, expected);
    }
}
