package io.fastdp.policy;

import io.fastdp.policy.model.PodSelector;
import io.fastdp.policy.model.PortName;
import io.fastdp.policy.table.ContentHash;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;

/**
 * The definition of an nftables set that network policy rules match against, and whose elements change with the
 * cluster's pods. The set holds either the addresses of the pods that label selectors match, or the address, protocol
 * and number of named pod ports. Rules with equal definitions share one set. Immutable.
 */
sealed interface PodSetDefinition {
    /** The prefix of the set's name. */
    String prefix();

    /** Strings that identify this definition, from which the set's name is hashed. */
    List<String> parts();

    /** The name of its sets, without their family. */
    default String name() {
        return prefix() + "-" + ContentHash.of(parts());
    }

    /** The addresses of pods that match any of the selectors, which are sorted by their text. */
    record Selected(List<PodSelector> any) implements PodSetDefinition {
        public Selected {
            any = any.stream()
                    .distinct()
                    .sorted(Comparator.comparing(PodSelector::toString))
                    .toList();
        }

        @Override
        public String prefix() {
            return "pods";
        }

        @Override
        public List<String> parts() {
            return any.stream().flatMap(each -> each.parts().stream()).toList();
        }
    }

    /**
     * Address, protocol and port of pods that have a port with any of the names.
     *
     * @param local whether only pods of this node are included
     */
    record Named(SortedSet<PortName> any, boolean local) implements PodSetDefinition {
        @Override
        public String prefix() {
            return local ? "local-named" : "named";
        }

        @Override
        public List<String> parts() {
            List<String> parts = new ArrayList<>();
            any.forEach(each -> parts.addAll(List.of(each.protocol().name(), each.name())));
            return parts;
        }
    }
}
