package io.fastdp.tests.e2e.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.run.AnyConfiguration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Without a password, an agent admits only known addresses. */
@AnyConfiguration(repeatedInMain = false)
class AdmissionIT {
    private static final String FOUNDER = "--ipalloc-init=consensus=1";
    private static final String JOINER = "--ipalloc-init=observer";

    @Test
    void strangerIsRefusedUntilAMemberConnectsToIt() {
        try (Lab lab = Lab.open()) {
            Node member = lab.node(1);
            Node stranger = lab.node(2);
            Agent refusing = member.launch(List.of(), FOUNDER);
            Agent refused = stranger.launch(List.of(member), JOINER);
            String command = "`fastdp connect " + stranger.address() + "`";

            awaitStatus(refusing, command);
            awaitStatus(refused, "no connection to " + member.address());
            assertThat(stranger.isGreetedAt(member.address())).isFalse();
            assertThat(refusing.page("/status/connections")).isEmpty();
            assertThat(doctor(member)).contains("note: ", command);
            assertThat(doctor(stranger)).contains("does not admit this host's address");

            member.fastdp("connect", stranger.address()).orFail();

            refusing.awaitEstablished("fastdp", 1);
            assertThat(stranger.isGreetedAt(member.address())).isTrue();
            assertThat(refusing.page("/status")).doesNotContain("refused a connection");
        }
    }

    @Test
    void membersVouchForEachOtherAndAreRememberedUntilTheyAreRemoved() {
        try (Lab lab = Lab.open()) {
            Node first = lab.node(1);
            Node second = lab.node(2);
            Node third = lab.node(3);
            // The first node dials no one, so each of its connections was admitted.
            Agent founder = first.launch(List.of(), FOUNDER, "--no-discovery", "--admit=" + second.address());
            Agent voucher = second.launch(List.of(first, third), JOINER);
            Agent vouched = third.launch(List.of(first, second), JOINER);
            founder.awaitEstablished("fastdp", 2);
            TestPod left = first.pod("left");
            TestPod right = third.pod("right");
            left.awaitPing(right, founder::log);

            voucher.stop();
            vouched.stop();
            founder.stop();
            founder = first.launch(List.of(), FOUNDER);
            vouched = third.launch(List.of(first), JOINER);
            founder.awaitEstablished("fastdp", 1);

            vouched.stop();
            Await.until(
                    "the removal",
                    Lab.COMMAND_LIMIT,
                    founder::log,
                    () -> first.fastdp("rmpeer", "--gone", third.name()).succeeded());
            Await.until("the refusal", Lab.COMMAND_LIMIT, founder::log, () -> !third.isGreetedAt(first.address()));
            assertThat(second.isGreetedAt(first.address())).isTrue();
        }
    }

    @Test
    void rebootedHostAdmitsAReinstalledMemberButNoStranger() {
        try (Lab lab = Lab.open()) {
            String disk = "--db-prefix=" + lab.directory("disk").resolve("weave");
            Agent before = lab.node(1)
                    .launch(List.of(), FOUNDER, disk, "--admit=" + lab.node(2).address());
            Agent lost = lab.node(2).launch(List.of(lab.node(1)), JOINER);
            before.awaitEstablished("fastdp", 1);
            lost.kill();
            before.stop();
            for (Node each : lab.nodes()) {
                lab.unplug(each);
                lab.remove(each);
            }

            // The rebooted host dials no one, and the other has a new name and an empty disk.
            Agent rebooted = lab.node(1).launch(List.of(), FOUNDER, disk, "--no-discovery");
            lab.node(2).launch(List.of(lab.node(1)), JOINER, "--name=00:00:00:00:01:02");

            rebooted.awaitEstablished("fastdp", 1);
            lab.node(1).pod("left").awaitPing(lab.node(2).pod("right"), rebooted::log);
            assertThat(lab.node(3).isGreetedAt(lab.node(1).address())).isFalse();
        }
    }

    @Test
    void admittedNetworkCountsForItsOwnFamilyOnly() {
        try (Lab lab = Lab.open(Lab.Underlay.BOTH)) {
            Node member = lab.node(1);
            Node other = lab.node(2);
            member.launch(List.of(), FOUNDER, "--admit=192.0.2.0/24, " + other.ipv6() + "/64")
                    .awaitReady();

            assertThat(other.isGreetedAt(member.ipv6())).isTrue();
            assertThat(other.isGreetedAt(member.address())).isFalse();
        }
    }

    private static String doctor(Node node) {
        return node.fastdp("doctor", "--host-root=" + node.lab().directory("host"))
                .output()
                .replaceAll("\\s+", " ");
    }

    private static void awaitStatus(Agent agent, String text) {
        Await.until(
                text,
                Lab.COMMAND_LIMIT,
                agent::log,
                () -> agent.http("/status").toString().contains(text));
    }
}
