package io.fastdp.tests.e2e.policy;

import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.kubernetes.SimulatedKubeProxy;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/**
 * Runs the checks of {@link ServicePolicyIT} with kube-proxy in IPVS mode, where the node sends service traffic as its
 * own.
 */
@Thorough
@Needs(Need.IPVSADM)
class IpvsPolicyIT {
    @Test
    void policiesSeeThePodBehindAServiceByIpvs() throws IOException {
        ServicePolicyIT.assertPoliciesSeeThePod(SimulatedKubeProxy::ipvs);
    }

    @Test
    void policiesSeeThePodBehindAServiceOfIpv6ByIpvs() throws IOException {
        ServicePolicyIT.assertPoliciesSeeThePod(SimulatedKubeProxy::ipvs, true);
    }
}
