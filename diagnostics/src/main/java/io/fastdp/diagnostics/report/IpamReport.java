package io.fastdp.diagnostics.report;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.ALWAYS;
import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.google.common.net.InetAddresses;
import io.fastdp.base.json.JsonLenient;
import io.fastdp.base.json.JsonRecord.Capitalized;
import io.fastdp.base.json.JsonWriter.NullIfEmpty;
import io.fastdp.controller.config.IsolatedSubnets;
import io.fastdp.ipam.AllocatorStatus;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Ipv4;
import io.fastdp.mesh.peer.PeerName;
import java.net.Inet4Address;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.annotation.JsonSerialize;

/**
 * The state of an agent's IP address allocator (IPAM), as its status report gives it. Immutable.
 *
 * @param entries the entries of the ring, the shared table that divides the allocation range among the nodes
 * @param pendingAllocates the requests that wait for an address
 * @param faults human-readable reasons why the allocator has stopped
 * @param clashes addresses in use on this node that another node also uses
 * @param strays addresses in use on this node that lie in a range that another node owns
 * @param losingRanges the ranges that this node gave up when two cluster partitions, which had allocated independently,
 *     merged their rings
 * @see AllocatorStatus
 */
public record IpamReport(
        @JsonInclude(ALWAYS) @JsonLenient Optional<Paxos> paxos,
        Cidr range,
        @JsonLenient long rangeNumIPs,
        @JsonLenient long activeIPs,
        @JsonLenient String defaultSubnet,

        @JsonProperty(required = true) @JsonSerialize(using = NullIfEmpty.class)
        List<Entry> entries,

        @JsonSerialize(using = NullIfEmpty.class) @JsonLenient
        List<Claim> pendingClaims,

        @JsonProperty(required = true) @JsonSerialize(using = NullIfEmpty.class)
        List<String> pendingAllocates,

        @JsonInclude(NON_EMPTY) List<String> faults,
        @JsonInclude(NON_EMPTY) List<Clash> clashes,
        @JsonInclude(NON_EMPTY) List<Clash> strays,
        @JsonInclude(NON_EMPTY) List<String> losingRanges,
        @JsonInclude(NON_EMPTY) List<PeerName> declaredGone)
        implements Capitalized {

    /** The pending election of the first range owners. */
    public record Paxos(boolean elector, int knownNodes, int quorum) implements Capitalized {}

    /**
     * A range of the ring.
     *
     * @param reachable whether its owner is in the mesh
     */
    public record Entry(
            @JsonLenient String token,
            long size,
            String peer,
            @JsonProperty("Nickname") String nickName,
            @JsonProperty("IsKnownPeer") boolean reachable,
            @JsonLenient long version)
            implements Capitalized {}

    /** A waiting request for a specific address. */
    public record Claim(String ident, @JsonProperty("CIDR") ClaimedAddress address) implements Capitalized {}

    /** Weave Net writes this address, unlike the others, as an object. */
    public record ClaimedAddress(String addr, int prefixLen) implements Capitalized {}

    /**
     * A disputed address.
     *
     * @param identifier its holder on this node
     * @param other the other peer
     */
    public record Clash(
            @JsonProperty("Ident") String identifier,
            @JsonProperty("CIDR") Cidr address,
            @JsonLenient String owner,
            String other)
            implements Capitalized {}

    /**
     * The allocator's summary.
     *
     * @param ready whether it can answer a request without waiting
     * @param text for people
     * @param waitingFor what the latest pending request waits for, for people
     */
    public record Status(boolean ready, String text, Optional<String> waitingFor) implements Capitalized {}

    /** The peer whose part of the ring has an address. */
    public Optional<String> ownerOf(Inet4Address address) {
        return entries.stream()
                .filter(each -> InetAddresses.isInetAddress(each.token()))
                .filter(each -> {
                    long offset = Ipv4.toLong(address) - Ipv4.toLong(Cidr.parseAddress(each.token()));
                    return offset >= 0 && offset < each.size();
                })
                .map(Entry::peer)
                .findFirst();
    }

    public IsolatedSubnets subnetsIfIsolated() {
        return new IsolatedSubnets(
                Optional.of(range),
                Optional.of(defaultSubnet).filter(text -> !text.isEmpty()).map(Cidr::parse));
    }
}
