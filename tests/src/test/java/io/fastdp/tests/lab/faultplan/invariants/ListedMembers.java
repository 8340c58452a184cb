package io.fastdp.tests.lab.faultplan.invariants;

import io.fastdp.agent.nodes.NodeTable;
import io.fastdp.base.json.JsonField;
import io.fastdp.tests.lab.faultplan.cluster.Host;
import io.fastdp.tests.lab.faultplan.cluster.Violation.Kind;
import io.fastdp.tests.lab.faultplan.cluster.Violations;
import java.io.IOException;
import java.util.List;

/** Each of these hosts lists exactly these hosts as members, and none as absent. */
public record ListedMembers(List<Host> hosts) implements Invariant {
    @Override
    public void check(Violations found) throws IOException {
        List<String> expected = hosts.stream().map(Host::toString).sorted().toList();
        for (Host host : hosts) {
            if (host.isCurrent()) {
                String answer = host.agent().api().http(NodeTable.PATH).output();
                List<NodeTable.Row> rows =
                        JsonField.parse(answer).as(NodeTable.class).nodes();
                found.expect(
                        rows.stream().map(NodeTable.Row::name).toList().equals(expected)
                                && rows.stream().noneMatch(row -> row.state() == NodeTable.State.ABSENT),
                        Kind.MEMBERS,
                        host + " lists " + answer);
            }
        }
    }
}
