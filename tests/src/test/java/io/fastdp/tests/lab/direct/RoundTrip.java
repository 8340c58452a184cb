package io.fastdp.tests.lab.direct;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.traffic.CapturedPacket;
import io.fastdp.tests.lab.traffic.PacketCapture;
import io.fastdp.tests.lab.traffic.TcpStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** How the packets between two addresses have crossed the lab's switch, in each direction. */
public record RoundTrip(Carriage request, Carriage reply) {
    public static final RoundTrip DIRECT = new RoundTrip(Carriage.DIRECT, Carriage.DIRECT);
    public static final RoundTrip TUNNEL = new RoundTrip(Carriage.TUNNEL, Carriage.TUNNEL);
    public static final RoundTrip LOST = new RoundTrip(Carriage.LOST, Carriage.LOST);

    /** How the packets of one direction travel. */
    public enum Carriage {
        /** They are on the switch as they are, and none is in a VXLAN packet. */
        DIRECT,
        /** They arrive although none is on the switch as it is, so VXLAN, ESP or sleeve carries them. */
        TUNNEL,
        /** Some are on the switch as they are, and some are in VXLAN packets. */
        MIXED,
        /** The request got no reply. */
        LOST
    }

    /** Sends one echo request, with further options of {@code ping}. */
    public static RoundTrip ofPing(Lab lab, TestPod from, TestPod to, String... options) {
        List<String> command = new ArrayList<>(List.of("ping", "-n", "-c1", Environment.isEmulated() ? "-W10" : "-W3"));
        command.addAll(List.of(options));
        command.add(to.address());
        try (PacketCapture capture = PacketCapture.onSwitch(lab)) {
            if (!from.run(command.toArray(String[]::new)).succeeded()) {
                return LOST;
            }
            return of(capture.packets().stream().filter(CapturedPacket::isIcmp).toList(), from, to);
        }
    }

    /** Watches some blocks of a TCP stream between the two pods. */
    public static RoundTrip ofStream(Lab lab, TcpStream stream, TestPod from, TestPod to, Supplier<String> describe) {
        List<CapturedPacket> packets = PacketCapture.onSwitch(lab, () -> stream.awaitProgress(describe));
        return of(packets.stream().filter(CapturedPacket::isTcp).toList(), from, to);
    }

    private static RoundTrip of(List<CapturedPacket> packets, TestPod from, TestPod to) {
        return new RoundTrip(carriage(packets, from, to), carriage(packets, to, from));
    }

    private static Carriage carriage(List<CapturedPacket> packets, TestPod from, TestPod to) {
        Set<Boolean> inVxlan = packets.stream()
                .filter(packet -> packet.isFrom(from.address()) && packet.isTo(to.address()))
                .map(CapturedPacket::inVxlan)
                .collect(Collectors.toSet());
        if (!inVxlan.contains(false)) {
            return Carriage.TUNNEL;
        }
        return inVxlan.contains(true) ? Carriage.MIXED : Carriage.DIRECT;
    }

    /** Pings until a request and its reply travel this way, and returns the elapsed time. */
    public Duration await(Lab lab, TestPod from, TestPod to, Supplier<String> describe, String... options) {
        return Await.until(
                this + " from " + from + " to " + to,
                Lab.COMMAND_LIMIT,
                () -> ofPing(lab, from, to, options) + "\n" + describe.get(),
                () -> ofPing(lab, from, to, options).equals(this));
    }

    /** Waits until a TCP stream between the two pods travels this way. */
    public void await(Lab lab, TcpStream stream, TestPod from, TestPod to, Supplier<String> describe) {
        Await.until(
                this + " of the TCP stream",
                Lab.COMMAND_LIMIT,
                () -> ofStream(lab, stream, from, to, describe) + "\n" + describe.get(),
                () -> ofStream(lab, stream, from, to, describe).equals(this));
    }

    /** In a run that gives all agents {@code --direct-routing}, waits until these pods of two nodes talk directly. */
    public static void awaitDirectIfRequested(Lab lab, TestPod from, TestPod to, Supplier<String> describe) {
        if (Environment.routesDirectly()) {
            DIRECT.await(lab, from, to, describe);
        }
    }
}
