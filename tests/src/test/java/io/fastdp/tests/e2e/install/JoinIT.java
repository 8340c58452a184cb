package io.fastdp.tests.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.host.SystemdHost;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Invites and joins hosts with a real systemd, also by mistake, during a change of the password, and across releases. */
@AnyConfiguration(repeatedInMain = false)
@Thorough
@Needs({Need.SYSTEMD_ROOT, Need.PACKAGE, Need.LATEST_RELEASE})
class JoinIT {
    private static final String BOOTSTRAP = "/opt/fastdp/bootstrap-node ";
    private static final String JOIN = BOOTSTRAP + "--join /root/invitation";
    private static final String JOINED = "joined: traffic to .* is encrypted";
    private static final String STATE =
            "tail -v /etc/fastdp/* 2>&1 || :; ls /tmp | grep '^tmp' || :; systemctl show -p MainPID fastdp";

    @AutoClose
    private final SystemdHost first = SystemdHost.create(1);

    @AutoClose
    private final SystemdHost second = SystemdHost.create(2);

    @Test
    void networkGrowsThroughMistakesAndAChangeOfThePassword() {
        try (SystemdHost third = SystemdHost.create(3)) {
            for (SystemdHost host : List.of(first, second, third)) {
                host.connect();
                host.installPackage();
            }
            // The first address of the default route is unreachable, as in github.com/moby/swarmkit/issues/1340.
            first.shell("ip link add wan up type veth peer name far; ip link set far up;"
                    + " ip address add 198.51.100.7/24 dev wan; ip route replace default dev wan");
            assertThat(first.shell(BOOTSTRAP + "--range 10.200.0.0/16")).contains("ssh root@host1 fastdp invite");
            assertThat(first.shell(BOOTSTRAP + "--new")).contains("nothing to do");
            first.invite("", first, second, third);

            refuseMistakes();
            joinAtOnce(third);
            keepTheSecret();
            joinByPassword(third);
            joinDuringAChangeOfThePassword(third);
        }
    }

    /** None of these uses the invitation up, unlike in github.com/canonical/microk8s/issues/4513. */
    private void refuseMistakes() {
        assertRefused(first, JOIN, "this host's own address");
        assertRefused(first, "setpriv --reuid=65534 fastdp invite", "as root");
        assertRefused(second, "head -c 200 /root/invitation | " + BOOTSTRAP + "--join -", "damaged");
        assertRefused(second, BOOTSTRAP + "--join $(cat /root/invitation)", "other users can read arguments");
        assertRefused(second, JOIN + " --flags --mtu=1300", "the network has --mtu=0");
        assertRefused(second, JOIN + " --flags --name=" + first.shell("fastdp report -f {{.Router.Name}}"), "cloned");
        first.shell("iptables -I INPUT -p tcp --dport 6783 -j DROP");
        assertRefused(second, JOIN, "allow that TCP port");
        first.shell("iptables -D INPUT -p tcp --dport 6783 -j DROP");
        second.shell(BOOTSTRAP + "--new");
        assertRefused(second, JOIN, "belongs to another network");
        second.shell(BOOTSTRAP + "--uninstall");
        assertThat(first.shell("fastdp status")).contains("Peers: 1").doesNotContain("failed");
    }

    private void joinAtOnce(SystemdHost third) {
        CompletableFuture<String> byMail = CompletableFuture.supplyAsync(
                () -> third.shell("fold -w 60 /root/invitation | sed 's/^/> /; s/$/\\r/' | " + BOOTSTRAP + "--join -"));
        assertThat(second.shell(JOIN)).containsPattern(JOINED);
        assertThat(byMail.join()).containsPattern(JOINED);
        assertPing(second, third);

        assertThat(second.shell(JOIN)).contains("nothing to do").containsPattern(JOINED);
        // This one has the guest's own address, as in github.com/canonical/cluster-api-k8s/issues/192.
        first.invite("", second);
        assertThat(second.shell(JOIN)).containsPattern(JOINED);
        assertThat(second.shell("fastdp status targets").lines())
                .containsExactlyInAnyOrder(first.address() + ":6783", third.address() + ":6783");
        assertRefused(second, BOOTSTRAP + "--new", "already belongs");
        // The file is not needed again, unlike in github.com/k0sproject/k0s/issues/7202.
        second.shell("rm /root/invitation; " + BOOTSTRAP + "--flags --log-level=debug");
        assertThat(second.shell("cat /etc/fastdp/fastdp.env"))
                .contains(
                        "10.200.0.0/16 --min-protocol-version=2 --esp-offload --ebpf --isolate-subnets --restrict-api --log-level=debug");
    }

    private void keepTheSecret() {
        String password = first.shell("cat /etc/fastdp/password");
        for (SystemdHost host : List.of(first, second)) {
            assertThat(
                            host.shell(
                                    "fastdp bundle /root/b.tar.gz; tar -xOf /root/b.tar.gz; journalctl; cat /proc/[0-9]*/cmdline || :"))
                    .contains("--isolate-subnets")
                    .doesNotContain(password, "fastdp_invitation");
            assertThat(host.shell("stat -c %a /etc/fastdp/password")).isEqualTo("600");
        }
    }

    private void joinByPassword(SystemdHost third) {
        String settings = third.shell("grep -v PEERS /etc/fastdp/fastdp.env");
        third.shell("cp /etc/fastdp/password /root/; echo wrong >/root/wrong; " + BOOTSTRAP + "--uninstall");
        String member = " " + first.address();

        assertRefused(third, BOOTSTRAP + member, "--password-file FILE, or --no-password");
        assertProblem(third, "--password-file /root/wrong" + member, "refuses this password");
        assertProblem(third, "--no-password" + member, "use --password-file if the network has a password");
        assertProblem(
                third, "--password-file /root/password --range 10.9.0.0/16" + member, "has --ipalloc-range=10.200");
        third.shell(BOOTSTRAP + "--password-file /root/password" + member);

        assertThat(third.shell("grep -v PEERS /etc/fastdp/fastdp.env")).isEqualTo(settings);
        third.await("fastdp status connections | grep 'established *encrypted'");
    }

    private static void assertProblem(SystemdHost host, String options, String message) {
        assertThat(assertRefused(host, BOOTSTRAP + options, "nothing was installed")
                        .output())
                .contains(message);
    }

    private void joinDuringAChangeOfThePassword(SystemdHost third) {
        third.shell(BOOTSTRAP + "--uninstall; cp /root/invitation /root/old; echo '192.0.2.12 host2' >>/etc/hosts");
        List<SystemdHost> members = List.of(first, second);
        members.forEach(host -> host.shell("(umask 077; echo next-password >/etc/fastdp/password.next)"));
        members.forEach(host -> host.await("fastdp status | grep 'Passwords: 2'"));
        // A host name is an address too, unlike in github.com/zodern/meteor-up/issues/993.
        second.invite("host2", third);
        assertThat(third.shell(JOIN))
                .contains("written /etc/fastdp/password.next")
                .containsPattern(JOINED);
        third.shell(BOOTSTRAP + "--uninstall");

        members.forEach(host -> host.shell("mv /etc/fastdp/password.next /etc/fastdp/password"));
        members.forEach(host -> host.await("! fastdp status | grep Passwords:"));
        assertRefused(third, BOOTSTRAP + "--join /root/old", "outdated");
        third.shell("iptables -I INPUT -p udp --dport 6783:6784 -j DROP");
        CommandResult blocked = third.attempt(JOIN);
        assertThat(blocked.status()).as(blocked::toString).isOne();
        assertThat(blocked.output())
                .containsSubsequence("traffic with no other node", "firewall drops incoming", "To do: ");
        assertThat(third.shell("cat /etc/fastdp/password*")).isEqualTo("next-password");
    }

    @Test
    void upgradedHostInvitesAndJoinedHostRollsBack() {
        for (SystemdHost host : List.of(first, second)) {
            host.connect();
            Lab.shell("cp -a '%s/.' '%s/old' && cp -a '%s' '%2$s/new'"
                            .formatted(Need.LATEST_RELEASE.location(), host.file("root"), Environment.installation()))
                    .orFail();
        }
        first.shell("echo earlier-password >/root/password; /root/old/bootstrap-node --password-file /root/password"
                + " --range 10.200.0.0/16 --flags '--restrict-api --isolate-subnets'");
        assertThat(second.shell(
                        "echo earlier-password >/root/password; /root/new/bootstrap-node --password-file /root/password "
                                + first.address()))
                .contains("does not tell this host all of the network's settings");
        assertThat(second.shell("cat /etc/fastdp/fastdp.env")).contains("\"--ipalloc-range=10.200.0.0/16\"");
        second.shell("/root/new/bootstrap-node --uninstall");
        first.shell("/root/new/bootstrap-node");
        first.invite("", second);
        assertThat(second.shell("/root/new/bootstrap-node --join /root/invitation"))
                .containsPattern(JOINED);

        second.shell("/root/old/bootstrap-node");

        assertThat(second.shell("fastdp version"))
                .contains("agent")
                .isEqualTo(second.shell("/root/old/bin/fastdp version"));
        assertThat(second.shell("fastdp report")).contains("\"RestrictedAPI\": true", "\"Isolation\"");
        assertPing(first, second);
    }

    private static void assertPing(SystemdHost from, SystemdHost to) {
        String attach = "ip netns add pod; fastdp attach pod";
        assertThat(from.shell(attach)).startsWith("10.200.");
        from.await("ip netns exec pod busybox ping -c 1 " + to.shell(attach));
    }

    private static CommandResult assertRefused(SystemdHost host, String command, String message) {
        String before = host.shell(STATE);

        CommandResult result = host.attempt(command);

        assertThat(result.errors()).as(result::toString).contains(message).doesNotContain("fastdp_invitation");
        assertThat(result.status()).isNotZero();
        assertThat(host.shell(STATE)).isEqualTo(before);
        return result;
    }
}
