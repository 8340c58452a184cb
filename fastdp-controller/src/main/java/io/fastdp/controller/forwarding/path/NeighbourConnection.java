package io.fastdp.controller.forwarding.path;

import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableList;
import io.fastdp.mesh.peer.PeerId;
import io.fastdp.mesh.peer.ShortId;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;

/**
 * The data plane state of one mesh connection to a neighbour (a directly connected peer). Frames can take one of two
 * overlays: VXLAN in the kernel (the fast datapath), or sleeve, the user-space fallback. This record holds the state of
 * both, from which follows the one in use. Immutable; methods return the next
 * state.
 *
 * @param handshake what stays the same for as long as the connection lasts
 * @param link the VXLAN path: its underlay addresses and UDP port
 * @param heartbeats the state of the heartbeats on the VXLAN path
 * @param size the state of path MTU discovery, which runs if the other end reports the heartbeats that it receives
 * @param encryption how its frames are encrypted, if they are
 * @param excluded why this connection can never use the fast datapath, if it cannot
 * @param sleeve the state of the sleeve overlay
 * @param idle whether the kernel has lately sent no frames on the VXLAN path
 */
public record NeighbourConnection(
        Handshake handshake,
        VxlanPath link,
        HeartbeatState heartbeats,
        PathMtuDiscovery size,
        Optional<ConnectionEncryption> encryption,
        Optional<FallbackReason> excluded,
        SleeveState sleeve,
        boolean idle,
        HeartbeatLoss loss) {

    /**
     * What was known when the connection began.
     *
     * @param connection the number that identifies the connection within this agent
     * @param connectionUid identifies the connection in heartbeats, the same at both ends
     * @param peer the other end
     * @param runsFastdp whether its handshake showed that it runs fastdp
     * @param shortId the peer's 12-bit id for VXLAN tunnel ids, if it sent one in the handshake
     * @param home the peer's underlay address at that time; the path may have moved since
     * @param transit what lies between the two ends
     * @param ports those of the mesh's TCP connection
     */
    public record Handshake(
            long connection,
            long connectionUid,
            PeerId peer,
            boolean runsFastdp,
            Optional<ShortId> shortId,
            InetAddress home,
            Transit transit,
            TcpPorts ports) {}

    /** The ports of a TCP connection, as this node's socket has them. */
    public record TcpPorts(int local, int remote) {
        static final TcpPorts UNKNOWN = new TcpPorts(0, 0);
    }

    /** What lies between the two ends of a connection. */
    public enum Transit {
        /** Nothing that is known. */
        PLAIN,
        /** A router that translates an end's address. */
        NAT,
        /** A WireGuard tunnel, which encrypts the frames in place of ESP. */
        WIREGUARD
    }

    /** The overlay that carries our frames. */
    public enum Carrier {
        /** The kernel, over VXLAN. */
        FASTDP,
        /** The sleeve thread. */
        SLEEVE,
        /** None yet. */
        NONE;

        /** The name in feature lists, pages and logs. */
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** A connection that the mesh has just prepared, with the fast datapath only. */
    public static NeighbourConnection prepared(
            long connection, long connectionUid, PeerId peer, Optional<ShortId> shortId, VxlanPath link) {
        return new NeighbourConnection(
                new Handshake(
                        connection,
                        connectionUid,
                        peer,
                        false,
                        shortId,
                        link.remote(),
                        Transit.PLAIN,
                        TcpPorts.UNKNOWN),
                link,
                HeartbeatState.NONE,
                PathMtuDiscovery.UNKNOWN,
                Optional.empty(),
                Optional.empty(),
                SleeveState.ABSENT,
                false,
                HeartbeatLoss.UNKNOWN);
    }

    public long connection() {
        return handshake.connection();
    }

    public long connectionUid() {
        return handshake.connectionUid();
    }

    public PeerId peer() {
        return handshake.peer();
    }

    public boolean runsFastdp() {
        return handshake.runsFastdp();
    }

    public Optional<ShortId> shortId() {
        return handshake.shortId();
    }

    /** Records that the peer's handshake has a feature that Weave Net lacks. */
    public NeighbourConnection toFastdpPeer() {
        return with(true, handshake.transit(), handshake.ports());
    }

    public NeighbourConnection through(Transit transit) {
        return with(runsFastdp(), transit, handshake.ports());
    }

    public NeighbourConnection between(TcpPorts ports) {
        return with(runsFastdp(), handshake.transit(), ports);
    }

    private NeighbourConnection with(boolean runsFastdp, Transit transit, TcpPorts ports) {
        Handshake next = new Handshake(
                connection(), connectionUid(), peer(), runsFastdp, shortId(), handshake.home(), transit, ports);
        return new NeighbourConnection(next, link, heartbeats, size, encryption, excluded, sleeve, idle, loss);
    }

    public boolean isInWireGuard() {
        return handshake.transit() == Transit.WIREGUARD;
    }

    public boolean passesNat() {
        return handshake.transit() == Transit.NAT;
    }

    /** Whether its VXLAN packets must be encrypted, by ESP or by WireGuard. */
    public boolean encryptsVxlan() {
        return encryption.isPresent() || isInWireGuard();
    }

    /** Adds encryption of frames on the fast datapath. */
    public NeighbourConnection encrypted(ConnectionEncryption by) {
        return with(Optional.of(by), excluded);
    }

    /** Excludes the fast datapath. If it was encrypted, plain frames of the other end are still dropped. */
    public NeighbourConnection excluding(FallbackReason reason) {
        return with(encryption, Optional.of(reason));
    }

    private NeighbourConnection with(Optional<ConnectionEncryption> by, Optional<FallbackReason> reason) {
        return new NeighbourConnection(handshake, link, heartbeats, size, by, reason, sleeve, idle, loss);
    }

    /** Replaces the state of sleeve. */
    public NeighbourConnection with(SleeveState next) {
        return new NeighbourConnection(handshake, link, heartbeats, size, encryption, excluded, next, idle, loss);
    }

    private NeighbourConnection with(HeartbeatState next) {
        return new NeighbourConnection(handshake, link, next, size, encryption, excluded, sleeve, idle, loss);
    }

    private NeighbourConnection with(PathMtuDiscovery next) {
        return new NeighbourConnection(handshake, link, heartbeats, next, encryption, excluded, sleeve, idle, loss);
    }

    private NeighbourConnection with(HeartbeatLoss next) {
        return new NeighbourConnection(handshake, link, heartbeats, size, encryption, excluded, sleeve, idle, next);
    }

    /** The share of its packets that the VXLAN path loses, if it is in use and keeps losing some. */
    public Optional<Double> lossShare() {
        return carrier() == Carrier.FASTDP ? loss.share() : Optional.empty();
    }

    public NeighbourConnection idle(boolean next) {
        return new NeighbourConnection(handshake, link, heartbeats, size, encryption, excluded, sleeve, next, loss);
    }

    /** Whether the other end has received our heartbeats on the fast datapath. */
    public boolean established() {
        return heartbeats.established();
    }

    /** Whether heartbeats on the fast datapath arrive, or are not due yet. */
    public boolean healthy() {
        return heartbeats.healthy();
    }

    public boolean confirmed() {
        return heartbeats.confirmed();
    }

    public boolean heard() {
        return heartbeats.heard();
    }

    /** Whether the fast datapath may be used as soon as it is established. */
    boolean mayUseFastdp() {
        return excluded.isEmpty() && healthy();
    }

    /** Whether sleeve carries its frames only because the fast datapath is not verified yet. */
    boolean awaitsFastdpOnSleeve() {
        return carrier() == Carrier.SLEEVE && mayUseFastdp();
    }

    /** Whether its frames are encrypted, whichever overlay carries them. */
    public boolean isEncrypted() {
        return encryptsVxlan() || sleeve.encrypted();
    }

    /**
     * The overlay of this connection that is ready for frames. The kept path of an earlier connection may still be used
     * instead: see {@link NeighbourPaths#carrier}.
     */
    public Carrier carrier() {
        if (mayUseFastdp() && established()) {
            return Carrier.FASTDP;
        }
        return sleeve.established() ? Carrier.SLEEVE : Carrier.NONE;
    }

    /** Whether neither overlay can carry frames, so that the connection is useless. */
    public boolean hasNoUsableOverlay() {
        return !mayUseFastdp() && sleeve.failed();
    }

    /** Why frames do not use the fast datapath; empty if they do. */
    public Optional<FallbackReason> whyNotFastdp() {
        return carrier() == Carrier.FASTDP
                ? Optional.empty()
                : excluded.or(() -> Optional.of(
                        passesNat() && !healthy()
                                ? FallbackReason.nat(encryption.isPresent())
                                : heartbeats.fallbackReason()));
    }

    /**
     * Whether both need the same flows and the same plan for sleeve. The progress of heartbeats and of MTU discovery
     * does not matter.
     */
    boolean forwardsLike(NeighbourConnection other) {
        return connection() == other.connection()
                && connectionUid() == other.connectionUid()
                && established() == other.established()
                && healthy() == other.healthy()
                && Objects.equals(peer(), other.peer())
                && shortId().equals(other.shortId())
                && Objects.equals(link, other.link)
                && handshake.home().equals(other.handshake.home())
                && encryption.equals(other.encryption)
                && excluded.equals(other.excluded)
                && (Objects.equals(sleeve, other.sleeve) || sleeve.verified(0).equals(other.sleeve.verified(0)));
    }

    public NeighbourConnection confirm(Duration now) {
        return with(heartbeats.confirm(now));
    }

    /** Makes the next heartbeat due at once. */
    public NeighbourConnection beating(Duration now) {
        return with(heartbeats.due(now));
    }

    /** Records that the heartbeats of {@link #heartbeatSizes} are being sent, and whether a report is requested. */
    public NeighbourConnection heartbeatSent(Duration now, boolean requestsReport) {
        NeighbourConnection sent = with(heartbeats.sent(now));
        if (!requestsReport) {
            return sent;
        }
        NeighbourConnection asking =
                sent.with(heartbeats.answered() ? size.sending(heartbeats, now) : size.requested());
        return asking.with(
                loss.sent(asking.heartbeatSizes().size(), carrier() == Carrier.FASTDP && !asking.size.doubtsSize()));
    }

    /** The sizes of the heartbeats to send, without Ethernet header, or {@link PathMtuDiscovery#WEAVE_NET_SIZE}. */
    public ImmutableList<Integer> heartbeatSizes() {
        return heartbeats.answered() ? size.sizes(encapsulation()) : ImmutableList.of(PathMtuDiscovery.WEAVE_NET_SIZE);
    }

    private EncapsulationOverhead encapsulation() {
        return isInWireGuard()
                ? EncapsulationOverhead.IN_WIREGUARD
                : EncapsulationOverhead.to(link.remote(), encryption.isPresent());
    }

    /** The kernel reports the largest frame that fits. */
    public NeighbourConnection measured(int fits) {
        return with(size.measured(fits));
    }

    /**
     * Whether a heartbeat from this address is accepted. An attacker can replay an unencrypted one from any address. So
     * one from a new address is accepted only after the current one has been silent for a while, and the original
     * address is always accepted (ADR 14). The first heartbeat may come from any address, since NAT may translate UDP
     * and TCP differently. An encrypted path never moves, as its keys belong to the address.
     */
    public boolean mayBeAt(InetAddress from, Duration now) {
        return from.equals(link.remote())
                || (!encryptsVxlan()
                        && from instanceof Inet6Address == link.isIpv6()
                        && (from.equals(handshake.home()) || !heartbeats.heardWithin(HeartbeatState.SILENCE, now)));
    }

    /** Accepts a heartbeat, and moves the path to its address. */
    public NeighbourConnection heartbeatHeard(InetAddress from, Duration now) {
        VxlanPath to =
                from.equals(link.remote()) ? link : new VxlanPath(link.peer(), link.local(), from, link.udpPort());
        return new NeighbourConnection(
                handshake, to, heartbeats.hear(now), size, encryption, excluded, sleeve, idle, loss);
    }

    public NeighbourConnection acknowledged(Duration now) {
        return with(heartbeats.acknowledged(now));
    }

    public NeighbourConnection silent(Duration now) {
        return with(heartbeats.silent(now));
    }

    /** Resets the count of received heartbeats after it has been reported to the other end. */
    public NeighbourConnection reported() {
        return with(heartbeats.reported());
    }

    /** Handles the other end's report of how many of our heartbeats have arrived since our last request. */
    public NeighbourConnection answered(int count, Duration now) {
        int good = size.expectsEmptyReport() ? Math.max(count, 1) : count;
        HeartbeatState beats = heartbeats.answer(good, now);
        PathMtuDiscovery known = size.heard(count, encapsulation(), now);
        boolean slowed = idle && beats.areVerified() && known.isSettled();
        // Idle paths are due on whole seconds, so that one wake-up serves many of them, at both ends.
        return with(slowed ? beats.due(now.plus(HeartbeatState.SLOW).truncatedTo(ChronoUnit.SECONDS)) : beats)
                .with(known)
                .with(loss.reported(
                        count, known.isSettled() && known.outstanding().count() == 0, now));
    }

    /** The kernel has sent frames on the path again, so that a fault must be noticed soon. */
    public NeighbourConnection used(Duration now) {
        boolean slowed = heartbeats.answered() && heartbeats.next().compareTo(now.plus(HeartbeatState.ANSWERED)) > 0;
        return (slowed ? beating(now) : this).idle(false);
    }

    /** Extends the deadline by the time for which our own heartbeat is overdue. */
    public NeighbourConnection extendedForStall(Duration now) {
        return heartbeatDue(now) ? with(heartbeats.extendedForStall(now)) : this;
    }

    /** Whether frames may be sent: always if they are not encrypted, else once the kernel encrypts. */
    private boolean maySend() {
        return encryption
                .map(by -> by.installedKeys() == ConnectionEncryption.InstalledKeys.BOTH)
                .orElse(true);
    }

    /** The key to send to the other end, if one is due. */
    public Optional<OfferedKey> keyDue(NeighbourConnection before) {
        boolean isDue = confirmed() && isDecrypted() && !(before.confirmed() && before.isDecrypted());
        return isDue ? encryption.map(ConnectionEncryption::inbound) : Optional.empty();
    }

    private boolean isDecrypted() {
        return encryption
                .filter(by -> by.installedKeys() != ConnectionEncryption.InstalledKeys.NOTHING)
                .isPresent();
    }

    /** Whether the connection sends and accepts heartbeats. */
    public boolean beats() {
        return confirmed() && excluded.isEmpty();
    }

    public boolean heartbeatDue(Duration now) {
        return beats() && maySend() && heartbeats.next().compareTo(now) <= 0;
    }

    public boolean overdue(Duration now) {
        return beats() && healthy() && heartbeats.deadline().compareTo(now) <= 0;
    }

    Optional<Duration> nextWake() {
        if (!beats()) {
            return Optional.empty();
        }
        if (!maySend()) {
            return healthy() ? Optional.of(heartbeats.deadline()) : Optional.empty();
        }
        return Optional.of(healthy() ? Comparators.min(heartbeats.deadline(), heartbeats.next()) : heartbeats.next());
    }
}
