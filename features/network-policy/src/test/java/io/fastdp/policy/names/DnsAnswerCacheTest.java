package io.fastdp.policy.names;

import static com.google.common.net.InetAddresses.forString;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.netlink.IpAddresses;
import io.fastdp.netlink.IpVersion;
import io.fastdp.policy.model.DomainName;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.table.SetSpec;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DnsAnswerCacheTest {
    private static final NamespacedName POD = new NamespacedName("ci", "build");
    private static final NamespacedName OTHER = new NamespacedName("ci", "other");
    private static final DomainName WILDCARD = new DomainName("*.example.com");
    private static final DomainName EXACT = new DomainName("example.org");
    private static final InetAddress ADDRESS = forString("192.0.2.1");
    private static final Duration TTL = Duration.ofSeconds(30);
    private static final long EXPIRY = TTL.plus(DnsAnswerCache.GRACE).toNanos();

    private DnsAnswerCache learnt = new DnsAnswerCache();

    @BeforeEach
    void setPatterns() {
        learnt.setPatterns(Set.of(WILDCARD, EXACT));
    }

    private void learn(NamespacedName pod, InetAddress address, long now, String... names) {
        learnt.learn(pod, new DnsAnswer(ADDRESS, List.of(names), List.of(address), TTL), now);
    }

    private List<SetSpec> sets(DomainName... patterns) {
        return learnt.specs(List.of(patterns), List.of(IpVersion.values()));
    }

    private List<InetAddress> elements(DomainName... patterns) {
        return sets(patterns).stream()
                .flatMap(set -> set.keys().toList().stream())
                .map(key -> IpAddresses.of(key.octets()))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "a.example.com, 1",
        "a.b.example.com, 1",
        "example.com, 0",
        "badexample.com, 0",
        "a.example.com.evil.net, 0",
        "example.org, 1",
        "www.example.org, 0"
    })
    void wildcardStandsForOneLabelOrMore(String name, int count) {
        learn(POD, ADDRESS, 0, name);

        assertThat(elements(WILDCARD, EXACT)).hasSize(count);
    }

    @Test
    void everyNameOfAChainCounts() {
        learn(POD, ADDRESS, 0, "example.org.ci.svc.cluster.local", "example.org", "edge.example.com");

        assertThat(elements(WILDCARD, EXACT)).containsExactly(ADDRESS, ADDRESS);
        assertThat(learnt.nameOf(POD, ADDRESS)).contains("example.org.ci.svc.cluster.local");
        assertThat(learnt.nameOf(OTHER, ADDRESS)).isEmpty();
    }

    @Test
    void onlyNewAddressesChangeASet() {
        learn(POD, ADDRESS, 0, "a.example.com");
        assertThat(learnt.applyChanges()).hasSize(1);

        learn(POD, ADDRESS, 1, "a.example.com");
        learn(OTHER, ADDRESS, 1, "b.example.com");

        assertThat(learnt.applyChanges()).isEmpty();
    }

    @Test
    void addressStaysUntilItsLastAnswerHasExpired() {
        learn(POD, ADDRESS, 0, "a.example.com");
        learn(OTHER, ADDRESS, 5, "b.example.com");

        learnt.expire(EXPIRY, Set.of());
        assertThat(elements(WILDCARD)).containsExactly(ADDRESS);
        learnt.expire(EXPIRY + 5, Set.of());
        assertThat(elements(WILDCARD)).isEmpty();
    }

    @Test
    void addressInUseOutlivesItsTtl() {
        learn(POD, ADDRESS, 0, "a.example.com");

        assertThat(learnt.expired(EXPIRY - 1)).isEmpty();
        assertThat(learnt.expired(EXPIRY)).containsExactly(ADDRESS);
        learnt.expire(EXPIRY, Set.of(ADDRESS));

        assertThat(elements(WILDCARD)).containsExactly(ADDRESS);
        assertThat(learnt.expired(EXPIRY + DnsAnswerCache.GRACE.toNanos())).containsExactly(ADDRESS);
    }

    @Test
    void newPatternGetsTheAnswersThatPodsStillCache() {
        DomainName added = new DomainName("*.example.net");
        learn(POD, ADDRESS, 0, "a.example.net");
        learn(POD, forString("2001:db8::1"), 0, "a.example.com");
        assertThat(learnt.allows(added, POD, ADDRESS)).as("in a dry run").isTrue();

        learnt.setPatterns(Set.of(added, WILDCARD));

        assertThat(elements(added, WILDCARD)).containsExactly(ADDRESS, forString("2001:db8::1"));
    }

    @Test
    void nextAgentAdoptsTheSets() {
        learn(POD, ADDRESS, 0, "a.example.com");
        List<SetSpec> inKernel = sets(WILDCARD, EXACT);

        learnt = new DnsAnswerCache();
        setPatterns();
        learnt.adopt(inKernel, 0);

        assertThat(sets(WILDCARD, EXACT)).isEqualTo(inKernel);
        assertThat(learnt.expired(DnsAnswerCache.ADOPTED_LIFETIME.toNanos())).containsExactly(ADDRESS);
    }

    @Test
    void podThatFillsTheTableLosesOnlyItsOwnOldestAddresses() {
        learn(OTHER, ADDRESS, 0, "a.example.com");
        for (int i = 1; i <= DnsAnswerCache.MAX_LISTED + 9; i++) {
            learn(POD, InetAddresses.fromInteger(i), i, i + ".example.com");
            learn(OTHER, InetAddresses.fromInteger(-i), i, i + ".unlisted.net");
        }

        assertThat(elements(WILDCARD))
                .hasSize(DnsAnswerCache.MAX_LISTED)
                .startsWith(InetAddresses.fromInteger(11))
                .endsWith(ADDRESS);
        assertThat(learnt.evictions()).isEqualTo(10);
        assertThat(learnt.lastEvicted()).contains(POD);
    }
}
