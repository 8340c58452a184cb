package io.fastdp.tests.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.host.DockerNode;
import io.fastdp.tests.lab.host.SystemdHost;
import io.fastdp.tests.lab.manual.PromisedPath;
import io.fastdp.tests.lab.nat.Sites;
import io.fastdp.tests.lab.run.AgentCensus;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.run.RunsIn;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Pastes each named configuration on two hosts with the package, a real systemd and Docker. */
@RunsIn(Configuration.MAIN)
@Thorough
@Needs({Need.SYSTEMD_ROOT, Need.PACKAGE})
class HostConfigurationsIT {
    @AutoClose
    private final Lab lab = Lab.open();

    @AutoClose
    private final SystemdHost first = SystemdHost.create(1);

    @AutoClose
    private final SystemdHost second = SystemdHost.create(2);

    private final List<SystemdHost> both = List.of(first, second);

    @Test
    void eachConfigurationKeepsItsPromises() throws IOException {
        for (SystemdHost host : both) {
            host.connect();
            host.installPackage();
            host.shell("cd /tmp\n" + DockerNode.IMAGE);
        }
        Node stranger = plugIn(3);

        for (PromisedPath path : PromisedPath.values()) {
            if (path == PromisedPath.NAT) {
                moveSecondBehindNat(plugIn(4));
            }
            install(path);
            first.shell("docker run -d --name web --network demo --ip 10.32.1.9 box sleep 3600");
            path.assertKept(
                    lab,
                    first.uplink(),
                    command -> second.attempt("fastdp " + command).output(),
                    options -> second.shell("docker run --rm --network demo box ping " + options + " 10.32.1.9"));
            PromisedPath.assertShutOut(stranger, first.address());
            assertThat(first.shell("fastdp status")).contains("ESPOffload: on", "eBPF: on for 1 container");
            String log = first.shell("journalctl -u fastdp");
            assertThat(log).doesNotContain("cannot watch the containers' addresses");
            AgentCensus.count(log);
            first.shell("docker rm -f web");
            both.forEach(host -> host.shell("/opt/fastdp/bootstrap-node --uninstall"));
        }
    }

    private void install(PromisedPath path) throws IOException {
        first.shell(path.commands("bootstrap-node"));
        first.invite("", second);
        assertThat(second.shell("/opt/fastdp/bootstrap-node --docker --join - </root/invitation"))
                .endsWith("joined: traffic to host1 is "
                        + (path == PromisedPath.TRUSTED_LAN ? "not encrypted (trusted subnet)" : "encrypted")
                        + " and stays in the kernel");
        both.forEach(host -> host.shell("docker " + DockerNode.CREATE_NETWORK + "--subnet 10.32.1.0/24 demo"));
    }

    /** Connects a node of the lab to the hosts' LAN. */
    private Node plugIn(int number) {
        Node node = lab.node(number);
        Lab.ip("link set %s master systemd-hosts", node.underlayPort());
        Sites.run(node.name(), "ip address flush dev eth0; ip address add 192.0.2.1%d/24 dev eth0".formatted(number));
        return node;
    }

    /** Like many home routers, this one does not pass ESP. */
    private void moveSecondBehindNat(Node router) {
        Lab.ip("link set %s netns %s name lan", second.uplink(), router.name());
        router.enableForwarding();
        Sites.run(router.name(), """
                ip address add 192.168.7.1/24 dev lan; ip link set lan up
                nft 'table ip router { chain out { type nat hook postrouting priority 100; oifname eth0 masquerade; }; }'
                nft 'table ip router { chain through { type filter hook forward priority 0; ip protocol esp drop; }; }'
                """);
        second.shell(
                "ip address flush dev eth0; ip address add 192.168.7.2/24 dev eth0; ip route add default via 192.168.7.1");
    }
}
