package io.fastdp.controller.shares;

import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.base.retry.SupervisedLoop;
import io.fastdp.netlink.NetlinkKernel;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Holds containers to their shares of the kernel's tables and queues, on the thread {@code fastdp-shares}. The kernel has
 * no rule for that until a container exceeds its share, so packets cost nothing more while all containers behave.
 */
public final class ShareEnforcer implements Closeable {
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final String CONSEQUENCE = "a container that exceeds its share of the node can disturb the others";
    private static final String CAUSE = "shares";

    private final List<Share> shares;
    private final OpenProblems problems;
    private final SupervisedLoop loop;

    /** One resource of the kernel. */
    interface Share extends AutoCloseable {
        /** Called once a second. */
        void check() throws IOException;

        @Override
        default void close() {}
    }

    private ShareEnforcer(List<Share> shares, OpenProblems problems) {
        this.shares = shares;
        this.problems = problems;
        this.loop = new SupervisedLoop("shares", CONSEQUENCE, problems);
    }

    public static ShareEnforcer start(
            NetlinkKernel kernel, ExceededShares exceeded, PortThrottle.Misses misses, OpenProblems problems) {
        var enforcer = new ShareEnforcer(
                List.of(
                        new ConntrackShare(kernel, exceeded),
                        new NeighbourShare(kernel, exceeded),
                        new PortThrottle(kernel, exceeded, misses)),
                problems);
        enforcer.loop.start(
                enforcer::run,
                error -> problems.report(CAUSE, ProblemCode.KERNEL_PROGRAMMING, CONSEQUENCE + ": " + error),
                () -> INTERVAL);
        return enforcer;
    }

    private void run() throws IOException {
        while (loop.nextRound()) {
            List<String> errors = new ArrayList<>();
            for (Share each : shares) {
                try {
                    each.check();
                } catch (IOException e) {
                    errors.add(e.getMessage());
                }
            }
            if (!errors.isEmpty()) {
                throw new IOException(String.join("; ", errors));
            }
            problems.resolve(CAUSE);
            loop.pause(INTERVAL);
        }
    }

    @Override
    public void close() {
        if (loop.stopAndJoin(INTERVAL.multipliedBy(2))) {
            shares.forEach(Share::close);
        }
    }
}
