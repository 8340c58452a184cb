package io.fastdp.controller.mtu;

import com.google.common.base.Joiner;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import com.google.common.primitives.Ints;
import io.fastdp.controller.state.StateFile;
import io.fastdp.netlink.IoReason;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The MTUs that this agent or its predecessors may have left on containers. Any other MTU is a container's own. The bridge's
 * MTU does not tell them apart after the bridge was recreated, or after an interrupted change. Confined to one thread.
 */
final class AssignedMtus {
    private static final Logger LOG = LoggerFactory.getLogger(AssignedMtus.class);

    private final StateFile file;
    private Set<Integer> values;

    AssignedMtus(Path path) {
        file = new StateFile(path);
        values = file.read().stream()
                .flatMap(content -> new String(content, StandardCharsets.UTF_8).lines())
                .flatMap(line -> Stream.ofNullable(Ints.tryParse(line)))
                .collect(Collectors.toSet());
    }

    /** Records the beginning of a change, and returns the MTUs to replace. */
    Set<Integer> begin(int from, int to) {
        save(ImmutableSet.<Integer>builder().addAll(values).add(from, to).build());
        return Sets.difference(values, Set.of(to));
    }

    void complete(int mtu) {
        save(Set.of(mtu));
    }

    private void save(Set<Integer> next) {
        if (!next.equals(values)) {
            values = next;
            try {
                file.write((Joiner.on('\n').join(next) + "\n").getBytes(StandardCharsets.UTF_8));
            } catch (IOException e) {
                // The MTU must change all the same, and the writer of state.json reports a disk that fails.
                LOG.debug("Cannot write {}: {}", file.path(), IoReason.of(e));
            }
        }
    }
}
