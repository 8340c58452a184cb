package io.fastdp.multicast;

import com.google.common.base.Stopwatch;
import com.google.common.collect.ImmutableMap;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.retry.SupervisedLoop;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.mesh.Mesh;
import io.fastdp.mesh.MeshView;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.PeerUid;
import io.fastdp.multicast.gossip.SubscriptionGossip;
import io.fastdp.multicast.group.CopyCounts;
import io.fastdp.multicast.group.HopFilter;
import io.fastdp.multicast.group.LocalMembers;
import io.fastdp.multicast.group.Subscription;
import io.fastdp.multicast.plan.AbsentAgents;
import io.fastdp.multicast.plan.FilterPlanner;
import io.fastdp.multicast.snoop.Snooper;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.sleeve.forwarder.SleeveForwarder;
import java.io.Closeable;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs multicast snooping on one node. It announces the memberships that {@link Snooper} learns. The thread {@code
 * fastdp-multicast} turns the peers' announcements into a {@link HopFilter}, and hands that to {@link Filters}.
 * Thread-safe.
 */
public final class MulticastSnooping implements Closeable {
    private static final Duration TICK = Duration.ofSeconds(1);

    private final NetlinkKernel kernel;
    private final OpenProblems problems;
    private final SupervisedLoop loop;
    private final Stopwatch clock = Stopwatch.createStarted();

    private volatile LocalMembers local = LocalMembers.UNKNOWN;
    private volatile MulticastStatus status =
            new MulticastStatus(local, ImmutableMap.of(), HopFilter.FLOOD, Optional.empty(), CopyCounts.ZERO);
    private volatile @Nullable Snooper snooper;

    /** Nothing is learnt or filtered until {@link #start}. */
    public MulticastSnooping(NetlinkKernel kernel, OpenProblems problems) {
        this.problems = problems;
        this.loop =
                new SupervisedLoop("multicast", "Multicast snooping has failed, so all groups are flooded", problems);
        this.kernel = kernel;
    }

    /**
     * Starts the threads. Call this once, before the mesh starts.
     *
     * @param self the run id of this agent
     * @param state supplies the current forwarding state, whose changes the caller reports to {@link #replan}
     */
    public void start(
            String bridge, Mesh mesh, PeerUid self, Supplier<ForwardingState> state, Optional<SleeveForwarder> sleeve) {
        SubscriptionGossip gossip = SubscriptionGossip.on(mesh, self, this::replan);
        snooper = Snooper.start(kernel, bridge, problems, members -> {
            local = members;
            gossip.announce(members.subscription());
        });
        loop.start(() -> run(mesh, gossip, state, sleeve), this::onFailure);
    }

    /** Makes the thread plan the filter again, because the mesh or the forwarding state has changed. Does not block. */
    public void replan() {
        loop.wake();
    }

    /** Returns the latest snapshot, without blocking. */
    public MulticastStatus status() {
        MulticastStatus last = status;
        return new MulticastStatus(local, last.peers(), last.filter(), last.kernelError(), last.copies());
    }

    private void run(
            Mesh mesh,
            SubscriptionGossip gossip,
            Supplier<ForwardingState> forwarding,
            Optional<SleeveForwarder> sleeve)
            throws InterruptedException {
        FilterPlanner planner = new FilterPlanner();
        try (Filters filters = new Filters(kernel, sleeve)) {
            while (loop.nextRound()) {
                MeshView view = mesh.view();
                ForwardingState state = forwarding.get();
                ImmutableMap<PeerName, Subscription> peers = AbsentAgents.mark(gossip.subscriptions(view), state);
                HopFilter filter = planner.plan(view, state, peers, clock.elapsed());
                filters.apply(filter, state, clock.elapsed());
                status = new MulticastStatus(local, peers, filter, filters.kernelError(), filters.copies());
                loop.awaitChange(TICK);
            }
        }
    }

    private void onFailure(String error) {
        status = new MulticastStatus(local, ImmutableMap.of(), HopFilter.FLOOD, Optional.of(error), status.copies());
    }

    /** Ends the filtering, so that this node floods all groups again. */
    @Override
    public void close() {
        Optional.ofNullable(snooper).ifPresent(Snooper::close);
        loop.stopAndJoin(TICK);
    }
}
