package io.fastdp.mesh.peer;

/**
 * A code for why a connection to a peer could not be opened, or why it ended. Programs should branch on this code; the
 * error text that comes with it is only for people. Later versions may add constants.
 */
public enum ConnectionFailure {
    /** The target's host name has no address. */
    NAME_UNRESOLVED,
    /** The TCP connect timed out, or the host is unreachable. */
    DIAL_TIMEOUT,
    /** The TCP connect was refused. */
    DIAL_REFUSED,
    /** The TCP connect failed for another reason, such as a missing route. */
    DIAL_ERROR,
    /** An open connection timed out. */
    TIMEOUT,
    /** The address belongs to this peer. */
    SELF,
    /** Another connection to the same peer was kept. */
    DUPLICATE,
    /** The passwords differ, or only one end has a password. */
    PASSWORD,
    /** Two machines have the same peer name. */
    NAME_COLLISION,
    /** This peer has reached its connection limit. */
    CONNECTION_LIMIT,
    /** The remote's IPAM ring was seeded by other peers. */
    IPAM_SEEDS,
    /** The remote allocates addresses from another range. */
    IPAM_RANGE,
    /** Any other reason. */
    OTHER,
    /** The remote reset the connection before its first byte, as it does if it does not admit this host's address. */
    NOT_ADMITTED;

    /** Whether the attempt failed before TCP was connected. */
    public boolean isDialFailure() {
        return this == DIAL_TIMEOUT || this == DIAL_REFUSED || this == DIAL_ERROR;
    }
}
