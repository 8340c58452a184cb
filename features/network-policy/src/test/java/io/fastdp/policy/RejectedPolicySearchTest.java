package io.fastdp.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.policy.model.NamespacedName;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RejectedPolicySearchTest {
    private static final List<NamespacedName> POLICIES =
            IntStream.range(0, 1000).mapToObj(RejectedPolicySearchTest::policy).toList();

    private static NamespacedName policy(int number) {
        return new NamespacedName("shop", "p" + number);
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "1, 20", "3, 60"})
    void fewAttemptsFindThePoliciesThatTheKernelRefuses(int bad, int mostAttempts) {
        Set<NamespacedName> refused = new HashSet<>();
        for (int i = 0; i < bad; i++) {
            refused.add(policy(i * 333));
        }
        RejectedPolicySearch search = RejectedPolicySearch.of(POLICIES, Set.of());
        Set<NamespacedName> inForce = Set.of();
        int attempts = 0;

        while (!search.isOver()) {
            Set<NamespacedName> tried = new HashSet<>(POLICIES);
            tried.removeAll(search.without());
            boolean accepted = Collections.disjoint(tried, refused);
            if (accepted) {
                assertThat(tried).as("policies in force stay so").containsAll(inForce);
                inForce = tried;
            }
            search = search.after(accepted);
            attempts++;
        }

        assertThat(search.refused()).isEqualTo(refused);
        assertThat(inForce).hasSize(POLICIES.size() - bad);
        assertThat(attempts).isLessThanOrEqualTo(Math.max(1, mostAttempts));
    }
}
