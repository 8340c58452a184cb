package io.fastdp.diagnostics.trace;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.base.http.HttpReply;
import io.fastdp.diagnostics.report.ReportReader;
import io.fastdp.diagnostics.testing.FakeNode;
import io.fastdp.diagnostics.trace.TraceContext.Policies;
import io.fastdp.diagnostics.trace.TraceContext.Target;
import io.fastdp.diagnostics.trace.TraceContext.Trouble;
import io.fastdp.netlink.IpProtocols;
import io.fastdp.netlink.MacAddress;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AgentQueriesTest {
    private static final InetAddress WEB = InetAddresses.forString("10.32.0.1");
    private static final InetAddress DB = InetAddresses.forString("10.40.0.1");
    private static final HttpReply REPORT = new HttpReply(200, """
            {"Router": {"Name": "00:00:00:00:00:01", "NickName": "node01", "Port": 6783,
                        "UnicastRoutes": [], "Connections": [], "MACs": []}}""");

    private static final Tracer.Agent HANGS = _ -> {
        throw new IOException("no response", new SocketTimeoutException());
    };
    private static final Tracer.Agent ABSENT = _ -> {
        throw new IOException("no agent", new ConnectException());
    };

    private final List<String> requests = new ArrayList<>();
    private Optional<Long> policyDrops = Optional.empty();

    private AgentQueries queries(Tracer.Agent firstReport, Tracer.Agent otherPages) {
        return new AgentQueries(new Tracer.Agent() {
            @Override
            public HttpReply get(String page) throws IOException {
                requests.add(page);
                return (page.equals(ReportReader.PATH) ? firstReport : otherPages).get(page);
            }

            @Override
            public Optional<Long> policyDrops() {
                return policyDrops;
            }
        });
    }

    private static Policies policies(AgentQueries queries) throws IOException {
        Target target = new Target(
                new InetSocketAddress(DB, 80), "shop/db", "", "", List.of(), Optional.empty(), Optional.empty());
        return queries.policies(new TracedConnection(WEB, DB, IpProtocols.TCP, 80), true, target);
    }

    private static Optional<Trouble> trouble(AgentQueries queries) throws IOException {
        try (HostReader host = new HostReader(new FakeNode().kernel, FakeNode.NAMES)) {
            return queries.locate(Optional.of(MacAddress.parse("0a:58:0a:28:00:01")), host)
                    .trouble();
        }
    }

    @Test
    void onlyAnAgentThatCannotBeReachedIsAbsent() throws IOException {
        assertThat(trouble(queries(ABSENT, ABSENT))).contains(new Trouble("no agent responds here", true));
        assertThat(trouble(queries(HANGS, HANGS))).contains(new Trouble("the agent did not respond in time", false));
        assertThat(trouble(queries(_ -> new HttpReply(503, ""), ABSENT)))
                .contains(new Trouble("the agent responded with HTTP status 503", false));
    }

    @Test
    void failedLookupOfTheDestinationIsReported() throws IOException {
        assertThat(trouble(queries(_ -> REPORT, HANGS)))
                .contains(new Trouble("the agent did not respond in time", false));
    }

    @Test
    void agentThatHangsIsAskedOnce() throws IOException {
        AgentQueries queries = queries(HANGS, HANGS);

        trouble(queries);
        policies(queries);

        assertThat(requests).hasSize(1);
    }

    @Test
    void agentWithoutNetworkPoliciesIsNoFailure() throws IOException {
        assertThat(policies(queries(_ -> REPORT, _ -> new HttpReply(404, "not found"))))
                .isEqualTo(Policies.withoutVerdict(Optional.empty()));
    }

    @Test
    void failedQueryAboutPoliciesIsReportedAndNotRepeated() throws IOException {
        AgentQueries queries = queries(_ -> REPORT, _ -> new HttpReply(503, "no pods are listed yet\n"));

        queries.isService(WEB, DB);

        assertThat(policies(queries).failure()).contains("no pods are listed yet");
        assertThat(requests).hasSize(2);
    }

    @Test
    void lateVerdictIsReported() throws IOException {
        assertThat(policies(queries(_ -> REPORT, HANGS)).failure()).contains("the agent did not respond in time");
    }

    @Test
    void withoutAnAgentPoliciesAreUnknownOnlyIfTheKernelHasAny() throws IOException {
        assertThat(policies(queries(ABSENT, ABSENT)).failure()).isEmpty();

        policyDrops = Optional.of(0L);

        assertThat(policies(queries(ABSENT, ABSENT)).failure()).contains("no agent responds here");
    }
}
