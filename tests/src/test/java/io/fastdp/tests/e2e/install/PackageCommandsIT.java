package io.fastdp.tests.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.host.SystemdHost;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.shipped.BundleArchive;
import io.fastdp.tests.lab.shipped.CommandTour;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/**
 * Runs the commands of fastdp on a Debian host that has only systemd, the package and its dependencies.
 * {@code RealKubernetesCommandsIT} runs the three commands of the manifests.
 */
@AnyConfiguration
@Needs({Need.PACKAGE, Need.SYSTEMD_ROOT})
@Thorough
class PackageCommandsIT {
    private static final String PASSWORD = "wfvAwt7sjQm2xK4pLr9TbC6dHn3vZy8e";
    private static final String REMOVE_ALL_ELSE = """
            apt-mark auto $(apt-mark showmanual)
            apt-mark manual fastdp systemd-sysv
            apt-get -y -o APT::AutoRemove::RecommendsImportant=false -o APT::AutoRemove::SuggestsImportant=false autoremove
            """;

    @Test
    void everyCommandWorksWithOnlyTheDependencies() throws IOException {
        try (SystemdHost host = SystemdHost.create(1);
                SystemdHost other = SystemdHost.create(2);
                CommandTour tour = new CommandTour(line -> host.attempt("cd /root; OTHER=host2; " + line))) {
            install(host, other);
            install(other, host);
            host.await("fastdp status connections | grep 'established *encrypted *" + Environment.encryptedOverlay()
                    + "'");
            host.shell("ip netns add spare; ip netns add web; fastdp attach web; fastdp expose");
            other.shell("ip netns add db; fastdp attach 10.32.0.50/12 db; fastdp expose");

            tour.runCommon();
            tour.run("host");
            checkBundle(new BundleArchive(host.file("/root/own.tar.gz")), host);
            checkBundle(new BundleArchive(host.file("/root/other.tar.gz")), other);
            tour.run("host-service");

            tour.requireAllOfFastdpBut("kube-init", "kube-launch", "kube-remove");
        }
    }

    private static void install(SystemdHost host, SystemdHost peer) throws IOException {
        host.copy(DebianPackageIT.file(), "/root/fastdp.deb");
        host.shell("dpkg --install /root/fastdp.deb\n" + REMOVE_ALL_ELSE);
        assertThat(host.shell("for tool in docker iptables sysctl pkill; do command -v $tool || :; done"))
                .isEmpty();
        // Docker's bridge and rules end with the reboot.
        host.reboot();
        host.connect();
        host.shell("echo 1 >/proc/sys/net/ipv4/ip_forward; umask 077; echo " + PASSWORD + " >/root/password");
        assertThat(host.shell("/opt/fastdp/bootstrap-node --cni --password-file /root/password"
                        + " --flags '--multicast-snooping --no-dns=false --dns-listen-address=" + host.address()
                        + ":53' " + peer.address()))
                .contains("the agent runs");
    }

    private static void checkBundle(BundleArchive bundle, SystemdHost host) {
        // Such a host has neither network policies nor iptables.
        bundle.assertCompleteBut("agent/policies.txt", "kernel/iptables.txt", "kernel/ip6tables.txt");
        assertThat(bundle.part("service/unit.txt")).contains("ExecStart=/opt/fastdp/bin/fastdp launch");
        bundle.assertLacks(PASSWORD);
        bundle.assertLacksKeysOf(host.shell("ip xfrm state"));
    }
}
