package io.fastdp.tests.bench.scale;

import io.fastdp.mesh.connection.MeshScheduler;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.sleeve.path.ControlMessage;
import io.fastdp.sleeve.path.PathEffect;
import io.fastdp.sleeve.path.SleevePath;
import io.fastdp.sleeve.path.UdpAddress;
import io.fastdp.sleeve.wire.PacketWriter;
import io.fastdp.sleeve.wire.SpecialFrame;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * A simulated peer's end of its sleeve path to the real agent. It runs the agent's own {@link SleevePath} on the
 * peer's clock, and so sends the heartbeats and MTU probes of a real peer. Confined to the peers' event loop.
 */
final class SimulatedSleeve {
    private static final int UNDERLAY_MTU = 1500;
    private static final long AGENT = 1;

    private final PeerName name;
    private final DatagramSocket socket;
    private final InetSocketAddress agent;
    private final MeshScheduler loop;
    private final Consumer<ControlMessage> controls;
    private final SleevePath path;
    private Duration nextTick = SleevePath.NEVER;

    SimulatedSleeve(
            PeerName name,
            long connectionUid,
            DatagramSocket socket,
            InetSocketAddress agent,
            MeshScheduler loop,
            Consumer<ControlMessage> controls) {
        this.name = name;
        this.socket = socket;
        this.agent = agent;
        this.loop = loop;
        this.controls = controls;
        this.path = new SleevePath(UdpAddress.of(agent), connectionUid, false);
    }

    /** @param paths how many paths the peer has */
    void start(int paths) {
        path.setPathCount(paths);
        run(path.confirm(now()));
    }

    void stop() {
        path.stop();
    }

    void receive(SpecialFrame frame) {
        run(path.receive(frame, UdpAddress.of(agent), now()));
    }

    void receive(ControlMessage message) {
        run(path.receive(message, now()));
    }

    private Duration now() {
        return loop.uptime();
    }

    private void run(List<PathEffect> effects) {
        for (PathEffect effect : effects) {
            switch (effect) {
                case PathEffect.SendSpecial(SpecialFrame frame) -> send(frame);
                case PathEffect.SendControl(ControlMessage message) -> controls.accept(message);
                default -> {}
            }
        }
        Duration due = path.nextTick();
        if (due.compareTo(nextTick) < 0) {
            nextTick = due;
            loop.schedule(due.minus(now()), () -> {
                if (due.equals(nextTick)) {
                    nextTick = SleevePath.NEVER;
                    run(path.tick(now()));
                }
            });
        }
    }

    private void send(SpecialFrame frame) {
        if (frame.equals(SpecialFrame.MTU_TRIGGER)) {
            // Java's sockets cannot forbid fragmentation, so this stands for the kernel's refusal.
            loop.execute(() -> run(path.onTooBig(UNDERLAY_MTU, now())));
            return;
        }
        ByteBuffer packet = ByteBuffer.allocate(frame.length() + 100);
        PacketWriter writer = new PacketWriter(name, false);
        writer.begin(packet, 0, packet.capacity());
        writer.append(AGENT, frame);
        try {
            socket.send(new DatagramPacket(packet.array(), writer.end(), agent));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
