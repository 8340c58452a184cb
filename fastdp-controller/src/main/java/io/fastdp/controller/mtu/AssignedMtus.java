package io.fastdp.controller.mtu;

import com.google.common.base.Splitter;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import com.google.common.collect.TreeMultimap;
import com.google.common.primitives.Ints;
import io.fastdp.base.file.IoReason;
import io.fastdp.base.file.StateFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The MTUs that this agent or its predecessors may have left on containers. Any other MTU is a container's own. The bridge's
 * MTU does not tell them apart after the bridge was recreated, after an interrupted change, or for a container that a change
 * has missed. Confined to one thread.
 *
 * <p>Each line of the file has an MTU. A port's name follows if only that port's container may have it.
 */
final class AssignedMtus {
    private static final Logger LOG = LoggerFactory.getLogger(AssignedMtus.class);

    private final StateFile file;
    private final Set<Integer> common = new TreeSet<>();

    /** The earlier MTUs of the containers that a change has missed, by the names of their ports. */
    private final SetMultimap<String, Integer> missed = TreeMultimap.create();

    private String saved;

    AssignedMtus(Path path) {
        file = new StateFile(path);
        saved = file.read()
                .map(content -> new String(content, StandardCharsets.UTF_8))
                .orElse("");
        saved.lines().map(Splitter.on(' ')::splitToList).forEach(this::restore);
    }

    private void restore(List<String> words) {
        Integer mtu = Ints.tryParse(words.get(0));
        if (mtu != null && words.size() == 1) {
            common.add(mtu);
        } else if (mtu != null) {
            missed.put(words.get(1), mtu);
        }
    }

    /** Records the beginning of a change. */
    void begin(int from, int to) {
        common.addAll(List.of(from, to));
        save();
    }

    /** The MTUs to replace with {@code mtu} in the container behind this port. */
    Set<Integer> outdated(String port, int mtu) {
        return Sets.difference(Sets.union(common, missed.get(port)), Set.of(mtu))
                .immutableCopy();
    }

    /** Records that no container has an outdated MTU, except perhaps those behind these ports. */
    void complete(int mtu, Collection<String> missedPorts) {
        missed.keySet().retainAll(missedPorts);
        missedPorts.forEach(port -> missed.replaceValues(port, outdated(port, mtu)));
        common.clear();
        common.add(mtu);
        save();
    }

    boolean hasMissed() {
        return !missed.isEmpty();
    }

    private void save() {
        StringBuilder text = new StringBuilder();
        common.forEach(mtu -> text.append(mtu).append('\n'));
        missed.forEach((port, mtu) -> text.append(mtu).append(' ').append(port).append('\n'));
        if (!saved.contentEquals(text)) {
            saved = text.toString();
            try {
                file.write(saved.getBytes(StandardCharsets.UTF_8));
            } catch (IOException e) {
                // The MTU must change all the same, and the writer of state.json reports a disk that fails.
                LOG.debug("Cannot write {}: {}", file.path(), IoReason.of(e));
            }
        }
    }
}
