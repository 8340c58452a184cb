package io.fastdp.ipam.service;

import io.fastdp.ipam.Allocator;
import io.fastdp.ipam.AllocatorChange;
import io.fastdp.ipam.AllocatorEvent;
import io.fastdp.ipam.AllocatorReply;
import io.fastdp.ipam.AllocatorSnapshot;
import io.fastdp.mesh.Mesh;
import io.fastdp.mesh.connection.MeshScheduler;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The work of the allocator's thread, on the loop of a simulated mesh and without a disk. */
public final class SimulatedAllocator {
    private final MeshScheduler scheduler;
    private final BatchProcessor.Callers callers = new BatchProcessor.Callers();
    private final List<BatchProcessor.Job> waiting = new ArrayList<>();
    private final AllocationGossip gossip;
    private final BatchProcessor work;
    private boolean stopped;

    public SimulatedAllocator(Allocator allocator, Mesh mesh, MeshScheduler scheduler) {
        this.scheduler = scheduler;
        gossip = new AllocationGossip(this::put, new ClockSkewDetector(scheduler::now));
        BatchProcessor.Outgoing outgoing =
                new BatchProcessor.Outgoing(gossip, mesh.channel(AllocationGossip.CHANNEL, gossip), callers);
        work = new BatchProcessor(allocator, new NoDisk(), outgoing, callers, scheduler::now);
        scheduler.schedule(AllocatorService.TICK, this::tick);
    }

    public void post(AllocatorEvent event) {
        put(BatchProcessor.Job.ours(event));
    }

    public CompletableFuture<AllocatorReply> allocate(String container) {
        long number = callers.number();
        post(new AllocatorEvent.Allocate(number, container, Optional.empty(), false));
        return callers.expect(number);
    }

    public void stop() {
        stopped = true;
    }

    private void tick() {
        if (!stopped) {
            post(new AllocatorEvent.Tick());
            scheduler.schedule(AllocatorService.TICK, this::tick);
        }
    }

    private void put(BatchProcessor.Job job) {
        if (waiting.isEmpty()) {
            scheduler.execute(this::turn);
        }
        waiting.add(job);
    }

    private void turn() {
        List<BatchProcessor.Job> jobs = List.copyOf(waiting);
        waiting.clear();
        if (!stopped) {
            work.processBatch(jobs);
            jobs.stream().filter(BatchProcessor.Job::isGossip).forEach(job -> gossip.taken());
        }
    }

    private static final class NoDisk implements AllocatorService.Store {
        @Override
        public void save(Collection<AllocatorChange> changes, Supplier<AllocatorSnapshot> all) {}

        @Override
        public void saveTargets(List<String> targets, Supplier<AllocatorSnapshot> all) {}

        @Override
        public void close() {}
    }
}
