package io.fastdp.direct;

import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.retry.SupervisedLoop;
import io.fastdp.direct.kernel.DirectKernel;
import io.fastdp.direct.path.DirectPaths;
import io.fastdp.netlink.NetlinkKernel;
import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the kernel state of direct routing after the agent was restarted without the flag. The node stops sending at
 * once, but goes on receiving for as long as a peer may still send. Thread-safe.
 */
public final class Retirement {
    private static final Logger LOG = LoggerFactory.getLogger(Retirement.class);

    private Retirement() {}

    /**
     * Returns empty if no earlier agent has left anything. Closing the result cancels the removal, which the next agent
     * then starts again.
     *
     * @param removed is called when nothing is left, at once if there was nothing
     */
    public static Optional<Closeable> start(NetlinkKernel kernel, OpenProblems problems, Runnable removed) {
        try {
            if (!DirectKernel.isInstalled(kernel)) {
                removed.run();
                return Optional.empty();
            }
            DirectKernel.stopSending(kernel);
        } catch (IOException e) {
            // What cannot be read may exist, so it is removed all the same.
            LOG.warn("Unable to look for the state of direct routing, or to stop it: {}", e.getMessage());
        }
        var loop = new SupervisedLoop("direct", "Unable to remove the rules and the port of direct routing", problems);
        loop.start(() -> remove(kernel, removed, loop), error -> {});
        return Optional.of(loop::stop);
    }

    private static void remove(NetlinkKernel kernel, Runnable removed, SupervisedLoop loop) throws IOException {
        if (loop.pause(DirectPaths.ACCEPT_LEASE)) {
            DirectKernel.remove(kernel);
            removed.run();
            LOG.info("Removed the rules and the port of direct routing, which is now off");
            loop.stop();
        }
    }
}
