package io.fastdp.flows.report;

import com.google.common.collect.Lists;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.flows.history.Flow;
import io.fastdp.flows.history.FlowEnd;
import io.fastdp.flows.history.NodeHistory;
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
    /** The rows of one request. */
    static final int BATCH = 500;

    /** Enough for that many rows. Any local user may send a request. */
    public static final int MAX_INFLATED_BYTES = 4 << 20;

    /** New pods wait for the thread that evaluates the rows. */
    private static final int SLICE = 100;

    /** A row by its index, and why it would be blocked. */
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
        Flow flow = recorded.rows().get(index).flow();
        // No container has the first or the last address of the range, so these stand for the workloads.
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

    /** The pod has no node, because the workload's next pod may not enjoy the exemption of its own. */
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
