package io.fastdp.flows.report;

import com.google.common.collect.Lists;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.flows.history.FlowEnd;
import io.fastdp.flows.history.NodeHistory;
import io.fastdp.flows.history.RecordedFlow;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.policy.AttemptedConnection;
import io.fastdp.policy.ConnectionVerdict;
import io.fastdp.policy.PolicyEvaluator;
import io.fastdp.policy.explain.PolicyQueries;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.model.Pod;
import io.fastdp.policy.model.PodUid;
import io.fastdp.policy.model.Policy;
import io.fastdp.policy.model.PolicyType;
import io.fastdp.policy.model.PortName;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds the recorded flows that the present policies allow and new ones would block. It runs in the agent. Stateless. */
public final class RowJudge {
    /** The largest number of rows in one request. */
    static final int BATCH = 500;

    /** The limit of a decompressed request, which any local user may send. It suffices for {@link #BATCH} rows. */
    public static final int MAX_INFLATED_BYTES = 4 << 20;

    /**
     * The number of rows that the policies' thread evaluates at a time. It is small, because new pods wait for that
     * thread.
     */
    private static final int SLICE = 100;

    /** The index of a row that would be blocked, and the reason. */
    public record Cut(int row, PolicyType direction, String reason) implements JsonRecord {}

    public record Cuts(List<Cut> cuts) implements JsonRecord {}

    private RowJudge() {}

    public static CompletionStage<Cuts> judge(
            PolicyQueries queries, List<? extends Policy> changed, NodeHistory recorded) {
        CompletionStage<List<Cut>> all = CompletableFuture.completedFuture(new ArrayList<>());
        for (List<Integer> slice : Lists.partition(
                IntStream.range(0, recorded.rows().size()).boxed().toList(), SLICE)) {
            all = all.thenCompose(cuts -> queries.ask(now -> {
                PolicyEvaluator then = now.with(changed);
                slice.forEach(index -> judge(recorded, index, now, then).ifPresent(cuts::add));
                return cuts;
            }));
        }
        return all.thenApply(Cuts::new);
    }

    static Optional<Cut> judge(NodeHistory recorded, int index, PolicyEvaluator now, PolicyEvaluator then) {
        RecordedFlow flow = recorded.rows().get(index).flow();
        // A workload has no address in the history. The first and the last address of the range stand in for the two
        // ends, because no container has them.
        boolean isIpv6 = flow.hasEnd(
                end -> end.address().filter(Inet6Address.class::isInstance).isPresent());
        IpPrefix range = recorded.header().networks().stream()
                .filter(each -> each.isIpv6() == isIpv6)
                .findFirst()
                .orElseGet(() -> IpPrefix.parse(isIpv6 ? "::/0" : "0.0.0.0/0"));
        var connection = new AttemptedConnection(
                flow.source().address().orElse(range.network()),
                flow.destination().address().orElse(range.last()),
                flow.port().protocol(),
                flow.port().port());
        List<Pod> pods = Stream.concat(
                        pod(flow.source(), connection.source()), pod(flow.destination(), connection.destination()))
                .toList();
        Optional<String> domain = Optional.of(flow.destination())
                .filter(end -> end.kind() == FlowEnd.Kind.OUTSIDE)
                .map(FlowEnd::name);
        Function<PolicyEvaluator, ConnectionVerdict> verdict =
                flow.destination().address().isPresent()
                        ? policies -> policies.among(pods, domain).explain(connection)
                        : policies -> policies.among(pods, domain).explainUnicast(connection);
        ConnectionVerdict after = verdict.apply(then);
        if (after.allowed() || !verdict.apply(now).allowed()) {
            return Optional.empty();
        }
        ConnectionVerdict.Side side = after.egress().reason().allowed() ? after.ingress() : after.egress();
        return Optional.of(new Cut(index, side.type(), side.refusal()));
    }

    /**
     * Creates a pod that stands in for a workload. It is on no real node, because traffic between a pod and its own
     * node is always allowed, and the workload's next pod may run elsewhere.
     */
    private static Stream<Pod> pod(FlowEnd end, InetAddress address) {
        return Stream.of(end)
                .filter(FlowEnd::isWorkload)
                .map(it -> new Pod(
                        new NamespacedName(it.namespace(), address.getHostAddress()),
                        PodUid.of(""),
                        it.labels(),
                        List.of(address),
                        "?",
                        true,
                        false,
                        Lists.transform(
                                it.ports(),
                                port -> new Pod.Port(new PortName(port.protocol(), port.name()), port.number()))));
    }
}
