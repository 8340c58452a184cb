package io.fastdp.mesh.topology;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.PeerUid;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DescriptionChangeTest {
    private static final PeerSummary SELF = new PeerSummary(PeerName.of(1), "one", PeerUid.of(1), 0, Optional.empty());

    /** The descriptions of a peer whose connections change at random, by version, and the connection of each step. */
    private final List<PeerDescription> versions = new ArrayList<>();

    private final List<PeerName> changed = new ArrayList<>();

    DescriptionChangeTest() {
        Random random = new Random(1);
        Topology topology = Topology.of(SELF);
        versions.add(topology.self());
        while (versions.size() < 30) {
            PeerName remote = PeerName.of(2 + random.nextInt(5));
            topology = topology.self().connectionTo(remote).isEmpty()
                    ? topology.withConnection(new ConnectionSummary(remote, "10.0.0.1:1", true, false))
                    : random.nextBoolean() ? topology.withEstablished(remote) : topology.withoutConnection(remote);
            versions.add(topology.self());
            changed.add(remote);
        }
    }

    private DescriptionChange change(int since, int to) {
        return DescriptionChange.of(versions.get(to), since, Set.copyOf(changed.subList(since, to)));
    }

    @Test
    void changeAppliesToEveryVersionSinceItsBaseAndToNoOther() {
        for (int known = 0; known < versions.size(); known++) {
            assertThat(change(10, 20).applyTo(versions.get(known)))
                    .as("version %d", known)
                    .isEqualTo(known >= 10 && known < 20 ? Optional.of(versions.get(20)) : Optional.empty());
        }
    }

    @Test
    void changeDoesNotApplyToAnotherRun() {
        PeerSummary other = new PeerSummary(SELF.name(), "one", PeerUid.of(2), 10, Optional.empty());

        assertThat(change(10, 20).applyTo(new PeerDescription(other, List.of())))
                .isEmpty();
        assertThat(change(0, 20).applyTo(new PeerDescription(other, List.of()))).contains(versions.get(20));
    }

    @Test
    void changesThatWaitTogetherBecomeOneUnlessThereIsAGap() {
        for (int middle = 6; middle < 25; middle++) {
            assertThat(change(5, middle).then(change(middle, 25))).isEqualTo(change(5, 25));
        }
        assertThat(change(5, 10).then(change(11, 25))).isEqualTo(change(11, 25));
    }
}
