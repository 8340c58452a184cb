package io.fastdp.fixed.pod;

import io.fastdp.controller.attach.PodRef;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Supplier;

/** An API server in memory. A hook runs before and after each request, where a test can fail it or run other requests. */
final class SimulatedPodApi implements PodApi {
    final Map<String, PodRef> pods = new TreeMap<>();
    final Map<PodRef, Guest> guests = new HashMap<>();
    Hook hook = () -> {};

    private Table table = new Table("", Map.of());
    private int counter;

    interface Hook {
        void run() throws IOException;
    }

    /** Replaces any pod of that name. */
    PodRef create(String name) {
        PodRef pod = new PodRef("shop", name, "uid" + counter++);
        pods.put(name, pod);
        return pod;
    }

    void deleteTable() {
        table = new Table("", Map.of());
    }

    private <T> T request(Supplier<T> action) throws IOException {
        hook.run();
        T result = action.get();
        hook.run();
        return result;
    }

    @Override
    public Optional<Pod> pod(String namespace, String name) throws IOException {
        return request(() -> Optional.ofNullable(pods.get(name))
                .map(ref -> new Pod(
                        ref, ref.uid(), Map.of(), OptionalInt.empty(), false, Optional.ofNullable(guests.get(ref)))));
    }

    @Override
    public String allowed(String namespace) {
        return "";
    }

    @Override
    public Table table() throws IOException {
        return request(() -> table);
    }

    @Override
    public boolean compareAndSet(Table read, String address, String entry) throws IOException {
        return request(() -> {
            if (!read.version().equals(table.version())) {
                return false;
            }
            Map<String, String> entries = new TreeMap<>(table.entries());
            entries.put(address, entry);
            table = new Table("v" + counter++, entries);
            return true;
        });
    }
}
