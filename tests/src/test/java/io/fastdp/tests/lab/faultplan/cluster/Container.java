package io.fastdp.tests.lab.faultplan.cluster;

import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.TestPod;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.StandardProtocolFamily;
import java.nio.channels.DatagramChannel;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** A container of a plan. Once it is attached, it has a DNS name and a multicast group of each IP version. */
public final class Container {
    private final String slot;
    private final String name;
    private final Host host;
    private final Attachment attachment;
    private final Map<Family, DatagramChannel> memberships = new HashMap<>();
    private TestPod pod;
    private boolean named;

    Container(String slot, String name, Host host, Attachment attachment) {
        this.slot = slot;
        this.name = name;
        this.host = host;
        // CNI gives each container a gateway, which an isolated network cannot have.
        this.attachment = isIsolated() ? Attachment.CLI : attachment;
        this.pod = TestPod.create(host.node().lab(), name, "0.0.0.0/0");
        // TCP must outlast every outage. On kernels that know the second setting, it also resumes promptly.
        pod.run("sysctl", "-qew", "net.ipv4.tcp_retries2=255", "net.ipv4.tcp_rto_max_ms=3000")
                .orFail();
    }

    public CommandResult attach(Optional<String> address) {
        return attachment.attach(this, address);
    }

    /** Frees the address, and returns false if that must be tried again. */
    public boolean release() {
        return attachment.release(this);
    }

    void onAttached() {
        String cidr = pod.addresses().stream()
                .filter(each -> !each.contains(":"))
                .findFirst()
                .orElseThrow();
        pod = TestPod.existing(lab(), name, cidr);
        String device = pod.device();
        memberships.putAll(lab().inside(name, () -> joinGroups(device)));
        registerName();
    }

    /** Unlike the other multicast fixtures, this looks the interface up only once, which is slow in user-mode Linux. */
    private Map<Family, DatagramChannel> joinGroups(String device) throws IOException {
        NetworkInterface link = NetworkInterface.getByName(device);
        Map<Family, DatagramChannel> joined = new HashMap<>();
        for (Family family : Family.values()) {
            InetAddress group = family.group(slot);
            DatagramChannel channel = DatagramChannel.open(
                    family == Family.IPV4 ? StandardProtocolFamily.INET : StandardProtocolFamily.INET6);
            channel.bind(new InetSocketAddress(group, 0)).join(group, link);
            joined.put(family, channel);
        }
        return joined;
    }

    void registerName() {
        String path = "/name/%s/%s?fqdn=%s.weave.local".formatted(identifier(), address(), slot);
        named = named || host.agent().api().request("PUT", path).succeeded();
    }

    /** Notes that the name was lost with the host's disk, so that it must be registered again. */
    void forgetName() {
        named = false;
    }

    /** Removes the DNS name, and returns false if that must be tried again. */
    boolean unregisterName() {
        return host.agent().answers()
                && host.agent().api().request("DELETE", "/name/" + identifier()).succeeded();
    }

    void destroy() {
        host.cluster().probes().stop(this);
        try {
            for (DatagramChannel channel : memberships.values()) {
                channel.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        lab().removeNamespace(name);
    }

    /** Opens a blocking UDP socket on a free port of the container's address. */
    public DatagramChannel openUdp(Family family) throws IOException {
        DatagramChannel channel = lab().inside(name, DatagramChannel::open);
        try {
            return channel.bind(new InetSocketAddress(family.address(address()), 0));
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    /** Returns a blocking socket that is bound to the container's group. */
    public DatagramChannel membership(Family family) {
        return memberships.get(family);
    }

    public boolean isIsolated() {
        return host.isolates(slot);
    }

    public String slot() {
        return slot;
    }

    /** Returns the name of the network namespace, which no other container of the run has. */
    public String name() {
        return name;
    }

    Path namespace() {
        return pod.namespace();
    }

    public String identifier() {
        return attachment.identifier(name);
    }

    public String address() {
        return pod.address();
    }

    public Host host() {
        return host;
    }

    public Attachment attachment() {
        return attachment;
    }

    public TestPod pod() {
        return pod;
    }

    public Lab lab() {
        return host.node().lab();
    }

    @Override
    public String toString() {
        return name + " (" + address() + " on " + host + ")";
    }
}
