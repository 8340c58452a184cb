package io.fastdp.agent.cli.diagnostics;

import io.fastdp.agent.feature.Features;
import io.fastdp.base.http.HttpReply;
import io.fastdp.diagnostics.rpc.RpcClient;
import io.fastdp.diagnostics.trace.DirectRouteSource;
import io.fastdp.diagnostics.trace.Tracer;
import io.fastdp.feature.client.AgentClient;
import io.fastdp.feature.client.PeerRpcClient;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/** Gives {@code fastdp trace} and {@code fastdp capture} access to the local agent through its HTTP API. */
public record TraceAgentClient(AgentClient client) implements Tracer.Agent {
    /** Exceeds the time for which the agent delays a query about policies while it waits for the API server. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    @Override
    public HttpReply get(String page) throws IOException {
        return client.get(page, TIMEOUT);
    }

    @Override
    public Optional<Long> policyDrops() {
        return Features.policyDrops();
    }

    @Override
    public RpcClient peers() {
        return new PeerRpcClient(client);
    }

    @Override
    public DirectRouteSource directPaths() {
        return Features.directPaths();
    }
}
