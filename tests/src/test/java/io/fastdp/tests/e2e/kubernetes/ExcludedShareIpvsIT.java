package io.fastdp.tests.e2e.kubernetes;

import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.kubernetes.SimulatedKubeProxy;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** {@link ExcludedShareIT} in kube-proxy's IPVS mode, in which a node uses a Service's address as its source. */
@Thorough
@Needs(Need.IPVSADM)
class ExcludedShareIpvsIT {
    @Test
    void servicesAndPoliciesWork() throws IOException {
        ExcludedShareIT.assertServicesAndPoliciesWork(SimulatedKubeProxy::ipvs, "auto");
    }
}
