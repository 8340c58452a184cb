package io.fastdp.docker;

import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.attach.AttachmentService;
import io.fastdp.dns.NameEntry;
import io.fastdp.ipam.AllocatorEvent;
import io.fastdp.ipam.AllocatorReply;
import io.fastdp.ipam.address.Cidr;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/**
 * Reports to the allocator which containers run, so that it can release the addresses that were requested with {@code
 * check-alive=true}. It never queries Docker: with socket activation, a query during Docker's shutdown would start it
 * again. Confined to the thread {@code fastdp-docker}; does not block.
 *
 * @param isKnownStopped false for a container that runs, and for all containers while Docker is unreachable
 */
record LivenessReporter(AttachmentService attachments, Predicate<String> isKnownStopped, Executor thread) {
    void report(String id, boolean running) {
        attachments.addresses().ifPresent(addresses -> {
            var _ = addresses.ask(n -> new AllocatorEvent.ContainerObserved(n, id, running));
        });
    }

    /** Reports all tracked containers that are stopped. After a failure, the next sweep catches up. */
    void sweep() {
        attachments.addresses().ifPresent(addresses -> {
            var _ = addresses
                    .ask(AllocatorEvent.ListContainers::new)
                    .thenAcceptAsync(
                            reply -> {
                                if (reply instanceof AllocatorReply.Listing tracked
                                        && tracked.owned().keySet().stream().anyMatch(this::isStopped)) {
                                    reportByInterface(tracked.owned());
                                }
                            },
                            thread);
        });
    }

    /** Docker does not know the containers of other runtimes, whose ids look the same. Their interfaces show that they run. */
    private void reportByInterface(Map<String, List<Cidr>> tracked) {
        var _ = attachments
                .ports()
                .list()
                .thenAcceptAsync(
                        attached -> tracked.forEach((id, addresses) -> {
                            if (isStopped(id)) {
                                report(id, attached.stream().anyMatch(each -> belongsTo(each, id, addresses)));
                            }
                        }),
                        thread);
    }

    private boolean isStopped(String id) {
        return NameEntry.isDockerId(id) && isKnownStopped.test(id);
    }

    private static boolean belongsTo(Attachment attachment, String id, List<Cidr> addresses) {
        return attachment.identifier().filter(id::equals).isPresent()
                || addresses.stream().map(Cidr::prefix).anyMatch(attachment.prefixes()::contains);
    }
}
