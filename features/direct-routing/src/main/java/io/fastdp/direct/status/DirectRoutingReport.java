package io.fastdp.direct.status;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.fastdp.base.json.JsonCode;
import io.fastdp.base.json.JsonLenient;
import io.fastdp.base.json.JsonRecord.Capitalized;
import io.fastdp.diagnostics.report.Section;
import io.fastdp.direct.path.TunnelReason;
import java.util.List;
import java.util.Optional;

/**
 * The section of an agent's status report that describes direct routing, which sends the containers' packets to peers
 * on the same Ethernet segment without a tunnel. Only an agent with {@code --direct-routing} reports it. Immutable.
 *
 * @param unavailable why the node routes directly to no peer at all; empty also if this version does not know the code
 * @param error the kernel's error, if the reason is {@link TunnelReason#KERNEL_ERROR}
 * @param probeAddress the container address from which the node sends its probes
 * @param paths one path for each connected peer and IP version of the containers
 */
public record DirectRoutingReport(
        @JsonCode Optional<TunnelReason> unavailable,
        Optional<String> error,
        Optional<String> probeAddress,
        @JsonUnwrapped @JsonLenient Counts counts,
        @JsonProperty(required = true) List<Path> paths)
        implements Capitalized {
    public static final Section<DirectRoutingReport> SECTION =
            new Section<>("DirectRouting", DirectRoutingReport.class);

    /** The counts of {@link io.fastdp.direct.DirectRoutingStatus}. */
    public record Counts(
            int routes,
            long fallbacks,
            long refusedPackets,
            long sentPackets,
            long sentBytes,
            long receivedPackets,
            long receivedBytes)
            implements Capitalized {}

    /**
     * The path to one peer, for one IP version.
     *
     * @param peer the peer's name
     * @param direct whether packets are routed directly now
     * @param reason why they use the tunnel instead; empty also if this version does not know the code
     * @param link the name of the host's interface on the peer's segment, if there is one
     */
    public record Path(
            @JsonProperty("Name") String peer,
            @JsonProperty("IPVersion") int ipVersion,
            boolean direct,
            @JsonCode Optional<TunnelReason> reason,
            @JsonProperty("Interface") Optional<String> link,
            @JsonLenient long packets,
            @JsonLenient long bytes)
            implements Capitalized {

        public boolean ipv6() {
            return ipVersion == 6;
        }

        /** Paths of two reports are equal in this form if only their traffic differs. */
        public Path withoutTraffic() {
            return new Path(peer, ipVersion, direct, reason, link, 0, 0);
        }
    }

    /** The path to the peer with this name. */
    public Optional<Path> path(String peer, boolean ipv6) {
        return paths.stream()
                .filter(path -> path.ipv6() == ipv6 && path.peer().equals(peer))
                .findFirst();
    }
}
