package io.fastdp.guard;

import com.google.common.collect.SetMultimap;
import com.google.common.collect.TreeMultimap;
import io.fastdp.base.concurrent.Threads;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.base.text.Abridged;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.guard.owner.Address;
import io.fastdp.guard.table.PortAddress;
import io.fastdp.netlink.route.LinkIndex;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the containers that claim others' addresses, and lists them among the agent's problems. Not thread-safe. */
final class ClaimReporter {
    /** The maximum number of containers that are named, and of addresses for each, so that the status stays short. */
    private static final int SHOWN = 3;

    private static final String CAUSE = "source guard: claim ";
    private static final Logger LOG = LoggerFactory.getLogger(ClaimReporter.class);

    private final OpenProblems problems;
    private final Function<Attachment, Optional<String>> runtimeNames;
    private final Executor lookups = Threads.pool("fastdp-claimant", 1, Integer.MAX_VALUE);

    /** The names of the containers that are reported. Each is logged once, when its name is known. */
    private final Map<LinkIndex, CompletableFuture<String>> names = new HashMap<>();

    /** @param runtimeNames asks the container runtime for a container's name; may block */
    ClaimReporter(OpenProblems problems, Function<Attachment, Optional<String>> runtimeNames) {
        this.problems = problems;
        this.runtimeNames = runtimeNames;
    }

    /** Replaces the reported claims. */
    void report(Collection<PortAddress> claims, List<Attachment> containers) {
        SetMultimap<LinkIndex, Address> byPort = TreeMultimap.create();
        claims.forEach(each -> byPort.put(each.port(), each.address()));
        List<String> lines = new ArrayList<>();
        byPort.asMap().forEach((port, addresses) -> {
            Optional<Attachment> container = containers.stream()
                    .filter(each -> each.hostIndex().equals(port))
                    .findAny();
            String claim = " claims " + Abridged.join(addresses, SHOWN) + ", which another container or a node owns";
            CompletableFuture<String> name = names.computeIfAbsent(
                    port,
                    any -> CompletableFuture.supplyAsync(
                                    () -> name(port, container, container.flatMap(runtimeNames)), lookups)
                            .exceptionally(failure -> name(port, container, Optional.empty()))
                            .whenComplete((known, failure) -> LOG.warn("Source guard: {}{}", known, claim)));
            lines.add(name.getNow(name(port, container, Optional.empty())) + claim);
        });
        names.keySet().retainAll(byPort.keySet());
        if (lines.size() > SHOWN + 1) {
            lines.set(
                    SHOWN,
                    (lines.size() - SHOWN) + " more containers claim addresses that they do not own: 'fastdp events'");
        }
        for (int i = 0; i <= SHOWN; i++) {
            if (i < lines.size()) {
                problems.report(CAUSE + i, ProblemCode.ADDRESS_CLAIM_REFUSED, lines.get(i));
            } else {
                problems.resolve(CAUSE + i);
            }
        }
    }

    private static String name(LinkIndex port, Optional<Attachment> container, Optional<String> atRuntime) {
        return container.map(each -> each.describe(atRuntime)).orElse("the container behind interface " + port.value());
    }
}
