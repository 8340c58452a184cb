package io.fastdp.fixed.pod;

import com.google.common.collect.Lists;
import com.google.common.collect.Multimap;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Sets;
import io.fastdp.base.text.Abridged;
import io.fastdp.controller.attach.PodRef;
import io.fastdp.fixed.gossip.Holder;
import io.fastdp.ipam.address.Ipv4;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Gives an address to at most one living pod, or to two launcher pods of one virtual machine. It reads the table, verifies that the last holders
 * are gone, and replaces one by compare-and-swap. A pod that is gone never returns, so nothing can invalidate that check except a change of the
 * table. Entries are never released. Blocks on the API server; thread-safe.
 */
public final class Arbiter {
    private static final int MAX_CONFLICTS = 20;
    private static final int MAX_NAMED = 3;
    private static final Pattern ENTRY = Pattern.compile("([^/ ]+)/([^/ ]+) (\\S+) (\\S+)");

    /** Ends the key of an address's second entry. The table names both launchers, because either one may outlive the other. */
    private static final String SECOND = "-second";

    private final Random random = new Random();
    private final PodApi cluster;
    private final Supplier<List<Holder>> holders;

    /** Creates an arbiter that also respects what the nodes announce, such as explicit claims. */
    public Arbiter(PodApi cluster, Supplier<List<Holder>> holders) {
        this.cluster = cluster;
        this.holders = holders;
    }

    /**
     * Makes one attempt. A repeated call returns the same address.
     *
     * @throws Refusal if all addresses are taken
     */
    public Grant claim(AddressRequest request) throws IOException {
        String entry = request.pod() + " " + request.pod().uid() + " " + request.interfaceName();
        for (int conflicts = 0; conflicts < MAX_CONFLICTS; conflicts++) {
            PodApi.Table table = cluster.table();
            Choice choice = new Attempt(request, entry, table).choose();
            if (entry.equals(table.entries().get(choice.key())) || cluster.compareAndSet(table, choice.key(), entry)) {
                return choice.grant();
            }
        }
        throw new IOException("too many pods are claiming fixed addresses at once");
    }

    static Optional<PodRef> podOf(String entry) {
        Matcher fields = ENTRY.matcher(entry);
        return fields.matches()
                ? Optional.of(new PodRef(fields.group(1), fields.group(2), fields.group(3)))
                : Optional.empty();
    }

    private static Optional<PodRef> namedPod(Holder holder) {
        return holder.use().pod().filter(it -> !it.name().isEmpty());
    }

    private static List<String> keys(long address) {
        return List.of(Ipv4.format(address), Ipv4.format(address) + SECOND);
    }

    /** A grant, and the key under which the table records it. */
    private record Choice(Grant grant, String key) {}

    /** What an earlier holder means for a request. */
    private enum Standing {
        GONE,
        SAME_GUEST,
        RIVAL
    }

    /** The decision on one version of the table. It asks the API server once about each pod. */
    private final class Attempt {
        private final AddressRequest request;
        private final String entry;
        private final PodApi.Table table;
        private final Multimap<Long, Holder> announced =
                Multimaps.index(holders.get(), each -> Ipv4.toLong(each.use().address()));
        private final Map<PodRef, Standing> standings = new HashMap<>();

        Attempt(AddressRequest request, String entry, PodApi.Table table) {
            this.request = request;
            this.entry = entry;
            this.table = table;
        }

        Choice choose() throws IOException {
            List<String> taken = new ArrayList<>();
            for (long address : candidates()) {
                Optional<String> rival = rival(address);
                Optional<String> key = rival.isEmpty() ? freeKey(address) : Optional.empty();
                if (key.isPresent()) {
                    Set<PodRef> others = others(address);
                    Set<PodRef> gone = Sets.filter(others, each -> standings.get(each) == Standing.GONE);
                    return new Choice(
                            new Grant(Ipv4.ofLong(address), request.pod(), gone, gone.size() < others.size()),
                            key.get());
                }
                taken.add(Ipv4.format(address) + " is held by "
                        + rival.orElse("two other launcher pods of this virtual machine"));
            }
            throw Refusal.taken(Abridged.join(taken, MAX_NAMED, "; "));
        }

        /** The target of a migration needs its guest's address, even if its list has free ones. */
        private List<Long> candidates() throws IOException {
            if (request.guest().filter(PodApi.Guest::isIncoming).isPresent()) {
                String workload = Candidates.workload(request.pod());
                List<Long> used = new ArrayList<>(Sets.filter(Candidates.known(table, announced), request::contains));
                used.sort(Comparator.comparing(address ->
                        others(address).stream().map(Candidates::workload).noneMatch(workload::equals)));
                for (long address : used) {
                    if (isOfThisGuest(address)) {
                        return List.of(address);
                    }
                }
            }
            return Candidates.of(request, entry, table, announced, random);
        }

        private boolean isOfThisGuest(long address) throws IOException {
            for (PodRef each : others(address)) {
                if (standing(each) == Standing.SAME_GUEST) {
                    return true;
                }
            }
            return keys(address).stream().map(this::recorded).anyMatch(entry::equals);
        }

        /** The other pods that the table or a node names for an address. */
        private Set<PodRef> others(long address) {
            return Stream.concat(
                            keys(address).stream().map(key -> podOf(recorded(key))),
                            announced.get(address).stream().map(Arbiter::namedPod))
                    .flatMap(Optional::stream)
                    .filter(each -> !each.isSame(request.pod()))
                    .collect(Collectors.toSet());
        }

        /** Finds a living holder. The table names neither explicit claims nor pods that are older than the fixed range. */
        private Optional<String> rival(long address) throws IOException {
            for (String recorded : Lists.transform(keys(address), this::recorded)) {
                Optional<PodRef> pod = podOf(recorded);
                if (pod.isEmpty() && !recorded.isEmpty() && !recorded.equals(entry)) {
                    return Optional.of("a malformed entry in the ConfigMap " + KubernetesPodApi.TABLE);
                }
                if (pod.isPresent() && !recorded.equals(entry) && standing(pod.get()) == Standing.RIVAL) {
                    return Optional.of("pod " + pod.get());
                }
            }
            for (Holder each : announced.get(address)) {
                Optional<PodRef> pod = namedPod(each);
                boolean blocks = pod.isEmpty()
                        ? !each.use().isFixed()
                        : !pod.get().isSame(request.pod()) && standing(pod.get()) == Standing.RIVAL;
                if (blocks) {
                    return Optional.of((pod.isPresent() ? "pod " : "") + each);
                }
            }
            return Optional.empty();
        }

        /** Call this after {@link #rival} has found none. */
        private Optional<String> freeKey(long address) {
            return keys(address).stream()
                    .filter(key -> recorded(key).equals(entry))
                    .findFirst()
                    .or(() -> keys(address).stream()
                            .filter(key ->
                                    podOf(recorded(key)).map(standings::get).orElse(Standing.GONE) == Standing.GONE)
                            .findFirst());
        }

        private String recorded(String key) {
            return table.entries().getOrDefault(key, "");
        }

        /** Another interface of the asking pod is a rival. */
        private Standing standing(PodRef holder) throws IOException {
            Standing known = standings.get(holder);
            if (known == null) {
                known = cluster.living(holder)
                        .map(pod -> request.sharesWith(pod) && !holder.isSame(request.pod())
                                ? Standing.SAME_GUEST
                                : Standing.RIVAL)
                        .orElse(Standing.GONE);
                standings.put(holder, known);
            }
            return known;
        }
    }
}
