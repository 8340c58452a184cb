package io.fastdp.tests.lab.faultplan.invariants;

import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.faultplan.cluster.FaultCluster;
import io.fastdp.tests.lab.faultplan.cluster.Violation.Kind;
import io.fastdp.tests.lab.faultplan.cluster.Violations;
import java.io.IOException;
import java.util.Set;

/** One host can allocate every free address, and is given no other. The check uses up the range. */
public record WholeRange(FaultCluster cluster) implements Invariant {
    @Override
    public void check(Violations found) throws IOException {
        Set<String> free = cluster.freeAddresses();
        while (!free.isEmpty()) {
            CommandResult answer = cluster.host(1).agent().api().request("POST", "/ip/rest" + free.size());
            String address = answer.output().replaceAll("(?s)/.*", "");
            if (!found.expect(answer.succeeded(), Kind.UNAVAILABLE_ADDRESS, free + ": " + answer.errors())
                    || !cluster.violations()
                            .expect(free.remove(address), Kind.DUPLICATE_ADDRESS, address + " was in use")) {
                return;
            }
        }
    }
}
