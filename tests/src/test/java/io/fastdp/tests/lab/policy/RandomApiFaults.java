package io.fastdp.tests.lab.policy;

import io.fastdp.kubernetes.testing.FakeApiServer.Fault;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * An API server that is starting or overloaded. The first requests for each path fail, and their number is random, so the
 * resources recover in a random order. The faults depend only on the seed and the path. Guarded by the server's lock.
 */
public final class RandomApiFaults implements Function<String, Optional<Fault>> {
    private static final int MAX_PER_PATH = 3;
    /** Less than any list, so that the response is always incomplete. */
    private static final int CUT_WITHIN = 50;

    private final long seed;
    private final List<Fault> kinds;
    private final Map<String, Iterator<Fault>> remaining = new HashMap<>();

    /** Uses one kind of fault, or a mix of all. */
    public RandomApiFaults(Random random) {
        List<Fault> all = List.of(
                Fault.status(403),
                Fault.status(410),
                new Fault(429, "1", 0),
                Fault.status(500),
                Fault.status(503),
                Fault.status(0),
                Fault.cutAfter(random.nextInt(CUT_WITHIN)));
        seed = random.nextLong();
        kinds = switch (random.nextInt(3)) {
            case 0 -> all;
            case 1 -> List.of(Fault.status(403));
            default -> List.of(all.get(random.nextInt(all.size())));
        };
    }

    @Override
    public Optional<Fault> apply(String request) {
        Iterator<Fault> faults = remaining.computeIfAbsent(request.replaceAll("\\?.*", ""), this::plan);
        return faults.hasNext() ? Optional.of(faults.next()) : Optional.empty();
    }

    private Iterator<Fault> plan(String path) {
        SplittableRandom random = new SplittableRandom(seed + path.hashCode());
        return Stream.generate(() -> kinds.get(random.nextInt(kinds.size())))
                .limit(random.nextInt(MAX_PER_PATH + 1))
                .toList()
                .iterator();
    }

    @Override
    public String toString() {
        return kinds.toString();
    }
}
