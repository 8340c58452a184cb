package io.fastdp.dns;

import io.fastdp.mesh.peer.PeerName;
import java.net.Inet4Address;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.regex.Pattern;

/**
 * One DNS registration, as gossiped between peers: a container's hostname and one of its IPv4 addresses. Immutable.
 *
 * @param hostname in its original case, with a trailing dot
 * @param origin the peer that registered the entry; only that peer changes it
 * @param container the id of the container that has the name
 * @param version incremented on each change
 * @param tombstone Unix time of the removal; 0 while the entry is live
 */
public record NameEntry(
        String hostname, PeerName origin, String container, Inet4Address address, long version, long tombstone) {
    /** The order of entries in a gossip message. Weave Net's router exits if it receives them in any other order. */
    static final Comparator<NameEntry> ORDER = Comparator.comparing(
                    (NameEntry each) -> octets(each.hostname), Arrays::compareUnsigned)
            .thenComparingLong(each -> each.origin.value())
            .thenComparing(each -> octets(each.container), Arrays::compareUnsigned)
            .thenComparing(each -> each.address.getAddress(), Arrays::compareUnsigned);

    private static final Pattern DOCKER_ID = Pattern.compile("[0-9a-f]{64}");

    private static byte[] octets(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Whether the entry has not been removed. */
    public boolean isLive() {
        return tombstone == 0;
    }

    /** Whether the entry belongs to a Docker container, judging by the id. */
    public boolean isOfDocker() {
        return isDockerId(container);
    }

    /** Whether the text has the form of a Docker container's full id. */
    public static boolean isDockerId(String text) {
        return DOCKER_ID.matcher(text).matches();
    }

    /** The entry's identity, which is equal for all its versions. */
    NameEntry key() {
        return with(0, 0);
    }

    NameEntry with(long otherVersion, long otherTombstone) {
        return new NameEntry(hostname, origin, container, address, otherVersion, otherTombstone);
    }

    boolean supersedes(NameEntry other) {
        return version > other.version || (version == other.version && tombstone > other.tombstone);
    }
}
