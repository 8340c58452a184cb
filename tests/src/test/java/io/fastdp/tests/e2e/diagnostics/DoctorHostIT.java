package io.fastdp.tests.e2e.diagnostics;

import io.fastdp.agent.teardown.NodeTeardown;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.faults.UnloadedKernelModule;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.run.OnKernel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * {@code fastdp doctor} diagnoses interference by real network daemons and faults in kernel-wide tables and modules,
 * and its advice fixes them. Takes a quarter of an hour.
 */
@Thorough
@Needs(Need.HOST_DAEMONS)
@OnKernel(LabKernel.FULL_GUEST)
class DoctorHostIT {
    /** Else VXLAN devices would forward, and a missing module be no fault. */
    private static final String NO_TUNNELS = "--expect-npc";

    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final String HEALTHY = "Nothing is wrong";
    private static final String ADVICE = "run as root: ";

    private Lab lab;
    private Node host;
    private Node other;

    /** Daemons look after the first network namespace only, and so it is the one of this node. */
    @BeforeEach
    void openLab() {
        Environment.requireOwnKernel();
        lab = Lab.open();
        Lab.ip("netns attach node01 1");
        host = lab.node(1);
        other = lab.node(2);
        host.run("sysctl", "-qw", "net.ipv4.ip_forward=1").orFail();
    }

    @AfterEach
    void closeLab() throws IOException {
        if (lab != null) {
            lab.close();
            NodeTeardown.removeNetwork(NetlinkKernel.host(), "weave", "datapath");
            Lab.shell("rm -rf /run/NetworkManager /run/systemd/netif");
        }
    }

    @Test
    void networkManagerThatSetsUpTheBridge() {
        startBus();
        launch("fastdp");
        lab.startOutside("manager", "NetworkManager", "--no-daemon");
        await("a bridge that others have set up", "nmcli device", "weave .*externally");
        expect(HEALTHY);

        shell("nmcli connection add type bridge con-name lan ifname weave bridge.stp no"
                + " ipv4.method manual ipv4.addresses 192.168.77.1/24 && nmcli connection up lan");

        expect("critical: NetworkManager manages weave");
        followAdvice();
        expect(HEALTHY);
    }

    @Test
    void networkdThatSetsUpAllDevices() throws IOException {
        startBus();
        launch("fastdp");
        Path networks = Files.createDirectories(Path.of("/etc/systemd/network"));
        shell("mkdir -p /run/systemd/netif && chown systemd-network /run/systemd/netif");
        Files.writeString(networks.resolve("10-lab.network"), "[Match]\nName=lo eth0 u*\n[Link]\nUnmanaged=yes\n");
        lab.startOutside("networkd", "/lib/systemd/systemd-networkd");
        await("networkd", "networkctl --no-pager", "weave .*unmanaged");
        expect(HEALTHY);

        Files.writeString(networks.resolve("90-all.network"), "[Match]\nName=*\n[Network]\nDHCP=yes\n");
        shell("networkctl reload");

        expect("critical: systemd-networkd manages weave and ");
        followAdvice();
        expect(HEALTHY);
    }

    @Test
    void fullNeighbourTable() {
        String limit = "net.ipv4.neigh.default.gc_thresh3";
        String usual = Lab.shell("sysctl -n " + limit).orFail().output().strip();
        launch("fastdp");
        expect(HEALTHY);
        try {
            shell("sysctl -qw " + limit + "=64");
            RunningCommand scan = host.start(
                    "scan", "bash", "-c", "while :; do for i in {1..250}; do echo >/dev/udp/172.17.9.$i/9; done; done");

            expect("critical: the neighbour table is full");
            scan.close();
        } finally {
            shell("sysctl -qw " + limit + "=" + usual);
        }
        expect(HEALTHY);
    }

    @Test
    void kernelWithoutOpenvswitchUntilItAppears() {
        UnloadedKernelModule hidden = UnloadedKernelModule.hide(lab.directory("empty"));
        try {
            launch("sleeve", NO_TUNNELS);
            expect("warning: the kernel module openvswitch is missing");
        } finally {
            hidden.close();
        }
        expect(HEALTHY);
    }

    @Test
    void kernelThatMayNotLoadVxlan() {
        UnloadedKernelModule blocked = UnloadedKernelModule.block("vport_vxlan", "vxlan");
        try {
            launch("sleeve", NO_TUNNELS);
            expect("warning: the kernel module vxlan is missing");
        } finally {
            blocked.close();
        }
    }

    private void launch(String overlay, String... flags) {
        Agent agent = host.launch(List.of(other), flags);
        Agent neighbour = other.launch(List.of(host), flags);
        agent.awaitEstablished(overlay, 1);
        neighbour.awaitEstablished(overlay, 1);
        host.fastdp("expose").orFail();
        host.pod("one");
    }

    /** What both daemons talk to. */
    private void startBus() {
        shell("mkdir -p /run/dbus");
        lab.startOutside("bus", "dbus-daemon", "--system", "--nofork", "--nopidfile");
        lab.startOutside("udev", "/lib/systemd/systemd-udevd");
        await("the bus", "ls /run/dbus/system_bus_socket /run/udev/control && echo both", "both");
        shell("udevadm trigger --subsystem-match=net && udevadm settle");
    }

    private static void shell(String line) {
        Lab.shell(line).orFail();
    }

    private static void await(String what, String command, String pattern) {
        Await.until(
                what,
                LIMIT,
                () -> Lab.shell(command).toString(),
                () -> Lab.shell(command).output().lines().anyMatch(line -> line.matches(".*" + pattern + ".*")));
    }

    private void expect(String first) {
        Await.until(first, LIMIT, this::doctor, () -> doctor().startsWith(first));
    }

    private void followAdvice() {
        String first = doctor().lines().findFirst().orElseThrow();
        shell(first.substring(first.indexOf(ADVICE) + ADVICE.length()));
    }

    private String doctor() {
        return host.fastdp(
                        "doctor",
                        "--local",
                        "--db-prefix=" + lab.directory(host.name()).resolve("weave"))
                .output();
    }
}
