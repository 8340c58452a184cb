package io.fastdp.diagnostics.loss;

import io.fastdp.controller.attach.ContainerDevice;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.route.Link;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Finds losses by reading the kernel's counters twice, on this node and in some of its containers. It holds no resources,
 * and does nothing between the readings. Needs {@code CAP_SYS_ADMIN}. For one thread at a time.
 */
public final class CounterWatch {
    private final NetlinkKernel kernel;
    private final Map<String, String> unsupported = new LinkedHashMap<>();
    private final Set<String> gonePorts = new LinkedHashSet<>();
    private final Reading node;
    private final Map<List<ContainerDevice>, Reading> containers = new LinkedHashMap<>();

    private record Reading(NamespaceCounters counters, DeviceDrops devices) {}

    /** Takes the first reading. The kernel must open its sockets in the namespace of the calling thread. */
    public CounterWatch(NetlinkKernel kernel, Collection<ContainerDevice> interfaces) throws IOException {
        this.kernel = kernel;
        this.node = readNode();
        for (List<ContainerDevice> container : interfaces.stream()
                .distinct()
                .collect(Collectors.groupingBy(ContainerDevice::namespace))
                .values()) {
            inside(container.get(0), this::readContainer).ifPresent(reading -> containers.put(container, reading));
        }
    }

    private Reading readNode() throws IOException {
        return new Reading(NamespaceCounters.ofNode(kernel, unsupported::put), DeviceDrops.ofNode(kernel));
    }

    private Reading readContainer() throws IOException {
        return new Reading(NamespaceCounters.ofContainer(), DeviceDrops.ofContainer(kernel));
    }

    /** Returns empty if the container has gone. */
    private <T> Optional<T> inside(ContainerDevice container, Callable<T> work) throws IOException {
        NetworkNamespace namespace;
        try {
            namespace = NetworkNamespace.ofPath(container.namespace());
        } catch (NetlinkException e) {
            if (!e.is(Errno.ENOENT, Errno.ESRCH, Errno.EINVAL)) {
                throw e;
            }
            gonePorts.add(container.port());
            return Optional.empty();
        }
        try (namespace) {
            return Optional.of(namespace.call(work));
        }
    }

    /**
     * Returns the losses since the first reading, the most relevant first.
     *
     * @param names returns a container's name, or empty to leave the container out
     */
    public List<Loss> losses(String nodeName, Function<ContainerDevice, Optional<String>> names) throws IOException {
        Reading now = readNode();
        List<Loss> losses = new ArrayList<>(now.counters().since(node.counters(), nodeName, true));
        losses.addAll(now.devices().since(node.devices(), CounterWatch::isShared, nodeName, true));
        for (Map.Entry<List<ContainerDevice>, Reading> each : containers.entrySet()) {
            ContainerDevice first = each.getKey().get(0);
            Optional<String> name = names.apply(first);
            if (name.isPresent()) {
                inside(first, () -> ofContainer(name.get(), each.getKey(), each.getValue(), now.devices()))
                        .ifPresent(losses::addAll);
            }
        }
        losses.sort(Loss.BY_RELEVANCE);
        return losses;
    }

    /** Leaves out the ports of single containers, and the agent's devices, whose filters drop frames on purpose. */
    private static boolean isShared(Link link) {
        return !link.name().startsWith(DeviceNames.PREFIX)
                && !(link.isOfKind("veth") && link.master().isPresent());
    }

    private List<Loss> ofContainer(String name, List<ContainerDevice> interfaces, Reading before, DeviceDrops ports)
            throws IOException {
        Reading now = readContainer();
        List<Loss> losses = new ArrayList<>(now.counters().since(before.counters(), name, false));
        for (ContainerDevice each : interfaces) {
            Optional<Link> inner = now.devices().link(each.device());
            Optional<Link> outer = ports.link(each.port());
            if (inner.isEmpty() || outer.isEmpty()) {
                continue;
            }
            losses.addAll(now.devices().since(before.devices(), inner.get()::equals, name, false));
            losses.addAll(ports.since(node.devices(), outer.get()::equals, name, false));
            int own = inner.get().mtu();
            int port = outer.get().mtu();
            long unsent = own > port
                    ? now.devices().unsentSince(before.devices(), each.device())
                    : ports.unsentSince(node.devices(), each.port());
            if (own != port && unsent > 0 && inner.get().isRunning()) {
                String detail = "its MTU is " + own + " and that of its port is " + port;
                losses.add(new Loss(LossCause.MTU_MISMATCH, name, detail, List.of(), unsent, false));
            }
        }
        return losses;
    }

    /** Returns the kinds of counters that this kernel lacks, each with the reason. */
    public Map<String, String> unsupported() {
        return Collections.unmodifiableMap(unsupported);
    }

    /** Says which counters could not be read, and why. */
    public List<String> notSeen() {
        List<String> lines = new ArrayList<>();
        unsupported.forEach((what, why) -> lines.add(what + ", because " + why));
        gonePorts.forEach(port -> lines.add("the counters of the container behind " + port + ", which has gone"));
        return lines;
    }
}
