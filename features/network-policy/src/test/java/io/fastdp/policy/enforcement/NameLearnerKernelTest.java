package io.fastdp.policy.enforcement;

import static com.google.common.net.InetAddresses.forString;
import static io.fastdp.policy.testing.StateFeeder.feed;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.base.json.Json;
import io.fastdp.netlink.IpAddresses;
import io.fastdp.netlink.TestNamespace;
import io.fastdp.policy.AttemptedConnection;
import io.fastdp.policy.CompilerSettings;
import io.fastdp.policy.PolicyState;
import io.fastdp.policy.PolicyState.Kind;
import io.fastdp.policy.names.DnsAnswer;
import io.fastdp.policy.names.DnsAnswerCache;
import io.fastdp.policy.names.NameSets;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs with real nftables and conntrack, and a clock that the test advances. */
@Timeout(120)
class NameLearnerKernelTest {
    private static final InetAddress POD = forString("10.32.0.2");
    private static final InetAddress IDLE = forString("192.0.2.1");
    private static final InetAddress IN_USE = TestNamespace.IPV4;

    private static final String POLICY = """
            {"metadata": {"name": "mirrors"}, "spec": {"tier": "Admin", "priority": 1, "subject": {"namespaces": {}},
              "egress": [{"action": "Accept", "to": [{"domainNames": ["*.example.com"]}]},
                {"action": "Deny", "to": [{"networks": ["0.0.0.0/0"]}]}]}}""";

    private final PolicyState state = new PolicyState(CompilerSettings.of("n1"));
    private long now;
    private TestNamespace host;
    private PolicyTables tables;
    private NameLearner learner;

    @BeforeEach
    void enforce() throws IOException {
        host = TestNamespace.create();
        host.nftables().close();
        tables = new RetryingPolicyTables(host.kernel(), () -> Duration.ofNanos(now));
        learner = new NameLearner(state, tables, host.kernel(), Runnable::run, Set.of(), () -> Duration.ofNanos(now));
        feed(state, Kind.NAMESPACE, Objects.namespace("shop"));
        feed(state, Kind.POD, Objects.pod("build-0", "n1", "build", "10.32.0.2", "main"));
        feed(state, Kind.CLUSTER_POLICY, Json.read(POLICY.getBytes(StandardCharsets.UTF_8)));
        List.of(Kind.values()).forEach(state::listed);
        learner.setDnsService(Set.of(forString("10.96.0.10")));
        write();
    }

    private void write() throws IOException {
        learner.prepare();
        tables.write(state.compile().tables());
    }

    @AfterEach
    void close() {
        if (learner != null) {
            learner.close();
            tables.close();
        }
        if (host != null) {
            host.close();
        }
    }

    private void answer(List<InetAddress> addresses) {
        learner.learn(List.of(new DnsAnswer(POD, List.of("a.example.com"), addresses, Duration.ofSeconds(5))));
    }

    private List<InetAddress> inKernel() throws IOException {
        return tables.sets(NameSets.PREFIX).stream()
                .flatMap(set -> set.keys().toList().stream())
                .map(key -> IpAddresses.of(key.octets()))
                .toList();
    }

    @Test
    @Tag("slow")
    void expiredAddressStaysWhileItHasAConnection() throws IOException {
        answer(List.of(IDLE, IN_USE));
        assertThat(inKernel()).containsExactlyInAnyOrder(IDLE, IN_USE);
        host.send(IN_USE, 1000, 443);

        now += Duration.ofMinutes(11).toNanos();
        while (inKernel().contains(IDLE)) {
            learner.check();
            LockSupport.parkNanos(1_000_000);
        }

        assertThat(inKernel()).containsExactly(IN_USE);
        assertThat(state.evaluator()
                        .explain(new AttemptedConnection(POD, IN_USE, 17, 443))
                        .allowed())
                .as("what --strict-policies asks")
                .isTrue();
        assertThat(tables.repair())
                .as("whether the kernel differs from the tables")
                .isFalse();
    }

    @Test
    void failedUpdateIsMadeUpForByTheNextWrite() throws IOException {
        host.run("nft", "flush ruleset");

        answer(List.of(IDLE));
        assertThat(learner.hasFailedUpdate()).isTrue();
        write();

        assertThat(inKernel()).containsExactly(IDLE);
    }

    @Test
    void fullTableAndMissingServerAreProblems() {
        assertThat(learner.problems()).isEmpty();

        learner.setDnsService(Set.of());
        answer(IntStream.rangeClosed(0, DnsAnswerCache.MAX_LISTED)
                .<InetAddress>mapToObj(InetAddresses::fromInteger)
                .toList());

        assertThat(learner.problems())
                .satisfiesExactly(
                        problem -> assertThat(problem).contains("no Service with the label k8s-app=kube-dns"),
                        problem -> assertThat(problem).contains("the oldest ones of pod shop/build-0"));
        assertThat(learner.counts()).isEqualTo(new PolicyStatus.Names(DnsAnswerCache.MAX_LISTED, 1));
    }
}
