package io.fastdp.agent.cli.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.json.JsonWriter;
import io.fastdp.diagnostics.report.Section;
import io.fastdp.diagnostics.verify.LossCheck;
import io.fastdp.diagnostics.verify.ReachabilityMatrix;
import io.fastdp.multicast.verify.MulticastCheck;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class VerifyOutputTest {
    @Test
    void jsonHasTheReleasedFormat() {
        VerifyCommand.Output output = new VerifyCommand.Output(
                List.of("f"),
                List.of(new ReachabilityMatrix.Pair("a", "b", 420, 1376)),
                Optional.of(List.of()),
                List.of(new VerifyCommand.Throughput("a", "b", 900)),
                List.of(new VerifyCommand.DirectPath("a", "b", 6)),
                new Section<>("multicast", MulticastCheck.Summary.class)
                        .with(new MulticastCheck.Summary(List.of("239.1.1.1"), 3, 2, 1, List.of("b"), List.of())),
                Set.of("c"),
                new LossCheck(400, 2, List.of(new LossCheck.Direction("a", "b", 7)), List.of(), List.of()));

        assertThat(JsonWriter.compact(output)).isEqualTo("""
                {"faults":["f"],"paths":[{"one":"a","other":"b","micros":420,"mtu":1376}],"paths6":[],\
                "throughput":[{"from":"a","to":"b","mbits":900}],"direct":[{"from":"a","to":"b","ipVersion":6}],\
                "multicast":{"groups":["239.1.1.1"],"pathsToSubscribers":3,"pathsToOthers":2,"pathsSpared":1,\
                "notAllowed":["b"],"notTested":[]},"notTested":["c"],\
                "loss":{"probes":400,"directions":2,"lossy":[{"from":"a","to":"b","lost":7}],"notMeasured":[]}}""");
    }
}
