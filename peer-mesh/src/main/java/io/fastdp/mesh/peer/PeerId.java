package io.fastdp.mesh.peer;

/**
 * Name and nickname of a peer, for logs and status. Immutable.
 *
 * @param name identity
 * @param nickName informational, may be empty
 */
public record PeerId(PeerName name, String nickName) {
    /** The name by which people know the peer: its nickname, or its peer name if it has none. */
    public String displayName() {
        return displayName(name.toString(), nickName);
    }

    /** The same for a peer name that is already text. */
    public static String displayName(String name, String nickName) {
        return nickName.isEmpty() ? name : nickName;
    }

    /** {@code name(nickname)}, as in Weave Net's logs and status pages, which scripts read. */
    @Override
    public String toString() {
        return name + "(" + nickName + ")";
    }
}
