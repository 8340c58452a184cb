package io.fastdp.tests.lab.faults;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.SharedPair;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Unloads the openvswitch modules and prevents their loading until it is closed. It skips the test unless the lab has
 * its own kernel.
 */
public final class UnloadedKernelModule implements AutoCloseable {

    private static final String LOADER = "/proc/sys/kernel/modprobe";
    private static final String MODULES = "/lib/modules";

    private final String restore;

    private UnloadedKernelModule(String restore) {
        this.restore = restore;
    }

    public static UnloadedKernelModule hide(Path empty) {
        return hide(empty, "vport_vxlan", "openvswitch");
    }

    /** The same with these modules instead. */
    public static UnloadedKernelModule hide(Path empty, String... modules) {
        Environment.requireOwnKernel();
        SharedPair.Network.close();
        Lab.shell("modprobe -a vxlan sch_ingress cls_u32 act_mirred xfrm_user"); // none can be loaded later
        String loader = Lab.shell("cat " + LOADER).output().strip();
        unload(modules);
        Lab.shell("echo /bin/false >" + LOADER + "; mount --bind " + empty + " " + MODULES);
        return new UnloadedKernelModule("umount " + MODULES + "; echo " + loader + " >" + LOADER);
    }

    /** Blocks only these modules, by a rule for {@code modprobe}. All others can still be loaded. */
    public static UnloadedKernelModule block(String... modules) {
        Environment.requireOwnKernel();
        SharedPair.Network.close();
        unload(modules);
        String rules = "/etc/modprobe.d/fastdp-test-" + String.join("-", modules) + ".conf";
        Lab.shell("printf 'install %s /bin/false\\n' " + String.join(" ", modules) + " >" + rules)
                .orFail();
        return new UnloadedKernelModule("rm " + rules);
    }

    /** Unloads modules, which the kernel may load again. The lab must have its own kernel. */
    public static void unload(String... modules) {
        // Namespaces of earlier tests hold it for a moment longer than they can be seen.
        Await.until(
                "modules to be unused",
                Lab.COMMAND_LIMIT,
                () -> Lab.shell("cat /proc/modules").output(),
                () -> Stream.of(modules)
                        .allMatch(module -> Lab.shell("! grep -q '^" + module + " ' /proc/modules || rmmod " + module)
                                .succeeded()));
    }

    @Override
    public void close() {
        Lab.shell(restore + "; modprobe -a openvswitch vxlan vport-vxlan");
    }
}
