package io.fastdp.tests.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.faults.UnloadedKernelModule;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import org.junit.jupiter.api.Test;

/** Runs {@code fastdp kube-init} on a node whose kernel finds its modules, although the pod's modprobe does not. */
@Thorough
@OnKernel(LabKernel.FULL_GUEST)
class KubeInitIT {
    @Test
    void onlyAModuleThatTheKernelCannotLoadIsReported() {
        UnloadedKernelModule blocked = UnloadedKernelModule.block("vport_vxlan", "vxlan", "openvswitch");
        try (blocked) {
            assertThat(errorsOfInit()).contains("no module openvswitch", "no module vxlan");
        }
        UnloadedKernelModule.unload("vport_vxlan", "vxlan", "openvswitch");
        try {
            assertThat(errorsOfInit()).doesNotContain("no module");
        } finally {
            Lab.shell("modprobe vport-vxlan");
        }
    }

    private static String errorsOfInit() {
        try (Lab lab = Lab.open()) {
            String script = "mount -t tmpfs none /lib/modules; HOST_ROOT=%s %s kube-init"
                    .formatted(lab.directory("host"), Environment.program());
            return lab.node(1)
                    .run("unshare", "--mount", "sh", "-ec", script)
                    .orFail()
                    .errors();
        }
    }
}
