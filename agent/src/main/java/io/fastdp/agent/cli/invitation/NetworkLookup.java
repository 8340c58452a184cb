package io.fastdp.agent.cli.invitation;

import com.google.common.base.Splitter;
import com.google.common.net.HostAndPort;
import io.fastdp.agent.feature.NetworkFlags;
import io.fastdp.controller.config.Secret;
import io.fastdp.controller.overlay.MeshConfigFactory;
import io.fastdp.feature.flag.LaunchFlag;
import io.fastdp.mesh.wire.Features;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What the peers of a host without an invitation say about their network. Each list has the order of the peers. Immutable.
 *
 * @param failures each peer at which no agent answers, with the reason
 */
public record NetworkLookup(List<Member> members, List<Refusal> refusals, List<String> failures) {
    sealed interface Reply {}

    /** A peer that has completed the handshake. */
    public record Member(String address, Features features) implements Reply {
        /** Weave Net announces no flags, and 0.7.0 announces only its range. */
        public boolean announcesAllFlags() {
            return features.entries().containsKey(MeshConfigFactory.FLAGS_FEATURE);
        }

        /**
         * Returns the flags that the member announces.
         *
         * @throws IOException if this release does not know one of them, or could not store its value
         */
        public NetworkFlags flags() throws IOException {
            Map<String, String> entries = features.entries();
            try {
                return NetworkFlags.named(
                        announcesAllFlags()
                                ? Splitter.on(' ')
                                        .omitEmptyStrings()
                                        .withKeyValueSeparator('=')
                                        .split(entries.getOrDefault(MeshConfigFactory.FLAGS_FEATURE, ""))
                                : Optional.ofNullable(entries.get(MeshConfigFactory.RANGE_FEATURE))
                                        .map(range -> Map.of(LaunchFlag.IPALLOC_RANGE.flagName(), range))
                                        .orElse(Map.of()));
            } catch (IOException | IllegalArgumentException e) {
                throw new IOException(
                        "the node at " + address + " has settings that this release cannot read: upgrade fastdp on"
                                + " this host",
                        e);
            }
        }
    }

    /**
     * A peer that has closed the connection, because it has another password or does not admit this host.
     *
     * @param source the address from which this host has connected
     */
    public record Refusal(String address, InetAddress source) implements Reply {}

    /**
     * Probes all peers at once, except this host's own addresses.
     *
     * @param peers each as {@code host} or {@code host:port}
     * @param port the port of a peer that names none
     */
    public static NetworkLookup run(List<String> peers, int port, Optional<Secret> password, List<InetAddress> own) {
        List<Member> members = new ArrayList<>();
        List<Refusal> refusals = new ArrayList<>();
        List<String> failures = new ArrayList<>();
        for (Reply reply : MemberProbe.runAll(peers, peer -> probe(peer, port, password, own), failures)) {
            switch (reply) {
                case Member member -> members.add(member);
                case Refusal refusal -> refusals.add(refusal);
            }
        }
        return new NetworkLookup(List.copyOf(members), List.copyOf(refusals), List.copyOf(failures));
    }

    /** Prefers a member that announces all flags. */
    public Optional<Member> bestInformed() {
        return members.stream().max(Comparator.comparing(Member::announcesAllFlags));
    }

    private static Reply probe(String peer, int port, Optional<Secret> password, List<InetAddress> own)
            throws IOException {
        InetSocketAddress address =
                MemberProbe.resolve(HostAndPort.fromString(peer).withDefaultPort(port), own);
        Optional<Features> member = MemberProbe.run(address, password).member();
        if (member.isPresent()) {
            return new Member(peer, member.get());
        }
        // Connecting a UDP socket selects the source address, and sends nothing.
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(address);
            return new Refusal(peer, socket.getLocalAddress());
        }
    }
}
