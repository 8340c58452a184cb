package io.fastdp.tests.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Releases;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.host.DockerNode;
import io.fastdp.tests.lab.host.SystemdHost;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.traffic.ContinuousPing;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * Upgrades two Docker hosts with a real systemd from the latest release by {@code apt install}, and rolls them back, during
 * a ping. They have no password, and only the second names the first.
 */
@AnyConfiguration(repeatedInMain = false)
@Thorough
@Needs({Need.SYSTEMD_ROOT, Need.LATEST_RELEASE, Need.LATEST_ARTIFACTS, Need.TRIAL_RELEASE})
class PackageUpgradeIT {
    @AutoClose
    private final Lab lab = Lab.open();

    @AutoClose
    private SystemdHost host1;

    @AutoClose
    private SystemdHost host2;

    @Test
    void theNewVersionRunsAndNoPingIsLost() {
        host1 = SystemdHost.create(1);
        host2 = SystemdHost.create(2);
        List.of(host1, host2).forEach(this::installLatestRelease);
        host1.await("fastdp status connections | grep 'established *fastdp'");
        for (SystemdHost host : List.of(host1, host2)) {
            host.shell("docker " + DockerNode.CREATE_NETWORK + "--subnet 10.32.0.0/12 lab");
        }
        TestPod left = container(host1, "left");
        TestPod right = container(host2, "right");
        left.awaitPing(right, this::logs);
        ContinuousPing ping = ContinuousPing.start(left, right);
        String version = Releases.trialVersion();

        upgrade(host1);
        assertThat(host1.attempt("fastdp doctor --timeout=2m").output())
                .contains("note: the nodes run different versions", version + ": this node")
                .contains(Releases.latestVersion() + ": host2");
        upgrade(host2);

        CommandResult doctor = host1.attempt("fastdp doctor --timeout=2m");
        assertThat(doctor.errors()).doesNotContain("host2");
        assertThat(doctor.output()).doesNotContain("versions");
        container(host2, "new").awaitPing(left, this::logs);

        List.of(host1, host2).forEach(PackageUpgradeIT::rollBack);

        container(host1, "last").awaitPing(right, this::logs);
        ping.awaitAnswers(20, this::logs);
        ping.endWithoutLoss(this::logs);
    }

    private void installLatestRelease(SystemdHost host) {
        host.connect();
        host.shell("rm -f /etc/apt/sources.list /etc/apt/sources.list.d/*; cd /tmp\n" + DockerNode.IMAGE);
        host.copy(Releases.latest("fastdp.deb").toString(), "/opt/earlier.deb");
        host.shell("apt install -y /opt/earlier.deb");
        host.shell("/opt/fastdp/bootstrap-node --docker " + (host.equals(host1) ? "" : host1.address()));
        assertThat(host.shell("fastdp version")).endsWith("agent  " + Releases.latestVersion());
    }

    /** With {@code -y}, apt refuses a package that sorts before the installed one. */
    private void upgrade(SystemdHost host) {
        String name = "fastdp_VERSION_" + Releases.architecture() + ".deb";
        host.copy(Releases.trial(name).toString(), "/opt/later.deb");

        assertThat(host.shell("apt install -y /opt/later.deb")).contains("Upgrading: 1");

        assertThat(host.shell("fastdp version").lines())
                .containsExactly("fastdp " + Releases.trialVersion(), "agent  " + Releases.trialVersion());
        host.await("fastdp status connections | grep 'established *fastdp'");
    }

    private static void rollBack(SystemdHost host) {
        host.shell("dpkg --install /opt/earlier.deb");

        assertThat(host.shell("fastdp version")).endsWith("agent  " + Releases.latestVersion());
        host.await("fastdp status connections | grep 'established *fastdp'");
    }

    /** Starts a container on the Docker network of fastdp, and gives the lab access to its network namespace. */
    private TestPod container(SystemdHost host, String name) {
        host.shell("docker run -d --stop-timeout 0 --network lab --name %1$s -e LAB_NAME=%1$s box sleep 3600"
                .formatted(name));
        String address = host.shell("docker inspect -f {{.NetworkSettings.Networks.lab.IPAddress}} " + name);
        String file = Lab.shell("grep -lzx LAB_NAME=%s /proc/[0-9]*/environ | head -n 1".formatted(name))
                .output();
        Lab.ip("netns attach %s %s", name, file.replaceAll("\\D", ""));
        lab.addNamespace(name);
        return TestPod.existing(lab, name, address + "/12");
    }

    private String logs() {
        String journal = "journalctl -n 60 -u fastdp";
        return host1.attempt(journal).output() + host2.attempt(journal).output();
    }
}
