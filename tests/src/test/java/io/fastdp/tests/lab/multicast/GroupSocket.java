package io.fastdp.tests.lab.multicast;

import com.google.common.net.InetAddresses;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.tests.lab.TestPod;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;

/** A UDP socket in a pod's network namespace, for one IPv4 or IPv6 group on one interface. */
record GroupSocket(DatagramChannel channel, InetSocketAddress group) {
    private static final int PORT = 5007;
    private static final int RECEIVE_BUFFER = 4 << 20;

    static GroupSocket open(TestPod pod, String device, String group, boolean joins) {
        InetAddress address = InetAddresses.forString(group);
        try (NetworkNamespace namespace = NetworkNamespace.ofPath(pod.namespace())) {
            return namespace.call(() -> {
                DatagramChannel channel = DatagramChannel.open(
                        address instanceof Inet4Address ? StandardProtocolFamily.INET : StandardProtocolFamily.INET6);
                NetworkInterface link = NetworkInterface.getByName(device);
                channel.setOption(StandardSocketOptions.IP_MULTICAST_IF, link);
                if (joins) {
                    channel.setOption(StandardSocketOptions.SO_REUSEADDR, true);
                    channel.setOption(StandardSocketOptions.SO_RCVBUF, RECEIVE_BUFFER);
                    channel.bind(new InetSocketAddress(PORT)).join(address, link);
                }
                return new GroupSocket(channel, new InetSocketAddress(address, PORT));
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void close() {
        try {
            channel.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
