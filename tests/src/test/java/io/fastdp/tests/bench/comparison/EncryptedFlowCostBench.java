package io.fastdp.tests.bench.comparison;

import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Measures what {@code --flows} adds to traffic between two nodes with openvswitch and a password. */
@OnKernel(LabKernel.UML_FULL)
class EncryptedFlowCostBench {
    @Test
    void withAndWithoutTheFlag() throws IOException {
        FlowCostBench.compare(
                "with a password",
                (one, two, flags) -> AgentNetworks.encrypted(Environment.program(), one, two, flags));
    }
}
