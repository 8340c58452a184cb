package io.fastdp.tests.lab.guest;

import io.fastdp.tests.cni.Plugin;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/** A bridge to which a hypervisor connects a guest. */
public record Site(String namespace, String bridge) {
    private static final AtomicInteger PODS = new AtomicInteger();

    public static Site of(Node host) {
        return new Site(host.name(), "weave");
    }

    /** Does to a pod's {@code eth0} what KubeVirt's binding {@code bridge} does. */
    public static Site inLauncher(String pod) {
        Lab.ipIn(
                pod,
                "link set eth0 down",
                "address flush dev eth0",
                "link set eth0 name eth0-nic address 0a:00:00:00:00:%02x".formatted(PODS.incrementAndGet() % 256),
                "link add k6t up type bridge",
                "link set eth0-nic master k6t up",
                "link set eth0-nic type bridge_slave learning off");
        return new Site(pod, "k6t");
    }

    /** Calls the CNI plugin for an interface with a MAC address and without an IP address. */
    public static Plugin.Answer callWithMac(Path socket, String command, String pod, String mac) throws IOException {
        return new Plugin(
                        List.of(),
                        Map.of(
                                "CNI_COMMAND",
                                command,
                                "CNI_CONTAINERID",
                                pod,
                                "CNI_IFNAME",
                                "eth0",
                                "CNI_NETNS",
                                "/run/netns/" + pod,
                                "CNI_ARGS",
                                "MAC=" + mac))
                .ask(
                        socket,
                        "{'cniVersion':'1.0.0','name':'guests','type':'weave-net','hairpinMode':false,'ipam':{'type':'none'}}"
                                .replace('\'', '"'));
    }
}
