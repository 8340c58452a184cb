package io.fastdp.tests.lab.faultplan.invariants;

import io.fastdp.tests.lab.faultplan.cluster.Host;
import io.fastdp.tests.lab.faultplan.cluster.Violation.Kind;
import io.fastdp.tests.lab.faultplan.cluster.Violations;
import java.util.Map;

/** In the view of one host, a host that was removed owns no addresses. */
public record RangeReclaimed(Host removed, Host observer) implements Invariant {
    @Override
    public void check(Violations found) {
        Map<String, Long> shares = observer.agent().api().ring().shares();
        found.expect(
                !shares.containsKey(removed.node().peerName()), Kind.UNRECLAIMED_RANGE, removed + " is in " + shares);
    }
}
