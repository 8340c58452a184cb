package io.fastdp.tests.lab.faultplan.cluster;

import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.faultplan.cluster.Violation.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The running containers, at most one in each slot. Like a container runtime, it repeats cleanups that have failed. */
public final class Containers {
    private final FaultCluster cluster;
    private final Map<String, Container> running = new TreeMap<>();
    private final List<Container> unreleased = new ArrayList<>();
    private final List<Container> stillNamed = new ArrayList<>();
    private final List<Container> ended = new ArrayList<>();
    private int created;

    Containers(FaultCluster cluster) {
        this.cluster = cluster;
    }

    public List<Container> all() {
        return List.copyOf(running.values());
    }

    public List<Container> on(Host host) {
        return all().stream().filter(each -> each.host() == host).toList();
    }

    public Optional<Container> in(String slot) {
        return Optional.ofNullable(running.get(slot));
    }

    public List<String> freeSlots() {
        return FaultCluster.SLOTS.stream()
                .filter(slot -> !running.containsKey(slot))
                .toList();
    }

    /** Creates a container that is not attached yet. */
    public Container create(String slot, Host host, Attachment attachment) {
        created++;
        return new Container(slot, slot + created, host, attachment);
    }

    /** Attaches a new container, and returns whether that has worked. A container that is refused is removed. */
    public boolean start(Container container, Optional<String> address) {
        CommandResult result = container.attach(address);
        if (!result.succeeded()) {
            cluster.journal().note("  refused: " + result.toString().replaceAll("\\s+", " "));
            remove(container);
            return false;
        }
        container.onAttached();
        cluster.journal().note("  " + container);
        for (Container other : all()) {
            cluster.violations()
                    .expect(
                            !other.address().equals(container.address()),
                            Kind.DUPLICATE_ADDRESS,
                            container + " and " + other);
        }
        cluster.traffic().watch(container);
        cluster.probes().add(container);
        running.put(container.slot(), container);
        return true;
    }

    /** Detaches a container, and then destroys it. */
    public void remove(Container container) {
        end(container, true);
    }

    /** Destroys a container. Its address is not released before {@link #catchUp}. */
    public void kill(Container container) {
        end(container, false);
    }

    private void end(Container container, boolean detach) {
        cluster.traffic().disconnect(container);
        if (running.remove(container.slot(), container) && !container.unregisterName()) {
            stillNamed.add(container);
        }
        if (!detach || !container.release()) {
            unreleased.add(container);
        }
        container.destroy();
        ended.add(container);
    }

    /** Names that were added by hand are saved, so a restored disk has some that were removed since. */
    public void onDiskRestored(Host host) {
        ended.stream().filter(each -> each.host() == host).forEach(stillNamed::add);
    }

    /** Makes the calls that agents have missed, and returns whether all cleanups are done. All agents must run. */
    public boolean catchUp() {
        unreleased.removeIf(Container::release);
        stillNamed.removeIf(Container::unregisterName);
        all().forEach(Container::registerName);
        return unreleased.isEmpty() && stillNamed.isEmpty();
    }
}
