package io.fastdp.tests.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.host.DockerNode;
import io.fastdp.tests.lab.host.SystemdHost;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Installs, upgrades and purges the Debian package on a host with a real systemd and Docker 26. */
@AnyConfiguration(repeatedInMain = false)
@Thorough
@Needs({Need.SYSTEMD_ROOT, Need.PACKAGE})
class SystemdHostIT {
    private static final String BOOTSTRAP = "/opt/fastdp/bootstrap-node";
    private static final String PLUGIN = "/opt/fastdp/bin/fastdp-docker";
    private static final String NAME_SERVER = "172.17.0.1";
    private static final String RUN = "docker run -d --stop-timeout 0 --restart always ";
    private static final String SERVE = " box httpd -f -h /www";

    /** The host's name server, which knows one name and denies the domain "missing". */
    private static final String UPSTREAM = """
            printf '%s\\n' no-resolv bind-interfaces listen-address=127.0.0.54 address=/outside.example/192.0.2.80 >/etc/dnsmasq.conf
            echo address=/missing/ >>/etc/dnsmasq.conf
            echo 'nameserver 127.0.0.54' >/etc/resolv.conf
            printf '[Service]\\nExecStart=dnsmasq --keep-in-foreground\\n[Install]\\nWantedBy=multi-user.target\\n' \
                >/etc/systemd/system/upstream.service
            systemctl enable --now upstream
            """;

    private static final String OUTSIDE = "docker exec plain nslookup -type=a outside.example | grep 192.0.2.80";

    @Test
    void aHostIsInstalledRebootedUpgradedAndPurged() throws IOException {
        try (SystemdHost host = SystemdHost.create()) {
            assertThat(Integer.parseInt(host.shell("docker version -f {{.Server.Version}} | cut -d . -f 1")))
                    .isGreaterThanOrEqualTo(26);
            host.shell(UPSTREAM + "cd /root\n" + DockerNode.IMAGE);
            host.copy(DebianPackageIT.file(), "/root/fastdp.deb");

            install(host);
            restart(host);
            reboot(host);
            bootWithoutAnAgent(host);
            rollBack(host);
            upgrade(host);
            removeAndInstallAgain(host);
            host.shell("cp -a /opt/fastdp /root/archive");
            purge(host);
            upgradeWithoutThePackage(host);
        }
    }

    /** The only peer never answers, so the agent is ready without any. */
    private static void install(SystemdHost host) {
        host.shell("dpkg --install /root/fastdp.deb");
        host.shell("echo '{\"labels\": [\"kept=yes\"]}' >/etc/docker/daemon.json");

        assertThat(host.shell(BOOTSTRAP + " --docker --no-password --flags --ipalloc-init=consensus=1 192.0.2.12"))
                .contains("the agent runs", "restarted Docker, which ran no container");

        host.shell("docker " + DockerNode.CREATE_NETWORK + "--subnet 10.32.0.0/12 lab");
        host.shell("docker network create -d weavemesh --ipam-driver weavemesh --subnet 10.32.0.0/12 weave");
        host.shell(RUN + "--name web --network lab" + SERVE);
        host.shell(RUN + "--name side --network container:web box sleep 3600");
        host.shell(RUN + "--name plain box sleep 3600");
        awaitContainers(host);
        assertThat(host.shell("journalctl -u fastdp -p warning -o cat"))
                .contains("WARN: Docker does not answer")
                .doesNotContain("INFO");
    }

    private static void restart(SystemdHost host) {
        host.shell("systemctl stop fastdp");
        host.await(OUTSIDE);
        host.await("docker exec plain nslookup -type=a a.missing. | grep NXDOMAIN");
        assertThat(host.attempt("docker exec plain nslookup -type=a missing.").output())
                .as("what may be a new container's name")
                .contains("SERVFAIL");

        host.shell("systemctl start fastdp; test -S /run/fastdp/docker.sock; test -S /run/fastdp/cni.sock");
        host.shell("docker run --rm --network lab box sleep 0");
        awaitContainers(host);
    }

    /** Whether the agent is in time for Docker's first start depends on the machine's speed; either way all containers come back. */
    private static void reboot(SystemdHost host) {
        host.reboot();

        awaitContainers(host);
    }

    /** Docker starts in spite of it, and the agent that comes later starts what Docker gave up on. */
    private static void bootWithoutAnAgent(SystemdHost host) {
        host.shell("systemctl disable fastdp");
        host.reboot();

        assertThat(host.shell("docker ps --format {{.Names}}")).isEqualTo("plain");
        host.await(OUTSIDE);

        host.shell("systemctl enable --now fastdp");
        awaitContainers(host);
    }

    /** The address passes the check of the flags, and only the start shows that this host does not have it. */
    private static void rollBack(SystemdHost host) {
        CommandResult changed = host.attempt(BOOTSTRAP + " --flags --host=192.0.2.99");

        assertThat(changed.errors()).contains("was restored and is running: cannot listen on TCP 192.0.2.99:6783");
        assertThat(host.shell("systemctl is-active fastdp")).isEqualTo("active");
        awaitContainers(host);
    }

    private static void upgrade(SystemdHost host) {
        String agent = host.shell("systemctl show -P MainPID fastdp");
        String started = host.shell("docker inspect -f {{.State.StartedAt}} web");

        host.shell("dpkg --install /root/fastdp.deb");

        assertThat(host.shell("systemctl show -P MainPID fastdp")).isNotIn(agent, "0");
        assertThat(runningPlugin(host)).isEqualTo(PLUGIN);
        host.shell("docker run --rm --network lab box sleep 0");
        awaitContainers(host);
        assertThat(host.shell("docker inspect -f {{.State.StartedAt}} web")).isEqualTo(started);
    }

    private static void removeAndInstallAgain(SystemdHost host) {
        host.shell("dpkg --remove fastdp");
        host.reboot();

        assertThat(host.shell("docker inspect -f {{.State.Error}} web")).contains("fastdp is not ready");
        host.await(OUTSIDE);

        host.shell("dpkg --install /root/fastdp.deb");
        awaitContainers(host);
    }

    private static void purge(SystemdHost host) {
        String started = host.shell("docker inspect -f {{.State.StartedAt}} plain");

        assertThat(host.shell("dpkg --purge fastdp"))
                .contains("disconnected the container web", "removed Docker's network lab")
                .contains("Docker uses " + NAME_SERVER + " for DNS until it restarts");

        assertThat(host.shell("cat /etc/docker/daemon.json"))
                .contains("kept=yes")
                .doesNotContain("dns");
        assertThat(host.shell("docker inspect -f {{.State.StartedAt}} plain")).isEqualTo(started);
        host.await(OUTSIDE);
        host.shell("systemctl restart docker && systemctl stop fastdp-dns-forwarder");
        assertThat(host.shell("docker network ls --format {{.Name}}").lines()).doesNotContain("lab", "weave");
        assertThat(host.shell("find /etc /opt /usr /var/lib /run/docker /run/fastdp* -name 'fastdp*' 2>/dev/null || :"))
                .isEmpty();
        assertThat(host.shell("ps -eo args; ip link")).doesNotContain("fastdp", "weave");
    }

    private static void upgradeWithoutThePackage(SystemdHost host) {
        host.shell("echo '{\"dns\": [\"" + NAME_SERVER + "\", \"192.0.2.1\"]}' >/etc/docker/daemon.json");
        assertThat(host.shell("/root/archive/bootstrap-node --docker")).contains("name servers besides the agent");

        host.shell("touch /root/archive/lib/new; /root/archive/bootstrap-node");

        assertThat(runningPlugin(host)).isEqualTo(PLUGIN);
    }

    /** The kernel marks a file that has been replaced. */
    private static String runningPlugin(SystemdHost host) {
        return host.shell("readlink /proc/$(systemctl show -P MainPID fastdp-docker)/exe");
    }

    /** The sidecar reaches its owner by the name that only the agent knows. */
    private static void awaitContainers(SystemdHost host) {
        host.await("timeout 5 docker exec side wget -qO- http://web.weave.local | grep hello");
        host.await(OUTSIDE);
    }
}
