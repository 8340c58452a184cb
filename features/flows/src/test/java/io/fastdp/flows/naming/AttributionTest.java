package io.fastdp.flows.naming;

import static com.google.common.net.InetAddresses.forString;
import static io.fastdp.flows.history.Rows.app;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.flows.count.Interval;
import io.fastdp.flows.count.Observation;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.policy.AttemptedConnection;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An address of another node, whose clock differs from this one's, changes its holder. */
class AttributionTest {
    private static final InetAddress ADDRESS = forString("10.32.0.5");
    private static final String UNKNOWN = "unknown (10.32.0.5)";
    private static final long SKEW = 123_456_789;

    private final LocalLeases theirs = new LocalLeases();
    private long now;
    private boolean answers = true;
    private final Attribution attribution = new Attribution(
            wanted -> Map.of(ADDRESS, new Attribution.Place(Optional.of(PeerName.of(2)), Optional.empty())),
            new LocalLeases(),
            (node, request) -> answers
                    ? CompletableFuture.completedFuture(Optional.of(theirs.changes(request, now + SKEW)))
                    : CompletableFuture.failedFuture(new TimeoutException()),
            () -> Duration.ofMillis(now));

    private void holdFrom(long time, String... app) {
        List<Attachment> attached = Stream.of(app)
                .map(name -> new Attachment(
                        name,
                        new LinkIndex((int) time),
                        MacAddress.ZERO,
                        Set.of(IpPrefix.host(ADDRESS)),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty()))
                .toList();
        theirs.update(attached, new Interval(time + SKEW, time + SKEW));
        attached.forEach(each -> theirs.name(LocalLeases.keyOf(each), Optional.of(app(each.hostLink()))));
        now = time;
    }

    private List<String> sourceBetween(long start, long last) {
        now = Math.max(now, last);
        attribution.add(new Observation(
                new AttemptedConnection(ADDRESS, forString("198.18.0.1"), 6, 80),
                false,
                2,
                new Interval(start, last),
                new Interval(last, last)));
        return attributed();
    }

    private List<String> attributed() {
        List<Attribution.Named> named = new ArrayList<>(attribution.takeAttributed(false));
        attribution.refresh().join();
        named.addAll(attribution.takeAttributed(false));
        return Lists.transform(named, each -> each.source().toString());
    }

    @ParameterizedTest
    @CsvSource({
        "0, 1500, shop/job",
        "2500, 3500, shop/web",
        "3500, 4500, shop/web",
        "1500, 3500, " + UNKNOWN,
        "1500, 2500, " + UNKNOWN
    })
    void onlyACertainHolderIsNamed(long start, long last, String expected) {
        holdFrom(1000, "job");
        holdFrom(2000);
        holdFrom(3000, "web");
        holdFrom(4000, "web");

        assertThat(sourceBetween(start, last)).containsExactly(expected);
    }

    @Test
    void outdatedCopyIsNotUsedWhileItsNodeIsSilent() {
        holdFrom(1000, "job");
        assertThat(sourceBetween(1100, 1200)).containsExactly("shop/job");
        answers = false;
        holdFrom(2000, "web");

        assertThat(sourceBetween(2100, 2200)).isEmpty();
        assertThat(attribution.pendingConnections()).isEqualTo(2);
        answers = true;
        assertThat(attributed()).containsExactly("shop/web");
    }

    @Test
    void nodeThatStaysSilentLeavesTheAddressUnknown() {
        holdFrom(1000, "job");
        answers = false;
        sourceBetween(1100, 1200);
        now += Attribution.MAX_WAIT.toMillis() + 1;

        assertThat(attributed()).containsExactly(UNKNOWN);
    }

    @Test
    void manyLeasesArriveInSeveralResponses() {
        for (int i = 1; i <= 200; i++) {
            holdFrom(i * 100L, "job" + i);
        }

        assertThat(sourceBetween(19_910, 19_920)).containsExactly("shop/job199");
    }
}
