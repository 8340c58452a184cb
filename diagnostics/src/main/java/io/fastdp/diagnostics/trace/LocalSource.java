package io.fastdp.diagnostics.trace;

import io.fastdp.controller.attach.ContainerDevice;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.diagnostics.lookup.ContainerDirectory;
import io.fastdp.netlink.NetlinkKernel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The container on this node, or the host itself, that the source argument of {@code fastdp trace} names. Immutable.
 *
 * @param name the name to display
 * @param interfaces the container's fastdp interfaces, the named one first; empty if the source is this host
 * @param bridge the name of the container bridge
 */
public record LocalSource(String name, List<ContainerDevice> interfaces, String bridge) {
    /**
     * Resolves a name, an address or a network namespace.
     *
     * @throws CannotTraceException if it is unknown or ambiguous, or not on this node
     */
    public static LocalSource resolve(
            NetlinkKernel kernel,
            String text,
            Tracer.Agent agent,
            ContainerDirectory directory,
            HostResourceNames defaults)
            throws IOException {
        try (TraceContextReader reader = new TraceContextReader(kernel, agent, directory, defaults)) {
            EndpointResolver.Endpoint source = reader.source(text, "");
            List<ContainerDevice> interfaces = new ArrayList<>();
            source.pod().ifPresent(pod -> {
                interfaces.add(pod);
                reader.ends()
                        .interfacesOf(pod)
                        .filter(each -> !each.equals(pod))
                        .forEach(interfaces::add);
            });
            return new LocalSource(source.name(), List.copyOf(interfaces), reader.bridge());
        }
    }
}
