package io.fastdp.agent.cli.diagnostics;

import io.fastdp.agent.cli.client.AgentClient;
import io.fastdp.agent.cli.client.PeerRpcClient;
import io.fastdp.agent.diagnostics.PolicyCounters;
import io.fastdp.diagnostics.multicast.GroupTracer;
import io.fastdp.diagnostics.trace.Tracer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Gives {@code fastdp trace} and {@code fastdp capture} access to the local agent through its HTTP API. */
record TraceAgentClient(AgentClient client) implements Tracer.Agent, GroupTracer.Cluster {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    @Override
    public Tracer.Reply get(String page) throws IOException {
        AgentClient.Reply reply = client.get(page, TIMEOUT);
        return new Tracer.Reply(reply.status(), reply.body());
    }

    @Override
    public Optional<Long> policyDrops() {
        return PolicyCounters.drops();
    }

    @Override
    public Tracer.PeerResponse request(String peer, String kind, Map<String, Object> arguments, Duration timeout)
            throws IOException {
        return response(new PeerRpcClient(client).requestOne(kind, arguments, peer, timeout));
    }

    @Override
    public List<GroupTracer.Reply> requestAll(String kind, Map<String, Object> arguments, Duration timeout)
            throws IOException {
        return new PeerRpcClient(client)
                .request(kind, arguments, PeerRpcClient.ALL, timeout).stream()
                        .map(reply -> new GroupTracer.Reply(reply.peer(), reply.node(), response(reply)))
                        .toList();
    }

    private static Tracer.PeerResponse response(PeerRpcClient.Reply reply) {
        return new Tracer.PeerResponse(reply.refusal(), reply.answer());
    }
}
