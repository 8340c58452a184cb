package io.fastdp.policy.feature;

import com.google.common.collect.Sets;
import io.fastdp.controller.attach.AttachedContainers;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.policy.enforcement.ContainerBridgePort;
import io.fastdp.policy.enforcement.PolicyHost;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Reports this node's containers to network policy enforcement.
 *
 * @param search starts a scan for the containers that are attached to the bridge; it runs the given callback after the
 *     listeners of {@code attached} have received the result
 */
record PolicyContainers(AttachedContainers attached, Consumer<Runnable> search) implements PolicyHost.Containers {
    @Override
    public CompletionStage<Boolean> subscribe(Consumer<List<ContainerBridgePort>> listener) {
        attached.follow(all -> listener.accept(all.stream().map(this::port).toList()));
        CompletableFuture<Boolean> listed = new CompletableFuture<>();
        search.accept(() -> listed.complete(true));
        // The listener is subscribed, so a late list of containers is not a failure.
        return listed.completeOnTimeout(true, 10, TimeUnit.SECONDS);
    }

    private ContainerBridgePort port(Attachment container) {
        Set<InetAddress> allocated = attached.ownership().allocatedTo(container);
        return new ContainerBridgePort(
                container.hostIndex().value(),
                Sets.union(allocated, container.addresses()),
                Sets.difference(container.addresses(), allocated),
                container.pod().map(pod -> new ContainerBridgePort.PodId(pod.namespace(), pod.name(), pod.uid())),
                container.isManual());
    }
}
