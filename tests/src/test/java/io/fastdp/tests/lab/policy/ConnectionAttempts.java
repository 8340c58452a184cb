package io.fastdp.tests.lab.policy;

import io.fastdp.policy.model.AddressParser;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.kubernetes.SimulatedKubeProxy;
import io.fastdp.tests.lab.kubernetes.SimulatedKubeProxy.Service;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** A set of TCP and UDP connections between pods, each with its expected policy verdict. All are tried concurrently. */
public final class ConnectionAttempts {
    private final Lab lab;
    private final List<ConnectionProbe> probes = new ArrayList<>();

    public ConnectionAttempts(Lab lab) {
        this.lab = lab;
    }

    public ConnectionAttempts allowed(TestPod from, TestPod to, int port) {
        return add(from.toString(), from.address(), to, to.address(), port, port, true);
    }

    public ConnectionAttempts refused(TestPod from, TestPod to, int port) {
        return add(from.toString(), from.address(), to, to.address(), port, port, false);
    }

    public ConnectionAttempts allowed(TestPod from, Service service) {
        return add(from.toString(), from.address(), service, true);
    }

    /** To a Service that has this port instead of the usual one. */
    public ConnectionAttempts allowed(TestPod from, Service service, int port) {
        return add(
                from.toString(),
                from.address(),
                service.pod(),
                service.address(),
                port,
                SimulatedKubeProxy.TARGET,
                true);
    }

    /** Of a program of the node itself. */
    public ConnectionAttempts allowed(Node from, Service service) {
        return add(from.name(), from.address(), service, true);
    }

    public ConnectionAttempts refused(TestPod from, Service service) {
        return add(from.toString(), from.address(), service, false);
    }

    /** Datagrams from the address of another pod, which {@code from} must have been given. */
    public ConnectionAttempts refusedAs(TestPod owner, TestPod from, TestPod to, int port) {
        probes.add(new ConnectionProbe(
                from.toString(), to.toString(), address(owner.address()), address(to.address()), "UDP", port, false));
        return this;
    }

    private ConnectionAttempts add(String from, String own, Service service, boolean allowed) {
        return add(
                from,
                own,
                service.pod(),
                service.address(),
                SimulatedKubeProxy.PORT,
                SimulatedKubeProxy.TARGET,
                allowed);
    }

    private ConnectionAttempts add(
            String from, String own, TestPod to, String address, int port, int target, boolean allowed) {
        InetSocketAddress listener = new InetSocketAddress(address(to.address()), target);
        for (String protocol : List.of("TCP", "UDP")) {
            probes.add(new ConnectionProbe(
                    from, to.toString(), address(own), address(address), protocol, port, allowed, listener));
        }
        return this;
    }

    private static InetAddress address(String text) {
        return AddressParser.address(text).orElseThrow();
    }

    /** Tries all connections, and returns those whose verdict differs from the expected one. */
    public List<ConnectionProbe> mismatches() throws IOException {
        Set<ConnectionProbe> arrived = ProbeRunner.arrived(lab, probes);
        return probes.stream()
                .filter(probe -> arrived.contains(probe) != probe.allowed())
                .toList();
    }
}
