package io.fastdp.tests.e2e.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Configuration;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The members remember each other, and each of them answers for all. */
@AnyConfiguration
class MembersIT {
    private static final String FOUNDER = "--ipalloc-init=consensus=1";
    private static final String JOINER = "--ipalloc-init=observer";
    private static final String ADMIT = "--admit=172.17.0.0/16";

    @Test
    void networkOutlivesItsFounder() {
        try (Lab lab = Lab.open()) {
            Node first = lab.node(1);
            Node second = lab.node(2);
            Node third = lab.node(3);
            Agent founder = first.launch(List.of(), FOUNDER, ADMIT);
            Agent one = second.launch(List.of(first), JOINER);
            Agent other = third.launch(List.of(first), JOINER);
            one.awaitEstablished("fastdp", 2);
            second.pod("left").awaitPing(third.pod("right"), one::log);
            String healthy = awaitNodes(
                    second, "node01 +172.17.0.11 +up +fastdp .*\nnode02 .* this host .* 1 +-\nnode03 .* 1 +-\n$");
            assertThat(healthy.lines()).hasSize(4).allMatch(line -> line.length() <= 100);
            assertThat(second.fastdp("nodes", "--quiet").orFail().output()).isEqualTo("node01\nnode02\nnode03\n");

            List.of(founder, one, other).forEach(Agent::stop);
            one = second.launch(List.of(first), JOINER);
            other = third.launch(List.of(first), JOINER);

            one.awaitEstablished("fastdp", 1);
            awaitNodes(third, "node01 +172.17.0.11 +absent \\dm .*\nnode02 .* -\nnode03 .* -\n");
            assertThat(third.fastdp("nodes").status()).isEqualTo(1);

            // The third host is off during the removal, and learns of it later.
            other.stop();
            assertThat(second.fastdp("rmpeer", "--gone", "node01").orFail().output())
                    .contains("the peer " + first.peerName() + " at " + first.address() + " (absent)");
            other = third.launch(List.of(first), JOINER);

            for (Node each : List.of(second, third)) {
                awaitNodes(each, "PROBLEM\nnode02 .* -\nnode03 .* -\n$");
                Supplier<String> dialled =
                        () -> each.fastdp("status", "targets").orFail().output()
                                + each.fastdp("status", "connections").orFail().output();
                Await.until(
                        "status without the founder",
                        Lab.COMMAND_LIMIT,
                        dialled,
                        () -> !dialled.get().contains(first.address()));
            }
            assertThat(other.isAlive()).isTrue();
        }
    }

    @Test
    void hostLeavesWithOneCommandAndCanJoinAgain() {
        try (Lab lab = Lab.open()) {
            Node member = lab.node(1);
            Node leaving = lab.node(2);
            Agent staying = member.launch(List.of(leaving), FOUNDER);
            leaving.launch(List.of(member), JOINER);
            staying.awaitEstablished("fastdp", 1);

            leaving.program("reset").orFail();

            awaitNodes(member, "PROBLEM\nnode01 .* -\n$");
            assertThat(staying.page("/status/connections")).doesNotContain(leaving.address());
            boolean hasPassword = Environment.configuration() == Configuration.MAIN;
            assertThat(leaving.isGreetedAt(member.address())).isEqualTo(hasPassword);

            Agent returned = leaving.launch(List.of(member), JOINER);
            if (!hasPassword) {
                member.fastdp("connect", leaving.address()).orFail();
            }
            staying.awaitEstablished("fastdp", 1);
            awaitNodes(member, "node02 .* up ");
            returned.stop();

            awaitNodes(member, "node02 .* absent ");
            assertThat(member.fastdp("forget", leaving.address() + ":6783")
                            .orFail()
                            .errors())
                    .isEmpty();
            Await.until(
                    "empty list of targets",
                    Lab.COMMAND_LIMIT,
                    staying::log,
                    () -> member.fastdp("status", "targets").orFail().output().isBlank());
            assertThat(member.fastdp("forget", "192.0.2.9").orFail().errors()).contains("192.0.2.9 is neither");
        }
    }

    @Test
    void namesakeIsNeverRemovedByGuessAndDifferentSettingsAreNamed() {
        try (Lab lab = Lab.open()) {
            Node member = lab.node(1);
            Agent founder = member.launch(List.of(), FOUNDER, ADMIT);
            Agent old = lab.node(3).launch(List.of(member), JOINER, "--nickname=twin");
            founder.awaitEstablished("fastdp", 1);
            old.stop();
            Node successor = lab.node(2);
            successor.launch(List.of(member), JOINER, "--nickname=twin", "--mtu=1300");
            awaitNodes(successor, "twin +172.17.0.13 +absent");

            CommandResult refused = successor.fastdp("rmpeer", "--gone", "twin");

            assertThat(refused.status()).isEqualTo(1);
            assertThat(refused.errors())
                    .contains(lab.node(3).peerName() + " at 172.17.0.13 (absent)", successor.peerName());
            assertThat(member.fastdp("nodes", "--json").output())
                    .contains("--mtu is 1300 on twin, but the default on node01");
            assertThat(member.fastdp("doctor", "--timeout=1m", "--host-root=" + lab.directory("host"))
                            .output())
                    .contains("note: --mtu is 1300 on twin");
        }
    }

    @Test
    void hostThatMissedAChangeOfThePasswordIsReportedAndCanBeRemoved() {
        try (Lab lab = Lab.open()) {
            Node member = lab.node(1);
            Node other = lab.node(2);
            // These hosts allocate no addresses.
            String range = "--ipalloc-range=";
            String election = "--ipalloc-init=";
            String isolation = "--isolate-subnets=false";
            String former = "--password=" + Configuration.PASSWORD;
            Agent changing = member.launch(List.of(), range, election, isolation, former);
            other.launch(List.of(member), range, election, isolation, former);
            changing.awaitEstablished(Environment.encryptedOverlay(), 1);
            changing.stop();

            member.launch(List.of(), range, election, isolation, former + "-changed");

            awaitNodes(member, "(?s)node02 .* absent .*it has another password");
            assertThat(member.fastdp("rmpeer", "--gone", "node02").orFail().output())
                    .contains(other.peerName());
            awaitNodes(member, "PROBLEM\nnode01 [^\n]*\n(?!node02)");
        }
    }

    private static String awaitNodes(Node node, String expected) {
        Pattern pattern = Pattern.compile(expected);
        CommandResult[] last = {node.fastdp("nodes")};
        Await.until("table like " + expected, Lab.COMMAND_LIMIT, () -> last[0].toString(), () -> {
            if (!pattern.matcher(last[0].output()).find()) {
                last[0] = node.fastdp("nodes");
            }
            return pattern.matcher(last[0].output()).find();
        });
        return last[0].output();
    }
}
