package io.fastdp.cni;

import io.fastdp.base.concurrent.Threads;
import io.fastdp.base.file.AgentFile;
import io.fastdp.base.file.AtomicFile;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.attach.AttachmentService;
import io.fastdp.controller.state.BootId;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Releases the IP addresses of pods that did not return after a host reboot. The container runtime may have forgotten
 * those pods, and would then never send a CNI DEL for them.
 *
 * <p>Two kinds of addresses are kept, because the agent cannot tell whether their containers are running. These are
 * addresses that no container runtime requested, and addresses that the CNI IPAM plugin {@code weave-ipam} allocated
 * for the networks of other CNI plugins.
 */
public final class StaleAddressCleaner implements Closeable {
    /** The time that a runtime is given to restart its containers. */
    private static final Duration GRACE_PERIOD = Duration.ofSeconds(60);

    private static final Logger LOG = LoggerFactory.getLogger(StaleAddressCleaner.class);

    private final AttachmentService attachments;
    private final RuntimeIdentifiers identifiers;
    private final Path bootIdFile;
    private final String bootId;
    private final Duration gracePeriod;
    private final Thread thread = Threads.of("fastdp-reboot", this::run);

    private StaleAddressCleaner(
            AttachmentService attachments,
            RuntimeIdentifiers identifiers,
            Path bootIdFile,
            String bootId,
            Duration gracePeriod) {
        this.attachments = attachments;
        this.identifiers = identifiers;
        this.bootIdFile = bootIdFile;
        this.bootId = bootId;
        this.gracePeriod = gracePeriod;
    }

    /**
     * Schedules the cleanup if the host was rebooted since an agent last ran here.
     *
     * @param dbPrefix the path prefix of the agent's state files
     */
    public static StaleAddressCleaner start(
            AttachmentService attachments, RuntimeIdentifiers identifiers, String dbPrefix) {
        return start(attachments, identifiers, dbPrefix, GRACE_PERIOD);
    }

    static StaleAddressCleaner start(
            AttachmentService attachments, RuntimeIdentifiers identifiers, String dbPrefix, Duration gracePeriod) {
        Path bootIdFile = AgentFile.BOOT_ID.path(dbPrefix);
        String bootId = BootId.read();
        String previousBootId = "";
        try {
            previousBootId =
                    Files.exists(bootIdFile) ? Files.readString(bootIdFile).strip() : "";
        } catch (IOException e) {
            LOG.debug("Cannot determine whether this host has rebooted: {}", e.toString());
        }
        StaleAddressCleaner cleaner =
                new StaleAddressCleaner(attachments, identifiers, bootIdFile, bootId, gracePeriod);
        if (previousBootId.isEmpty() || bootId.isEmpty()) {
            cleaner.saveBootId();
        } else if (!previousBootId.equals(bootId)) {
            cleaner.thread.start();
        }
        return cleaner;
    }

    private void run() {
        try {
            Thread.sleep(gracePeriod);
            releaseStale();
            saveBootId();
        } catch (InterruptedException e) {
            LOG.debug("The cleanup of addresses from before the reboot is left to the next agent");
        } catch (CniException e) {
            LOG.warn(
                    "Cannot release addresses from before the reboot; will retry at the agent's next start: {}",
                    e.text());
        }
    }

    private void releaseStale() throws CniException {
        if (attachments.addresses().isEmpty()) {
            return;
        }
        IpamClient addresses = IpamClient.of(attachments);
        Set<String> attached = CniFutures.await(attachments.ports().list()).stream()
                .map(Attachment::identifier)
                .flatMap(identifier -> identifier.stream())
                .collect(Collectors.toSet());
        int released = 0;
        for (String holder : addresses.owners()) {
            if (!attached.contains(holder) && identifiers.releaseIfOfEarlierBoot(holder, addresses)) {
                released++;
            }
        }
        if (released > 0) {
            LOG.info("Released the addresses of {} containers that did not return after the reboot", released);
        }
    }

    private void saveBootId() {
        try {
            AtomicFile.write(bootIdFile, bootId + "\n");
        } catch (IOException e) {
            LOG.warn("Cannot write {}: {}; addresses may leak at the next reboot", bootIdFile, e.toString());
        }
    }

    /** Cancels the cleanup, which the next agent then performs. */
    @Override
    public void close() {
        thread.interrupt();
    }
}
