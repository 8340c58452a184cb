package io.fastdp.diagnostics.report;

import io.fastdp.base.json.JsonRecord.Capitalized;
import java.util.List;
import java.util.Optional;

/**
 * The section of an agent's report on NAT traversal. Immutable.
 *
 * @param summary the line of {@code fastdp status}
 * @param error why it does not work on this node
 * @param port the UDP port of WireGuard
 * @param waiting the nodes that are not reached through a tunnel although one is wanted
 */
public record NatReport(String summary, Optional<String> error, int port, List<Waiting> waiting)
        implements Capitalized {
    public static final Section<NatReport> SECTION = new Section<>("NATTraversal", NatReport.class);

    /**
     * A node without a tunnel.
     *
     * @param relay the nickname of the next hop, if the node is relayed
     * @param code names the reason for programs
     * @param advice blank while the tunnel is being set up
     */
    public record Waiting(
            String name, String nickName, Optional<String> relay, String code, String reason, String advice)
            implements Capitalized {}

    public Optional<Waiting> waitingFor(String peer) {
        return waiting.stream().filter(each -> each.name().equals(peer)).findFirst();
    }
}
