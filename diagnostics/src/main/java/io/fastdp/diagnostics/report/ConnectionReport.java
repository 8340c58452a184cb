package io.fastdp.diagnostics.report;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.ALWAYS;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import com.google.common.primitives.Ints;
import io.fastdp.base.json.JsonCode;
import io.fastdp.base.json.JsonLenient;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.json.JsonRecord.Capitalized;
import io.fastdp.controller.forwarding.path.FallbackReason;
import io.fastdp.controller.forwarding.routing.FailureCause;
import io.fastdp.mesh.MeshStatus.ConnectionState;
import io.fastdp.mesh.peer.ConnectionFailure;
import io.fastdp.mesh.peer.PeerId;
import java.net.InetAddress;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * One connection from an agent to a peer, or an attempt to open one: a line of {@code fastdp status connections}.
 * Immutable.
 *
 * @param address {@code host:port} of the other end
 * @param outbound whether this agent opened the connection
 * @param state a state that this version does not know is read as a first attempt, which is not judged
 * @param info text for people that names the overlay and the peer, or the error and the time of the next attempt
 * @param summary the same without the time of the next attempt; known only inside the agent
 * @param peer the node at the other end; present only for a live connection
 * @param fallback why a live connection does not use the fast datapath, if this version knows the code
 * @param failure why the last attempt failed
 * @param cause the explanation of the failure, if the mesh topology provides one, such as a peer behind NAT
 */
public record ConnectionReport(
        String address,
        boolean outbound,
        @JsonCode(ifUnknown = "CONNECTING") ConnectionState state,
        String info,
        @JsonIgnore @JsonLenient String summary,
        @JsonUnwrapped Optional<Peer> peer,
        @JsonCode Optional<FallbackReason.Kind> fallback,
        @JsonCode(ifUnknown = "OTHER") Optional<ConnectionFailure> failure,
        @JsonCode Optional<FailureCause> cause,
        @JsonProperty("Attrs") @JsonInclude(ALWAYS) Optional<Attributes> attributes)
        implements Capitalized {

    /** A peer's name and nickname. */
    public record Peer(String name, String nickName) implements Capitalized {
        String displayName() {
            return PeerId.displayName(name, nickName);
        }
    }

    /**
     * The details of a live connection's overlay. Only the reason and the tunnel are present until an overlay carries frames.
     *
     * @param wireguard the peer's {@code host:port} outside the tunnel, if the connection runs inside WireGuard
     * @param unheard present while our frames take VXLAN, but no heartbeat of the peer has come that way yet
     */
    public record Attributes(
            Optional<Boolean> encrypted,
            Optional<Integer> mtu,
            Optional<String> name,
            Optional<String> reason,
            Optional<String> wireguard,
            Optional<Boolean> unheard)
            implements JsonRecord {}

    /** Either {@code fastdp} (in the kernel) or {@code sleeve} (in user space); empty until one carries frames. */
    public Optional<String> overlay() {
        return attributes.flatMap(Attributes::name);
    }

    public boolean encrypted() {
        return attributes.flatMap(Attributes::encrypted).orElse(false);
    }

    /** The other end of the WireGuard tunnel in which the connection runs, as {@code host:port}. */
    public Optional<String> wireGuard() {
        return attributes.flatMap(Attributes::wireguard);
    }

    /** Why frames do not use the fast datapath, for people. */
    public Optional<String> fallbackText() {
        return attributes.flatMap(Attributes::reason);
    }

    public boolean isEstablished() {
        return state == ConnectionState.ESTABLISHED;
    }

    /** Whether the last attempt failed. */
    public boolean isBroken() {
        return state == ConnectionState.FAILED || state == ConnectionState.RETRYING;
    }

    public boolean failedWith(ConnectionFailure code) {
        return failure.equals(Optional.of(code));
    }

    /** The name by which people know the peer if the connection is live, otherwise its address. */
    public String remote() {
        return peer.map(Peer::displayName).orElse(address);
    }

    /** The other peer's mesh port, which is known only if this node dialled. */
    public OptionalInt dialledPort() {
        Integer port = Ints.tryParse(address.substring(address.lastIndexOf(':') + 1));
        return outbound && port != null ? OptionalInt.of(port) : OptionalInt.empty();
    }

    /** Whether the last attempt failed before TCP was connected. */
    public boolean isDialFailure() {
        return isBroken() && failure.filter(ConnectionFailure::isDialFailure).isPresent();
    }

    /** Whether the last attempt failed, and that is not {@linkplain #isHarmless harmless}. */
    public boolean isFault() {
        return isBroken() && !isHarmless();
    }

    /** Whether this failure also occurs in a healthy mesh. */
    public boolean isHarmless() {
        return failedWith(ConnectionFailure.SELF)
                || cause.filter(FailureCause::isHarmless).isPresent();
    }

    /**
     * Returns a copy with the cause of the failure. A handshake error, such as a wrong password, comes from an agent
     * that was reached, so the topology does not explain it.
     *
     * @param causes by address
     */
    public ConnectionReport explainedBy(Map<String, FailureCause> causes) {
        Optional<FailureCause> found = failedWith(ConnectionFailure.SELF)
                ? Optional.of(FailureCause.OWN_ADDRESS)
                : isDialFailure() ? Optional.ofNullable(causes.get(address)) : Optional.empty();
        return new ConnectionReport(
                address, outbound, state, info, summary, peer, fallback, failure, found, attributes);
    }

    /** The host of the other end: an IP address, or a name that the agent could not resolve. */
    public String host() {
        return HostAndPort.fromString(address).getHost();
    }

    /** The other end's address on the underlay; empty for a name, and inside WireGuard. */
    public Optional<InetAddress> ipAddress() {
        return Optional.of(host())
                .filter(any -> wireGuard().isEmpty())
                .filter(InetAddresses::isInetAddress)
                .map(InetAddresses::forString);
    }
}
