package io.fastdp.multicast.verify;

import static com.google.common.net.InetAddresses.forString;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.json.JsonRecord;
import io.fastdp.diagnostics.rpc.RpcFormats;
import io.fastdp.diagnostics.rpc.RpcKind;
import io.fastdp.diagnostics.verify.VerifyExtension.Node;
import io.fastdp.diagnostics.verify.VerifyRpc;
import io.fastdp.diagnostics.verify.VerifyRpc.Endpoint;
import io.fastdp.multicast.group.Group;
import io.fastdp.multicast.verify.MulticastRpc.Multicast;
import io.fastdp.multicast.verify.MulticastRpc.Received;
import io.fastdp.multicast.verify.MulticastRpc.Sent;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.Test;

class MulticastCheckTest {
    private static final InetAddress GROUP = forString("239.1.1.1");
    private static final Received ALL = new Received(3, 3);
    private static final Received NONE = new Received(0, 0);

    private final List<Node> nodes = new ArrayList<>();
    private final Set<String> snooping = new HashSet<>();
    private final Set<String> joined = new HashSet<>();
    private final Set<String> asked = new HashSet<>();
    private final Set<String> haveSent = new HashSet<>();
    /** What arrives instead of the right datagrams, by sender and receiver. */
    private final Map<List<String>, Received> broken = new HashMap<>();

    private boolean healsAfterOneRound;
    private BiPredicate<String, String> reaches = (one, other) -> true;

    @Test
    void snoopingClusterPassesAndCountsTheSparedPaths() throws IOException {
        add("a", true, true).add("b", true, true).add("c", true, false);

        MulticastCheck check = run();

        assertThat(check.faults()).isEmpty();
        assertThat(check.lines())
                .containsExactly(
                        "Multicast to 239.1.1.1: each subscriber gets each datagram once",
                        "Multicast snooping: 1 of 4 paths to nodes without a subscriber carried no copy");
    }

    @Test
    void lostAndDuplicatedDatagramsAreFaults() throws IOException {
        add("a", true, false).add("b", true, false).add("c", true, false);
        broken.putAll(Map.of(
                List.of("a", "b"),
                new Received(3, 6),
                List.of("b", "a"),
                new Received(2, 3),
                List.of("c", "a"),
                NONE,
                List.of("c", "b"),
                NONE));

        assertThat(run().faults())
                .containsExactly(
                        "multicast from c does not arrive at a, b",
                        "some multicast from b is lost on the way to a",
                        "multicast from a arrives more than once at b");
    }

    @Test
    void copyForANodeThatTheFilterSparesIsAFault() throws IOException {
        add("a", true, true).add("b", true, true);
        broken.put(List.of("a", "b"), ALL);

        assertThat(run().faults()).singleElement().asString().contains("from a arrives at b in spite of snooping");
    }

    @Test
    void faultOfBothRoundsIsReportedOnce() throws IOException {
        add("a", true, true).add("b", true, true).add("c", true, true);
        broken.putAll(Map.of(List.of("c", "a"), NONE, List.of("c", "b"), NONE));

        assertThat(run().faults()).containsExactly("multicast from c does not arrive at a, b");
    }

    @Test
    void lossInOneRoundOnlyIsNoFault() throws IOException {
        add("a", true, false).add("b", true, false);
        broken.put(List.of("a", "b"), new Received(2, 2));
        healsAfterOneRound = true;

        assertThat(run().faults()).isEmpty();
    }

    @Test
    void pairWithoutUnicastIsNeitherBlamedAgainNorPassed() throws IOException {
        add("a", true, false).add("b", true, false);
        broken.put(List.of("a", "b"), NONE);
        reaches = (one, other) -> false;

        MulticastCheck check = run();

        assertThat(check.faults()).isEmpty();
        assertThat(check.lines()).singleElement().asString().contains("not tested");
    }

    @Test
    void nodeThatForbidsMulticastOnlyReceives() throws IOException {
        add("a", true, false).add("b", false, false);

        MulticastCheck check = run();

        assertThat(haveSent).containsExactly("a");
        assertThat(check.faults()).isEmpty();
        assertThat(check.lines()).contains("Multicast: not sent from b (--allow-mcast=false)");
    }

    @Test
    void clusterThatForbidsMulticastIsNotTested() throws IOException {
        add("a", false, false).add("b", false, false);

        assertThat(run().lines()).containsExactly("Multicast: not sent from a, b (--allow-mcast=false)");
        assertThat(asked).isEmpty();
    }

    @Test
    void stepsHaveTheReleasedFormat() {
        String round = "{'run':'1','group':'239.1.1.1','round':2,'peers':'a b','step':";
        RpcFormats.assertFormat(MulticastRpc.JOIN, "verify", round + "'group-join'}", "{}");
        RpcFormats.assertFormat(
                MulticastRpc.SEND, "verify", round + "'group-send'}", "{'error':'','withheld':['b'],'kernelError':''}");
        RpcFormats.assertFormat(
                MulticastRpc.COUNT, "verify", round + "'group-count'}", "{'received':[{'distinct':3,'copies':4}]}");
    }

    @Test
    void randomGroupsCanBeFiltered() {
        Random random = new Random(1);
        for (int i = 0; i < 2000; i++) {
            assertThat(Group.of(MulticastCheck.randomGroup(i % 2 == 0, random))).isPresent();
        }
    }

    private MulticastCheckTest add(String name, boolean isAllowed, boolean isSnooping) {
        Endpoint endpoint = new Endpoint(
                "10.32.0.1", "", false, false, false, MulticastRpc.SETTINGS.with(new Multicast(isAllowed, isSnooping)));
        nodes.add(new Node(name, name, RpcFormats.transmit(VerifyRpc.BEGIN, endpoint)));
        if (isSnooping) {
            snooping.add(name);
        }
        return this;
    }

    private MulticastCheck run() throws IOException {
        MulticastCheck check = new MulticastCheck("1", nodes, this::respond);
        check.test(GROUP, reaches);
        return check;
    }

    /** A full mesh, in which a node that snoops spares those that snoop and have not joined. */
    private <Q extends JsonRecord, R extends JsonRecord> Map<String, R> respond(
            RpcKind<Q, R> step, Q request, List<String> peers) throws IOException {
        List<String> named = List.of(((MulticastRpc.Round) request).peers().split(" "));
        Map<String, R> responses = new HashMap<>();
        asked.addAll(peers);
        for (String peer : peers) {
            JsonRecord response = new RpcKind.Empty();
            if (step.equals(MulticastRpc.JOIN)) {
                joined.addAll(named);
            } else if (step.equals(MulticastRpc.SEND)) {
                haveSent.add(peer);
                response = new Sent(
                        "", snooping.stream().filter(to -> spares(peer, to)).toList(), "");
            } else {
                response = new MulticastRpc.Counts(named.stream()
                        .map(from -> broken.getOrDefault(List.of(from, peer), spares(from, peer) ? NONE : ALL))
                        .toList());
            }
            responses.put(peer, RpcFormats.transmit(step, response));
        }
        if (step.equals(MulticastRpc.COUNT) && healsAfterOneRound) {
            broken.clear();
        }
        return responses;
    }

    private boolean spares(String from, String to) {
        return snooping.contains(from) && snooping.contains(to) && !joined.contains(to);
    }
}
