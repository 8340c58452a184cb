package io.fastdp.controller.kernel;

import io.fastdp.base.concurrent.Threads;
import io.fastdp.base.retry.ReceiveLoop;
import io.fastdp.netlink.NetlinkClosedException;
import io.fastdp.netlink.xfrm.PolicyRemovals;
import java.time.Duration;

/**
 * Watches for the removal of IPsec policies, for example by {@code ip xfrm policy flush}, and triggers an immediate
 * repair, since frames pass unencrypted without them. Runs on its own thread, {@code fastdp-policies}.
 */
final class IpsecPolicyWatch {
    private static final Duration RECEIVE_TIMEOUT = Duration.ofHours(1);

    private IpsecPolicyWatch() {}

    /**
     * Starts the thread, and returns a handle that ends it.
     *
     * @param removals closed by the watch
     * @param repair is called on that thread and must not block
     */
    static AutoCloseable start(PolicyRemovals removals, Runnable repair) {
        Threads.start("fastdp-policies", () -> run(removals, repair));
        return removals;
    }

    private static void run(PolicyRemovals removals, Runnable repair) {
        ReceiveLoop.run("Watching IPsec policies", NetlinkClosedException.class, () -> {
            if (removals.await(RECEIVE_TIMEOUT)) {
                repair.run();
            }
        });
    }
}
