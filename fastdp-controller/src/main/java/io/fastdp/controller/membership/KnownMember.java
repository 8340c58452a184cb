package io.fastdp.controller.membership;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.mesh.peer.PeerId;
import io.fastdp.mesh.peer.PeerName;
import java.net.InetAddress;
import java.util.List;

/**
 * What the members tell each other about one of them. Immutable.
 *
 * @param nickName blank if it is unknown
 * @param addresses those at which other members have been connected to it, the oldest first
 * @param lastSeen when it was last in the mesh, in seconds since 1970; 0 if that is unknown
 * @param epoch grows by one when the member is removed, and again when it returns. So it is odd while the member is
 *     removed, and the higher number is the later news, whatever the clocks say
 */
public record KnownMember(
        PeerName name,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) String nickName,
        List<InetAddress> addresses,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) long lastSeen,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) int epoch)
        implements JsonRecord {

    public boolean hasLeft() {
        return epoch % 2 != 0;
    }

    /** The nickname, or else the peer name. */
    public String label() {
        return PeerId.displayName(name.toString(), nickName);
    }
}
