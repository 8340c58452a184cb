package io.fastdp.diagnostics.report;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import com.google.common.primitives.UnsignedLong;
import io.fastdp.base.json.JsonLenient;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.json.JsonRecord.Capitalized;
import io.fastdp.base.json.JsonWriter.NullIfEmpty;
import java.math.BigInteger;
import java.util.List;
import tools.jackson.databind.annotation.JsonSerialize;

/**
 * One peer of the mesh and its connections, as shown by {@code status peers} and the report. Immutable.
 *
 * @param name peer name
 * @param nickName display name
 * @param uid identifies the peer's current process; an unsigned 64-bit number
 * @param shortId the peer's 12-bit id, 0 to 4095
 * @param version the version of the topology information about this peer, an unsigned number that grows with each
 *     change
 * @param links its connections; not copied, since the list may be lazy
 * @param established how many of them are established, known only inside the agent; the readiness probe must not walk
 *     the lists of all peers
 */
public record PeerReport(
        String name,
        String nickName,
        @JsonProperty("UID") Unsigned uid,
        @JsonProperty("ShortID") int shortId,
        Unsigned version,

        @JsonProperty("Connections") @JsonSerialize(using = NullIfEmpty.class)
        List<Link> links,

        @JsonIgnore @JsonLenient int established)
        implements Capitalized {

    /** An unsigned 64-bit number. */
    public record Unsigned(long bits) implements JsonRecord {
        @JsonValue
        BigInteger value() {
            return UnsignedLong.fromLongBits(bits).bigIntegerValue();
        }

        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        static Unsigned of(BigInteger value) {
            return new Unsigned(UnsignedLong.valueOf(value).longValue());
        }
    }

    /**
     * One connection of a peer.
     *
     * @param name name of the peer at the other end
     * @param nickName its display name
     * @param address {@code host:port} of the other end
     * @param outbound whether the described peer opened it
     * @param established whether its data path works
     */
    public record Link(String name, String nickName, String address, boolean outbound, boolean established)
            implements Capitalized {}
}
