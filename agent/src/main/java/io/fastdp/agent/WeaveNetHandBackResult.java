package io.fastdp.agent;

import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.ipam.journal.WeaveNetExport;
import io.fastdp.mesh.peer.PeerName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of handing a node back to Weave Net's router, with its pods still attached and their addresses kept.
 * Immutable.
 *
 * @param done the steps that were taken, one line each
 * @param warnings what the operator must know before starting Weave Net
 */
public record WeaveNetHandBackResult(List<String> done, List<String> warnings) {
    private static final String BETWEEN = "\n\n";

    /** Copies the lists. */
    public WeaveNetHandBackResult {
        done = List.copyOf(done);
        warnings = List.copyOf(warnings);
    }

    /** Prepares the host's devices and firewall rules for Weave Net. */
    public interface Host {
        /** Releases the devices and returns the names of the removed items. */
        List<String> release(String bridge, String datapath) throws IOException;
    }

    /**
     * Hands back a node whose agent has stopped, or only keeps its connections open.
     *
     * @param self the agent's peer name
     * @throws IOException with a message for the operator; a retry completes the remaining steps
     */
    public static WeaveNetHandBackResult of(HostResourceNames parts, PeerName self, Host host) throws IOException {
        WeaveNetHandBackResult exported = exportAddresses(parts.dbPrefix(), self);
        List<String> removed = host.release(parts.bridge(), parts.datapath());
        List<String> done = new ArrayList<>(exported.done());
        if (!removed.isEmpty()) {
            done.add("removed " + String.join(", ", removed));
        }
        done.add("Weave Net's router can start here");
        return new WeaveNetHandBackResult(done, exported.warnings());
    }

    private static WeaveNetHandBackResult exportAddresses(String dbPrefix, PeerName self) throws IOException {
        if (WeaveNetExport.isUnnecessary(dbPrefix)) {
            return new WeaveNetHandBackResult(
                    List.of("no addresses to hand back: the agent has saved none"), List.of());
        }
        WeaveNetExport written = WeaveNetExport.write(dbPrefix, self);
        List<String> warnings = new ArrayList<>();
        written.leftOut().forEach(address -> warnings.add("another node owns " + address + ": it is not in the file"));
        if (written.outdated()) {
            warnings.add("the agent had not heard from all other nodes: start Weave Net here only once they are"
                    + " reachable, or two pods may get one address");
        }
        String done =
                "wrote " + written.file() + ": addresses in use " + written.inUse() + ", owned " + written.owned();
        return new WeaveNetHandBackResult(List.of(done), warnings);
    }

    /** Serializes the result for {@link #parse}. */
    public String text() {
        return String.join("\n", done) + BETWEEN + String.join("\n", warnings);
    }

    /** Reads {@link #text}. */
    public static WeaveNetHandBackResult parse(String text) {
        int end = text.indexOf(BETWEEN);
        return end < 0
                ? new WeaveNetHandBackResult(text.strip().lines().toList(), List.of())
                : new WeaveNetHandBackResult(
                        text.substring(0, end).lines().toList(),
                        text.substring(end).strip().lines().toList());
    }
}
