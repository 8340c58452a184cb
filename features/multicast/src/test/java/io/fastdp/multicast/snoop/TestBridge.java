package io.fastdp.multicast.snoop;

import io.fastdp.controller.device.DeviceNames;
import io.fastdp.netlink.KernelAccess;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.Closeable;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.StandardProtocolFamily;
import java.nio.channels.DatagramChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** A node's bridge on the real kernel. It has no address, and IPv6 is off in its namespace. */
final class TestBridge implements Closeable {
    static final String NAME = "weave";

    final Host node;
    private final List<Closeable> resources = new ArrayList<>();
    private int hosts;

    TestBridge() throws IOException {
        KernelAccess.requireRoot();
        node = new Host(NAME, MacAddress.parse("02:00:00:00:00:00"));
        node.run("echo 1 > /proc/sys/net/ipv6/conf/default/disable_ipv6");
        create();
    }

    void create() throws IOException {
        node.run("ip link add weave address " + node.mac + " type bridge mcast_snooping 0; ip link set weave up");
    }

    /** A container with strict reverse path filtering and no default route. */
    Host container() throws IOException {
        return behind(DeviceNames.CONTAINER_PREFIX + hosts);
    }

    /** A container of another node. */
    Host remote() throws IOException {
        return behind(DeviceNames.ROUTER_PORT);
    }

    Host behind(String port) throws IOException {
        int number = ++hosts;
        Host host = new Host("eth0", MacAddress.of(0x020000000000L + number));
        node.run("ip link add " + port + " master weave up type veth peer name inner address " + host.mac);
        try (RouteNetlink route = RouteNetlink.open(node.namespace.kernel())) {
            route.links().move(route.links().get("inner").orElseThrow().index(), host.namespace, "eth0");
        }
        host.run("echo 1 > /proc/sys/net/ipv4/conf/all/rp_filter; echo 0 > /proc/sys/net/ipv6/conf/eth0/accept_dad;"
                + "echo 2000 > /proc/sys/net/ipv4/igmp_max_memberships;"
                + "ip address add 10.32.0." + number + "/24 dev eth0; ip link set eth0 up");
        node.run(
                "timeout 30 sh -c 'until bridge link show dev " + port + " | grep -q forwarding; do sleep 0.01; done'");
        return host;
    }

    @Override
    public void close() throws IOException {
        for (Closeable resource : resources) {
            resource.close();
        }
    }

    /** A network namespace with one interface on the bridge. */
    final class Host {
        final NetworkNamespace namespace = NetworkNamespace.create();
        final MacAddress mac;
        private final String device;

        private Host(String device, MacAddress mac) throws IOException {
            this.device = device;
            this.mac = mac;
            resources.add(namespace);
        }

        /** A version of 0 is the kernel's default, the newest. */
        Host forceVersions(int igmp, int mld) throws IOException {
            run("cd /proc/sys/net; echo " + igmp + " > ipv4/conf/eth0/force_igmp_version;" + "echo " + mld
                    + " > ipv6/conf/eth0/force_mld_version");
            return this;
        }

        /** Joins a group until the socket is closed. */
        DatagramChannel join(String group) throws IOException {
            DatagramChannel socket = socket(group);
            namespace.call(() -> socket.join(InetAddress.getByName(group), NetworkInterface.getByName(device)));
            return socket;
        }

        /** Joins a group for one source. */
        DatagramChannel join(String group, String source) throws IOException {
            DatagramChannel socket = socket(group);
            namespace.call(() -> socket.join(
                    InetAddress.getByName(group), NetworkInterface.getByName(device), InetAddress.getByName(source)));
            return socket;
        }

        private DatagramChannel socket(String group) throws IOException {
            boolean ipv4 = InetAddress.getByName(group) instanceof Inet4Address;
            DatagramChannel socket = namespace.call(
                    () -> DatagramChannel.open(ipv4 ? StandardProtocolFamily.INET : StandardProtocolFamily.INET6));
            resources.add(socket);
            return socket;
        }

        /** Runs a shell script, and returns its output. */
        String run(String script) throws IOException {
            Process process = namespace.call(() -> new ProcessBuilder("sh", "-ec", script)
                    .redirectErrorStream(true)
                    .start());
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.onExit().join().exitValue() != 0) {
                throw new IOException(script + ": " + output);
            }
            return output.strip();
        }
    }
}
