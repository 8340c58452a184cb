package io.fastdp.diagnostics.trace;

import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.diagnostics.rpc.RpcReply;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A node that forwards a traced packet between two nodes that have no connection to each other. Immutable.
 *
 * @param name its peer name
 * @param nickname its name to display
 * @param onward the connection on which it sends the packet; empty if it has no route or did not respond
 * @param error why it did not respond, for example because it runs Weave Net
 */
record Relay(String name, String nickname, Optional<MeshHop> onward, Optional<String> error) {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    /** Ends a routing loop, which can exist while the topology changes. */
    private static final int MAX_RELAYS = 8;

    /**
     * Asks one relay after the other where it sends the frames for a node. Blocks.
     *
     * @param first this node's next hop
     * @param destination the peer name of the destination's node
     * @return the relays in order, up to the first that names no next hop
     */
    static List<Relay> follow(Tracer.Agent agent, MeshHop first, String destination) {
        List<Relay> relays = new ArrayList<>();
        Optional<MeshHop> next = Optional.of(first);
        while (next.filter(hop -> hop.established() && !hop.name().equals(destination))
                        .isPresent()
                && relays.size() < MAX_RELAYS) {
            Relay relay = ask(agent, next.get(), destination);
            relays.add(relay);
            next = relay.onward();
        }
        return List.copyOf(relays);
    }

    private static Relay ask(Tracer.Agent agent, MeshHop hop, String destination) {
        try {
            RpcReply<NextHopRpcHandler.Response> reply = agent.peers()
                    .requestOne(
                            NextHopRpcHandler.KIND, new NextHopRpcHandler.Request(destination), hop.name(), TIMEOUT);
            return new Relay(hop.name(), hop.nickname(), reply.answer().hop(), reply.refusal());
        } catch (IOException e) {
            String error = LogMessageFormatter.singleLine(String.valueOf(e.getMessage()));
            return new Relay(hop.name(), hop.nickname(), Optional.empty(), Optional.of(error));
        }
    }
}
