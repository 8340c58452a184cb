package io.fastdp.agent.nodes;

import com.google.common.base.Ascii;
import io.fastdp.agent.status.AgentStatus;
import io.fastdp.agent.status.ProblemCollector;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.log.Problem;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.diagnostics.rpc.RpcKind;
import io.fastdp.docker.DockerStatus;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * What an agent tells the others about itself. Immutable.
 *
 * @param problems the worst comes first
 * @param settings the flags that all members must share, by name, unless they have their defaults
 * @param networks the subnets of each Docker network, by its name
 */
public record NodeSummary(
        String version,
        int containers,
        List<String> problems,
        Map<String, String> settings,
        Map<String, String> networks)
        implements JsonRecord {
    /** The response is read strictly, so that a malformed one does not look like health. */
    public static final RpcKind<RpcKind.Empty, NodeSummary> KIND = new RpcKind<>(
            "summary", "", RpcKind.Access.MEMBERS, RpcKind.Empty.class, json -> json.as(NodeSummary.class));

    private static final int MAX_PROBLEMS = 3;
    private static final int MAX_LENGTH = 300;
    private static final int MAX_NETWORKS = 256;

    /** Traffic goes on despite these. */
    private static final Set<ProblemCode> MILD = Set.of(
            ProblemCode.SLEEVE_FALLBACK,
            ProblemCode.VXLAN_NOT_RECEIVED,
            ProblemCode.ADDRESS_NOT_ADMITTED,
            ProblemCode.ROUTED_SOURCE_REFUSED,
            ProblemCode.SHARE_EXCEEDED,
            ProblemCode.CLOCK_SKEW);

    /** @param absent the addresses of the absent members, whose own rows say what is wrong with them */
    static NodeSummary of(AgentStatus status, int containers, Map<String, String> settings, Set<InetAddress> absent) {
        boolean isOnlyAbsent = status.router().connections().stream()
                .filter(ConnectionReport::isFault)
                .allMatch(each -> each.ipAddress().filter(absent::contains).isPresent());
        Stream<String> others = ProblemCollector.of(status, ConnectionReport::summary).stream()
                .filter(each -> switch (each.code()) {
                    case IPAM_OWNER_UNREACHABLE, MEMBER_PASSWORD -> false;
                    case CONNECTION_FAILED -> !isOnlyAbsent;
                    default -> true;
                })
                .sorted(Comparator.comparing(each -> MILD.contains(each.code())))
                .map(Problem::text);
        List<String> problems = Stream.of(
                        status.health().hang().stream(),
                        status.health().notReadyReason().map(Problem::text).stream(),
                        others)
                .flatMap(Function.identity())
                .limit(MAX_PROBLEMS)
                .map(text -> Ascii.truncate(text, MAX_LENGTH, "..."))
                .toList();
        Map<String, String> networks = new TreeMap<>();
        status.feature(DockerStatus.class).stream()
                .flatMap(docker -> docker.networks().stream())
                .sorted(Comparator.comparing(each -> each.subnet().toString()))
                .limit(MAX_NETWORKS)
                .forEach(each -> networks.merge(each.name(), each.subnet().toString(), (a, b) -> a + " and " + b));
        return new NodeSummary(status.version(), containers, problems, settings, networks);
    }
}
