package io.fastdp.controller.forwarding;

import static io.fastdp.controller.forwarding.ForwardingFixture.name;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.fastdp.controller.forwarding.path.NextHop;
import io.fastdp.mesh.MeshView;
import io.fastdp.mesh.connection.CloseReason;
import io.fastdp.mesh.topology.ConnectionSummary;
import io.fastdp.mesh.topology.PeerDescription;
import io.fastdp.mesh.topology.Routes;
import io.fastdp.mesh.topology.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A connection is replaced, as by a new password. Its events and both ends' reports arrive in any order. */
class ReplacedConnectionTest {
    private static final String TRIANGLE = "1-2 2-3 3-1";
    private static final long OLD = 2;
    private static final long NEW = 22;

    /** What one end reports of the connection, in the order of time. */
    private enum Report {
        OLD,
        NONE,
        PENDING,
        NEW
    }

    @Test
    void framesNeverLeaveTheWorkingPath() {
        Random random = new Random(1);
        for (int run = 0; run < 300; run++) {
            replace(random);
        }
    }

    private static void replace(Random random) {
        ForwardingFixture scene = ForwardingFixture.in(TRIANGLE, 1);
        scene.announce(1, new int[] {2, 1});

        scene.prepareEither(true, 2, NEW, scene.linkTo(2));
        List<AgentEvent> events = Lists.newArrayList(
                new AgentEvent.ConnectionStopped(OLD, CloseReason.DUPLICATE),
                new AgentEvent.ConnectionConfirmed(NEW),
                new AgentEvent.HeartbeatAcknowledged(NEW));
        events.add(2 + random.nextInt(2), new AgentEvent.SleeveEstablished(NEW));
        List<Report> ours = Lists.newArrayList(Report.values());
        List<Report> theirs = Lists.newArrayList(Report.values());
        List<String> steps = new ArrayList<>();
        while (!events.isEmpty() || ours.size() + theirs.size() > 2) {
            if (!events.isEmpty() && random.nextInt(3) == 0) {
                steps.add(events.get(0).getClass().getSimpleName());
                scene.on(events.remove(0));
            } else {
                List<Report> end = random.nextBoolean() ? ours : theirs;
                if (end.size() > 1 && end.remove(0) != null && random.nextBoolean()) {
                    steps.add(ours.get(0) + "/" + theirs.get(0));
                    scene.on(new AgentEvent.MeshChanged(view(ours.get(0), theirs.get(0), 1 + steps.size())));
                }
            }
            scene.now = scene.now.plusMillis(5);
            scene.on(new AgentEvent.Tick());
            assertThat(new ActionBuilder(scene.state).nextHopTowards(name(2)))
                    .as("after %s", steps)
                    .contains(new NextHop.Tunnel(scene.linkTo(2)));
        }
    }

    private static MeshView view(Report ours, Report theirs, long generation) {
        Topology whole = ForwardingFixture.view(1, TRIANGLE, 0).topology();
        Topology topology = Topology.of(
                name(1),
                List.of(
                        reporting(whole, 1, ours),
                        reporting(whole, 2, theirs),
                        whole.peer(name(3)).orElseThrow()));
        return new MeshView(name(1), topology, Routes.of(topology), topology.shortIds(), generation);
    }

    private static PeerDescription reporting(Topology whole, int peer, Report report) {
        PeerDescription before = whole.peer(name(peer)).orElseThrow();
        List<ConnectionSummary> connections =
                Lists.newArrayList(before.connectionTo(name(3)).orElseThrow());
        if (report != Report.NONE) {
            connections.add(
                    new ConnectionSummary(name(3 - peer), "172.17.0.1:6783", peer == 1, report != Report.PENDING));
        }
        return new PeerDescription(before.summary(), connections);
    }
}
