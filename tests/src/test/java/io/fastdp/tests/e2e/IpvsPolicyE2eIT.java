package io.fastdp.tests.e2e;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The same as {@link ServicePolicyE2eIT} with the other mode of kube-proxy, whose packets the node sends as if they were its own. */
@FullKernel
@Thorough
class IpvsPolicyE2eIT {
    @Test
    void policiesSeeThePodBehindAServiceByIpvs() throws IOException {
        ServicePolicyE2eIT.assertPoliciesSeeThePod(KubeProxy::ipvs);
    }

    @Test
    void policiesSeeThePodBehindAServiceOfIpv6ByIpvs() throws IOException {
        ServicePolicyE2eIT.assertPoliciesSeeThePod(KubeProxy::ipvs, true);
    }
}
