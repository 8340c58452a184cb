package io.fastdp.tests.e2e.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.fastdp.controller.bridge.DeviceKeeperKernelTest;
import io.fastdp.diagnostics.packetpath.PacketFilterKernelTest;
import io.fastdp.diagnostics.packetpath.RouteSurveyKernelTest;
import io.fastdp.netlink.KernelFeature;
import io.fastdp.tests.lab.Thorough;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Runs those kernel tests in the lab that the minimal kernels of virtual machines skip. */
@Thorough
class OptionalKernelFeaturesIT {
    @Test
    void dropByTrafficControl() {
        run(KernelFeature.TC_DROP, PacketFilterKernelTest.class, "filterOfTrafficControl");
    }

    @Test
    void vrf() {
        run(KernelFeature.VRF, RouteSurveyKernelTest.class, "uplinkInAVrf");
    }

    @Test
    void vlanFiltering() {
        run(KernelFeature.VLAN_FILTERING, DeviceKeeperKernelTest.class, "filtering");
    }

    private static void run(KernelFeature feature, Class<?> tests, String methodPrefix) {
        feature.require();
        PostDiscoveryFilter methods =
                test -> FilterResult.includedIf(test.getDisplayName().startsWith(methodPrefix));
        SummaryGeneratingListener listener = new SummaryGeneratingListener();

        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selectClass(tests))
                                .filters(methods)
                                .build(),
                        listener);

        TestExecutionSummary summary = listener.getSummary();
        assertThat(summary.getFailures())
                .extracting(TestExecutionSummary.Failure::getException)
                .isEmpty();
        assertThat(summary.getTestsSucceededCount()).isPositive().isEqualTo(summary.getTestsFoundCount());
    }
}
