package io.fastdp.diagnostics.trace;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.google.common.collect.Streams;
import com.google.common.net.InetAddresses;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.diagnostics.trace.TraceContext.PathToPeer;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.packet.ProbePacket;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;

/**
 * What the source's node tells the destination's node about a probe of {@code fastdp trace}. Immutable.
 *
 * @param milliseconds how long to wait for the probe
 * @param from the name of the source's node, whose address is {@code underlay}
 * @param overlay the overlay of the last hop that is known, to which {@code encrypted} refers too
 * @param relay the peer name of the last relay that is known
 * @param directFrom the sender's MAC address, if the probe comes without a tunnel
 * @param blocked why the destination's network policies drop the probe
 */
public record TraceRequest(
        long milliseconds,
        String from,
        @JsonUnwrapped Probe probe,
        Optional<String> underlay,
        Optional<Boolean> encrypted,
        Optional<String> overlay,
        Optional<String> relay,
        Optional<Boolean> relayResponded,
        Optional<String> directFrom,
        Optional<String> blocked,
        Optional<String> destinationMac)
        implements JsonRecord {
    /** @param mark in hexadecimal */
    record Probe(String source, String destination, int protocol, int port, int sourcePort, String mark)
            implements JsonRecord {
        ProbePacket toPacket() throws IOException {
            // Applications send from the lower ports, and their packets must not be revealed.
            if (sourcePort < ProbePacket.FIRST_PORT || !mark.matches("[0-9a-f]{1,8}")) {
                throw new IOException("the request does not describe a probe packet");
            }
            InetAddress from = address(source, "source");
            InetAddress to = address(destination, "destination");
            if (from.getClass() != to.getClass()) {
                throw new IOException("the request mixes an IPv4 and an IPv6 address");
            }
            return new ProbePacket(from, to, protocol, sourcePort, port, Integer.parseUnsignedInt(mark, 16));
        }
    }

    static TraceRequest of(TraceContext context, ProbePacket probe, Duration timeout) {
        InetSocketAddress target = context.target().address();
        Optional<PathToPeer> path = context.agent().connection();
        Optional<Relay> relay = Streams.findLast(context.agent().relays().stream());
        Optional<MeshHop> onward = relay.flatMap(Relay::onward);
        return new TraceRequest(
                timeout.toMillis(),
                context.host().name(),
                new Probe(
                        probe.source().getHostAddress(),
                        target.getAddress().getHostAddress(),
                        probe.protocol(),
                        target.getPort(),
                        probe.sourcePort(),
                        Integer.toHexString(probe.mark())),
                path.flatMap(PathToPeer::own).map(InetAddress::getHostAddress),
                onward.map(MeshHop::encrypted).or(() -> path.map(PathToPeer::encrypted)),
                onward.map(MeshHop::overlay).or(() -> path.map(PathToPeer::overlay)),
                relay.map(Relay::name),
                relay.map(last -> onward.isPresent()),
                context.direct()
                        .leg()
                        .flatMap(leg -> context.host().link(leg.card()))
                        .map(link -> link.mac().toString()),
                context.policies().blockedThere(),
                context.destinationMac().map(MacAddress::toString));
    }

    /** The sender's last hop, by whose MAC address this node finds a guest. */
    Optional<TraceContext.Hop> hopTo(InetAddress destination) throws IOException {
        try {
            return destinationMac.map(mac ->
                    new TraceContext.Hop("", true, destination, Optional.of(MacAddress.parse(mac)), Optional.empty()));
        } catch (IllegalArgumentException e) {
            throw new IOException("the request has no valid address in the field destinationMac", e);
        }
    }

    InetAddress underlayAddress() throws IOException {
        return address(underlay.orElse(""), "underlay");
    }

    private static InetAddress address(String text, String field) throws IOException {
        if (InetAddresses.isInetAddress(text)) {
            return InetAddresses.forString(text);
        }
        throw new IOException("the request has no valid address in the field " + field);
    }
}
