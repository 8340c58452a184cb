package io.fastdp.netlink.wireguard;

import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.generic.GenericMessage;
import io.fastdp.netlink.generic.GenericNetlink;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.LinkSpec;
import java.io.Closeable;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;

/**
 * Reads and configures WireGuard devices, like the program {@code wg}. Create the device with {@link
 * LinkSpec#wireGuard}, which also makes the kernel load the module. Thread-safe; every method blocks on the kernel.
 */
public final class WireGuardNetlink implements Closeable {
    private final GenericNetlink generic;

    private WireGuardNetlink(GenericNetlink generic) {
        this.generic = generic;
    }

    public static WireGuardNetlink open(NetlinkKernel kernel) throws NetlinkException {
        return new WireGuardNetlink(GenericNetlink.open(kernel));
    }

    public WireGuardDevice get(LinkIndex link) throws NetlinkException {
        String operation = "get WireGuard device " + link;
        List<GenericMessage> dump = generic.dump(operation, WireGuardCodec.get(link));
        return NetlinkCalls.decoding(operation, () -> WireGuardCodec.readDevice(dump));
    }

    /** Gives the device a new private key. The kernel derives the public one, which {@link #get} then returns. */
    public void generateKey(LinkIndex link, SecureRandom random) throws NetlinkException {
        byte[] key = new byte[WireGuardKey.BYTES];
        random.nextBytes(key);
        try {
            generic.request("set the key of WireGuard device " + link, WireGuardCodec.setPrivateKey(link, key));
        } finally {
            Arrays.fill(key, (byte) 0);
        }
    }

    /** A port that is in use causes EADDRINUSE, here or when the device is set up. */
    public void setPort(LinkIndex link, int port) throws NetlinkException {
        generic.request("set the port of WireGuard device " + link + " to " + port, WireGuardCodec.setPort(link, port));
    }

    /** Adds or changes a peer. Without an endpoint, it keeps the one that it has. A first keepalive starts a handshake. */
    public void put(LinkIndex link, WireGuardPeer peer) throws NetlinkException {
        generic.request("set WireGuard peer " + peer.key(), WireGuardCodec.put(link, peer));
    }

    /** Removes a peer with its sessions. It need not exist. */
    public void remove(LinkIndex link, WireGuardKey peer) throws NetlinkException {
        generic.request("remove WireGuard peer " + peer, WireGuardCodec.remove(link, peer));
    }

    @Override
    public void close() {
        generic.close();
    }
}
