package io.fastdp.kubernetes.objects;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.json.JsonField;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class KubeVirtTest {
    private static final PodObject SOURCE = launcher("source", "2027-01-01T10:00:00Z", "Running");
    private static final PodObject TARGET = launcher("target", "2027-01-01T11:00:00Z", "Running");

    @Test
    void onlyTheNewestLivingLauncherIsTheTarget() {
        List<PodObject> all = List.of(TARGET, SOURCE, launcher("aborted", "2027-01-01T12:00:00Z", "Failed"));

        assertThat(List.of("source", "target", "aborted", "deleted"))
                .filteredOn(name -> KubeVirt.isTargetAmong(name, all))
                .containsExactly("target");
    }

    @Test
    void launcherIsNoTargetOnceItsSourceHasEnded() {
        List<PodObject> all = List.of(launcher("source", "2027-01-01T10:00:00Z", "Succeeded"), TARGET);

        assertThat(KubeVirt.isTargetAmong("target", all)).isFalse();
    }

    @Test
    void launcherIsNoTargetIfTheOrderIsUnknown() {
        for (String created : List.of("2027-01-01T11:00:00Z", "unreadable")) {
            List<PodObject> all = List.of(launcher("other", created, "Running"), TARGET);

            assertThat(List.of("other", "target")).noneMatch(name -> KubeVirt.isTargetAmong(name, all));
        }
    }

    private static PodObject launcher(String name, String created, String phase) {
        return JsonField.root(Map.of(
                        "metadata", Map.of("name", name, "creationTimestamp", created),
                        "status", Map.of("phase", phase)))
                .asLenient(PodObject.class);
    }
}
