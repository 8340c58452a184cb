package io.fastdp.controller.bridge;

import io.fastdp.controller.kernel.KernelProgrammer;
import io.fastdp.controller.kernel.KernelScheduler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * Schedules the tasks that repair the agent's network devices and addresses after other programs have changed them.
 * Each task runs periodically, and also shortly after a netlink notification reports such a change.
 */
public final class RepairScheduler {
    /** {@code ip address flush} repeats until no address is left, and would undo an immediate repair. */
    private static final Duration AFTER_ALARM = Duration.ofMillis(200);

    private RepairScheduler() {}

    /**
     * One repair.
     *
     * @param what its name in log messages
     * @param work returns whether it changed anything
     */
    public record Repair(String what, Callable<Boolean> work) {}

    /** Runs each repair as a task of its own on the programmer's thread, so that a failure does not stop the others. */
    public static void start(KernelProgrammer programmer, DeviceReconciler devices, List<Repair> repairs) {
        Function<Repair, KernelScheduler.KernelWork> run = repair -> () -> {
            if (!devices.isStopped() && repair.work().call()) {
                // The kernel drops a device's neighbours with its last address, or when it goes down.
                programmer.auditNeighbours();
            }
        };
        repairs.forEach(each -> programmer.scheduler().every(DeviceReconciler.INTERVAL, each.what(), run.apply(each)));
        AtomicBoolean alarmed = new AtomicBoolean();
        devices.onAlarm(() -> {
            if (!alarmed.getAndSet(true)) {
                programmer.scheduler().later(AFTER_ALARM, "alarm", () -> alarmed.set(false));
                repairs.forEach(each -> programmer.scheduler().later(AFTER_ALARM, each.what(), run.apply(each)));
            }
        });
    }
}
