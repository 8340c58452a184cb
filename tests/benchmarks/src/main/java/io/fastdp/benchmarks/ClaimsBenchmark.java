package io.fastdp.benchmarks;

import com.google.common.collect.ImmutableMap;
import io.fastdp.controller.endpoints.Endpoint;
import io.fastdp.controller.endpoints.EndpointClaim;
import io.fastdp.controller.endpoints.EndpointClaims;
import io.fastdp.netlink.MacAddress;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.openjdk.jmh.annotations.Benchmark;

/** Measures merging the endpoints that peers announce. */
public class ClaimsBenchmark extends Microbenchmark {
    private final List<EndpointClaim> all = ManyEndpoints.claims(1L << 40);
    private final EndpointClaims known = EndpointClaims.NONE.merge(all).claims();
    private final EndpointClaims spread =
            EndpointClaims.NONE.merge(ManyEndpoints.claimsOfMany(1L << 40, 100)).claims();
    private final Set<MacAddress> addresses =
            all.stream().map(EndpointClaim::mac).collect(Collectors.toSet());
    private final List<EndpointClaim> one = List.of(ManyEndpoints.claim(7, 1L << 41));

    /** All at once, as from a peer that connects. */
    @Benchmark
    public EndpointClaims.Merge mergeAll() {
        return EndpointClaims.NONE.merge(all);
    }

    /** One more. */
    @Benchmark
    public EndpointClaims.Merge mergeOne() {
        return known.merge(one);
    }

    /** One more, while a hundred peers share the ten thousand. */
    @Benchmark
    public EndpointClaims.Merge mergeOneOfMany() {
        return spread.merge(one);
    }

    /** Who is where. */
    @Benchmark
    public ImmutableMap<MacAddress, Endpoint> endpoints() {
        return known.endpoints(addresses);
    }
}
