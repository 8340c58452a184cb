package io.fastdp.controller.forwarding;

import static io.fastdp.netlink.HeaderLengths.ETHERNET_HEADER;

import io.fastdp.controller.forwarding.learning.FrameKind;
import io.fastdp.netlink.MacAddress;
import io.fastdp.odp.FlowKey;
import io.fastdp.odp.FlowKeys;
import io.fastdp.odp.TunnelKey;
import io.fastdp.odp.VportNumber;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;

/**
 * A frame that the kernel passed to the agent. Either it matched no flow of the datapath, or it is a heartbeat (a
 * peer's test of the VXLAN path), which a flow sends to the agent on purpose. Immutable.
 */
public final class MissedFrame {

    private final VportNumber inPort;
    private final boolean delivered;
    private final Optional<TunnelKey> tunnel;
    private final FrameKind kind;
    private final byte[] frame;

    private MissedFrame(
            VportNumber inPort, boolean delivered, Optional<TunnelKey> tunnel, FrameKind kind, byte[] frame) {
        this.inPort = inPort;
        this.delivered = delivered;
        this.tunnel = tunnel;
        this.kind = kind;
        this.frame = frame;
    }

    /**
     * Creates a missed frame; empty if it is shorter than an Ethernet header, or has no vport.
     *
     * @param key the kernel's key: vport, tunnel if any, tags and type
     * @param frame from the destination MAC address on, without FCS; copied
     */
    public static Optional<MissedFrame> of(FlowKeys key, byte[] frame) {
        return frame.length < ETHERNET_HEADER
                ? Optional.empty()
                : key.inPort()
                        .map(port -> new MissedFrame(
                                port, isDelivered(key), key.tunnel(), FrameKind.of(key), frame.clone()));
    }

    private static boolean isDelivered(FlowKeys key) {
        return key.find(FlowKey.RecircId.class)
                .filter(pass -> pass.bits() == ContainerPorts.Direct.DELIVERED)
                .isPresent();
    }

    VportNumber inPort() {
        return inPort;
    }

    /** Whether a flow marked it as for this node's containers only. */
    boolean isDelivered() {
        return delivered;
    }

    Optional<TunnelKey> tunnel() {
        return tunnel;
    }

    /** Its tags and type as the kernel read them; a flow must match exactly these. */
    FrameKind kind() {
        return kind;
    }

    MacAddress destination() {
        return mac(0);
    }

    public MacAddress source() {
        return mac(6);
    }

    /** Both addresses zero: the mark of a heartbeat. */
    public boolean isHeartbeat() {
        return destination().isZero() && source().isZero();
    }

    /** The whole frame, a copy. */
    public byte[] bytes() {
        return frame.clone();
    }

    private MacAddress mac(int offset) {
        return MacAddress.read(ByteBuffer.wrap(frame, offset, MacAddress.BYTES));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof MissedFrame that
                && inPort.equals(that.inPort)
                && delivered == that.delivered
                && tunnel.equals(that.tunnel)
                && kind.equals(that.kind)
                && Arrays.equals(frame, that.frame);
    }

    @Override
    public int hashCode() {
        return Objects.hash(inPort, delivered, tunnel, kind, Arrays.hashCode(frame));
    }

    @Override
    public String toString() {
        return source() + " > " + destination() + " (" + frame.length + " octets) on vport " + inPort.value();
    }
}
