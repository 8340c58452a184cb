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
final class IpsecPolicyWatch implements AutoCloseable {
    private static final Duration RECEIVE_TIMEOUT = Duration.ofHours(1);

    private final PolicyRemovals removals;
    private final Runnable repair;
    private final Thread thread = Threads.of("fastdp-policies", this::run);

    private IpsecPolicyWatch(PolicyRemovals removals, Runnable repair) {
        this.removals = removals;
        this.repair = repair;
    }

    /**
     * Starts the thread.
     *
     * @param removals closed by the watch
     * @param repair is called on that thread and must not block
     */
    static IpsecPolicyWatch start(PolicyRemovals removals, Runnable repair) {
        IpsecPolicyWatch watch = new IpsecPolicyWatch(removals, repair);
        watch.thread.start();
        return watch;
    }

    private void run() {
        ReceiveLoop.run("Watching IPsec policies", NetlinkClosedException.class, () -> {
            if (removals.await(RECEIVE_TIMEOUT)) {
                repair.run();
            }
        });
    }

    @Override
    public void close() {
        removals.close();
    }
}
