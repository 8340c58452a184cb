package io.fastdp.agent.cli.diagnostics;

import io.fastdp.agent.cli.client.AgentClient;
import io.fastdp.agent.cli.client.PeerRpcClient;
import io.fastdp.agent.diagnostics.PolicyCounters;
import io.fastdp.base.http.HttpReply;
import io.fastdp.diagnostics.rpc.RpcClient;
import io.fastdp.diagnostics.trace.Tracer;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/** Gives {@code fastdp trace} and {@code fastdp capture} access to the local agent through its HTTP API. */
record TraceAgentClient(AgentClient client) implements Tracer.Agent {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    @Override
    public HttpReply get(String page) throws IOException {
        return client.get(page, TIMEOUT);
    }

    @Override
    public Optional<Long> policyDrops() {
        return PolicyCounters.drops();
    }

    @Override
    public RpcClient peers() {
        return new PeerRpcClient(client);
    }
}
