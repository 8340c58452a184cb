package io.fastdp.controller.addressing;

import io.fastdp.base.file.AtomicFile;
import io.fastdp.controller.attach.Attacher;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.gateway.HostGateway;
import io.fastdp.controller.kernel.KernelScheduler;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Span;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the bridge's old IP addresses after the operator has changed the range from which containers get addresses.
 * The former range may now be in use elsewhere, so the bridge must not keep addresses and routes in it. The removal
 * waits until no local container uses that range; meanwhile a file records the range. Confined to the thread of the
 * {@link KernelScheduler}.
 */
final class FormerRangeCleanup implements KernelScheduler.KernelWork {
    private static final Logger LOG = LoggerFactory.getLogger(FormerRangeCleanup.class);

    private final Path file;
    private final Cidr range;
    private final Attacher attacher;
    private final HostGateway gateway;
    private boolean warned;

    /**
     * Changes nothing yet.
     *
     * @param file the file that holds the former range
     * @param range the current allocation range
     */
    FormerRangeCleanup(Path file, Cidr range, Attacher attacher, HostGateway gateway) {
        this.file = file;
        this.range = range;
        this.attacher = attacher;
        this.gateway = gateway;
    }

    /** Records the saved range as the former one, if it differs from the current range. */
    void saved(Span universe) {
        if (!universe.equals(Span.of(range))) {
            try {
                AtomicFile.write(file, universe.asCidr().map(Cidr::toString).orElse("") + "\n");
            } catch (IOException e) {
                LOG.warn("Addresses of {} stay on the bridge: cannot write {}: {}", universe, file, e.toString());
            }
        }
    }

    @Override
    public void run() throws IOException {
        Optional<Cidr> former = former();
        if (former.isEmpty()) {
            return;
        }
        Cidr gone = former.get();
        List<Attachment> users =
                attacher.list().stream().filter(each -> isOf(gone, each)).toList();
        if (users.isEmpty()) {
            gateway.hideAll(attacher, address -> isOf(gone, address.address(), address.prefixLength()));
            Files.delete(file);
        } else if (!warned) {
            LOG.warn(
                    "Containers have addresses of the former range {}, so the bridge keeps its own: {}",
                    gone,
                    users.stream()
                            .map(each -> each.identifier().orElse(each.hostLink()))
                            .toList());
            warned = true;
        }
    }

    private Optional<Cidr> former() throws IOException {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        String text = Files.readString(file).strip();
        return text.isEmpty() ? Optional.empty() : Optional.of(Cidr.parse(text));
    }

    private boolean isOf(Cidr gone, Attachment container) {
        return Ipv6Range.assigned(container.prefixes()).stream()
                        .anyMatch(each -> isOf(gone, each.address(), each.prefixLength()))
                || container
                        .remembered()
                        .filter(address -> isOf(gone, address, 0))
                        .isPresent();
    }

    /**
     * Whether an address belongs to the former range. If that range lies within the current one, the prefix length
     * decides: with a route to that part alone, the bridge would masquerade traffic that containers of the whole range
     * send there.
     */
    private boolean isOf(Cidr gone, InetAddress address, int length) {
        boolean narrower = length == gone.prefixLength() && length > range.prefixLength();
        return address instanceof Inet4Address ip && gone.contains(ip) && (narrower || !range.contains(ip));
    }
}
