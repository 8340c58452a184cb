package io.fastdp.diagnostics.verify;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.text.Abridged;
import io.fastdp.diagnostics.rpc.RpcClient;
import io.fastdp.diagnostics.rpc.RpcReply;
import io.fastdp.diagnostics.verify.VerifyExtension.Node;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The packet loss that {@code fastdp verify} has measured between the nodes. Immutable.
 *
 * @param probes the number that was sent in each direction
 * @param directions how many directions were measured
 * @param lossy those that lost a probe, the worst first
 * @param notMeasured the nodes that did not take part, each with the reason
 * @param failed those of them that make the run inconclusive. A node that does not know the request does not
 */
public record LossCheck(
        int probes,
        int directions,
        List<Direction> lossy,
        List<String> notMeasured,
        @JsonInclude(NON_EMPTY) List<String> failed)
        implements JsonRecord {
    /** Any network loses a packet now and then. This is 1 % of the probes in a small cluster. */
    private static final int MIN_LOST = 4;

    private static final int MAX_LINES = 6;

    /** The lost probes from one node to another. */
    public record Direction(String from, String to, int lost) implements JsonRecord {}

    /**
     * Measures the loss over IPv4. Blocks.
     *
     * @param reaches whether anything passes between two peers; other pairs are left out
     */
    public static LossCheck measure(
            RpcClient client, String run, List<Node> nodes, BiPredicate<String, String> reaches, Duration timeout)
            throws IOException {
        var request = new VerifyRpc.Targets(
                run, nodes.stream().map(node -> node.endpoint().ipv4()).collect(Collectors.joining(" ")));
        var sent = client.request(VerifyRpc.LOSS_SEND, request, Lists.transform(nodes, Node::peer), timeout);
        List<String> senders = Lists.transform(answered(sent), RpcReply::peer);
        List<RpcReply<VerifyRpc.Arrivals>> counts =
                senders.size() < 2 ? List.of() : client.request(VerifyRpc.LOSS_COUNT, request, senders, timeout);
        int probes = LossProbes.perTarget(nodes.size());
        List<Direction> all = new ArrayList<>();
        for (RpcReply<VerifyRpc.Arrivals> to : answered(counts)) {
            Streams.forEachPair(nodes.stream(), to.answer().arrived().stream(), (from, arrived) -> {
                if (!from.peer().equals(to.peer())
                        && senders.contains(from.peer())
                        && reaches.test(from.peer(), to.peer())) {
                    all.add(new Direction(from.name(), to.node(), probes - arrived));
                }
            });
        }
        return new LossCheck(
                probes,
                all.size(),
                all.stream()
                        .filter(each -> each.lost() > 0)
                        .sorted(Comparator.comparingInt(each -> -each.lost()))
                        .toList(),
                refusals(Stream.concat(sent.stream(), counts.stream())),
                refusals(Stream.concat(sent.stream().filter(RpcReply::isLate), counts.stream())));
    }

    private static List<String> refusals(Stream<RpcReply<?>> replies) {
        return replies.flatMap(reply -> reply.refusal().map(why -> reply.node() + ": " + why).stream())
                .toList();
    }

    private static <R> List<RpcReply<R>> answered(List<RpcReply<R>> replies) {
        return replies.stream().filter(reply -> reply.refusal().isEmpty()).toList();
    }

    /** Returns a line for each of the worst directions. */
    public List<String> faults() {
        List<String> all = lossy.stream()
                .filter(each -> each.lost() >= MIN_LOST)
                .map(each -> "the path from %s to %s loses %d %% of its packets (%d of %d)"
                        .formatted(
                                each.from(), each.to(), Math.round(100.0 * each.lost() / probes), each.lost(), probes))
                .toList();
        return all.size() <= MAX_LINES
                ? all
                : Stream.concat(
                                all.stream().limit(MAX_LINES - 1),
                                Stream.of((all.size() - MAX_LINES + 1) + " more paths lose packets; --json lists them"))
                        .toList();
    }

    /** Returns the summary. */
    public String line() {
        long sent = (long) probes * directions;
        return "Delivery: " + (sent - lossy.stream().mapToLong(Direction::lost).sum()) + " of " + sent
                + " probes arrived"
                + (notMeasured.isEmpty() ? "" : "; not measured on " + Abridged.join(notMeasured, 1));
    }
}
