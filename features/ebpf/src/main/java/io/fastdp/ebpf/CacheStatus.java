package io.fastdp.ebpf;

import io.fastdp.base.text.Plural;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A snapshot of the connection cache on a node that has it turned on. Immutable.
 *
 * @param error the kernel's error, in the state {@link State#KERNEL_ERROR}
 * @param containers the containers whose connections may be cached
 * @param excluded the containers that are left out, because their port has a qdisc or a foreign program, is being
 *     captured, or is no veth
 * @param cards the names of the network cards that have the programs
 * @param filteredCards those of them whose received packets are not cached, because they have foreign ingress filters
 * @param servesEncrypted whether the tunnel ports have programs, which serve the encrypted paths
 */
public record CacheStatus(
        State state,
        Optional<String> error,
        int containers,
        int excluded,
        List<String> cards,
        List<String> filteredCards,
        boolean servesEncrypted,
        CacheTraffic traffic) {

    /** Whether the cache works, or why it does not. */
    public enum State {
        ON,
        STARTING,
        NO_TCX,
        NO_LINUX_BRIDGE,

        KERNEL_ERROR
    }

    /** The state in words, for the status page and the log. */
    public String summary() {
        return switch (state) {
            case ON ->
                "on for " + Plural.of(containers, "container")
                        + reach()
                        + (excluded == 0 ? "" : "; " + excluded + " excluded")
                        + (filteredCards.isEmpty()
                                ? ""
                                : "; only sending on " + String.join(" and ", filteredCards)
                                        + ", because of ingress filters");
            case STARTING -> "starting";
            case NO_TCX -> "off, because it needs Linux 6.6 or later";
            case NO_LINUX_BRIDGE -> "off, because it needs a Linux bridge; remove --no-bridged-fastdp";

            case KERNEL_ERROR -> "off, because of an error: " + error.orElse("unknown");
        };
    }

    private String reach() {
        List<String> paths = new ArrayList<>(cards);
        if (servesEncrypted) {
            paths.add("encrypted paths");
        }
        return paths.isEmpty() ? ", within this node" : ", over " + String.join(" and ", paths);
    }

    static CacheStatus off(State state, Optional<String> error) {
        return new CacheStatus(state, error, 0, 0, List.of(), List.of(), false, CacheTraffic.NONE);
    }
}
