package io.fastdp.diagnostics.report;

import io.fastdp.base.json.JsonRecord.Capitalized;
import java.util.List;

/**
 * The isolated networks of a node with {@code --isolate-subnets}. Immutable.
 *
 * @param networks the subnets in which this node has containers, except the default one
 */
public record IsolationReport(List<Network> networks) implements Capitalized {
    public static final Section<IsolationReport> SECTION = new Section<>("Isolation", IsolationReport.class);

    /**
     * One network, with this node's containers.
     *
     * @param notIsolated the containers that were attached without the flag
     */
    public record Network(String subnet, List<String> members, List<String> notIsolated) implements Capitalized {}

    public List<String> containersToRecreate() {
        return networks.stream()
                .flatMap(network -> network.notIsolated().stream())
                .toList();
    }
}
