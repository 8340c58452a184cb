package io.fastdp.policy.enforcement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.fastdp.kubernetes.watch.ClusterObject;
import io.fastdp.kubernetes.watch.ObjectName;
import io.fastdp.kubernetes.watch.WatchListener;
import io.fastdp.policy.ClusterPolicySources;
import io.fastdp.policy.model.ClusterPolicy;
import io.fastdp.policy.model.ClusterPolicyReader;
import io.fastdp.policy.model.ClusterRule;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Reads the cluster policies that the release 0.7.0 saved. */
class ReleasedFilesTest {
    private static final Path FILE = Path.of("src/test/resources/released/0.7.0/cluster-policies");

    @Test
    void savedPoliciesApplyWhileTheApiServerRefusesToListThem() {
        ClusterPolicySources saved = new ClusterPolicyFile(FILE).read();
        Listener listener = new Listener();

        new ClusterPolicyFallback(Optional.of(saved), listener, refusal -> {}).forbidden(Instant.EPOCH, "403");

        assertThat(listener.known.values())
                .map(object -> ClusterPolicyReader.read(object.fields()))
                .extracting(ClusterPolicy::tier, ReleasedFilesTest::ruleNames, ClusterPolicy::problems)
                .containsExactlyInAnyOrder(
                        tuple(ClusterPolicy.Tier.ADMIN, List.of("mirrors", "everything-else"), List.of()),
                        tuple(ClusterPolicy.Tier.BASELINE, List.of("other-pods"), List.of()));
    }

    private static List<String> ruleNames(ClusterPolicy policy) {
        return policy.rules().values().stream()
                .flatMap(List::stream)
                .map(ClusterRule::name)
                .toList();
    }

    private static final class Listener implements WatchListener {
        private final Map<ObjectName, ClusterObject> known = new HashMap<>();

        @Override
        public void added(ClusterObject object) {
            known.put(object.name(), object);
        }

        @Override
        public void deleted(ObjectName name) {
            known.remove(name);
        }

        @Override
        public void listed() {
            // The objects have arrived before.
        }
    }
}
