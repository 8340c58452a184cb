package io.fastdp.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.mesh.peer.ConnectionFailure;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.testing.MeshHarness;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MeshAdmissionTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final MeshHarness harness = new MeshHarness(1);

    /** Admits what the mesh reports. */
    private static final class KnownAddresses implements Admission {
        private final Set<InetAddress> known = new HashSet<>();
        private final Set<InetAddress> refused = new HashSet<>();
        private boolean wasRefused;

        @Override
        public boolean admits(InetAddress address) {
            return known.contains(address);
        }

        @Override
        public void onAddresses(Set<InetAddress> named, Map<PeerName, Set<InetAddress>> seen) {
            known.addAll(named);
            seen.values().forEach(known::addAll);
        }

        @Override
        public void onRefused(InetAddress address) {
            refused.add(address);
        }

        @Override
        public void onRefusedByPeer() {
            wasRefused = true;
        }
    }

    private static KnownAddresses restrict(MeshHarness.Host host) {
        KnownAddresses admission = new KnownAddresses();
        host.mesh().restrictTo(admission);
        return admission;
    }

    @Test
    void bothEndsLearnOfARefusal() {
        MeshHarness.Host member = harness.start(1);
        MeshHarness.Host stranger = harness.start(2);
        KnownAddresses ofMember = restrict(member);
        KnownAddresses ofStranger = restrict(stranger);

        stranger.connect(member);
        harness.advance(LIMIT);

        assertThat(member.mesh().view().topology().peer(stranger.name())).isEmpty();
        assertThat(ofMember.refused).containsExactly(stranger.address());
        assertThat(ofStranger.wasRefused).isTrue();
        assertThat(stranger.mesh().connections())
                .extracting(ConnectionDetails::failure)
                .containsExactly(Optional.of(ConnectionFailure.NOT_ADMITTED));
    }

    @Test
    void hostThatOneMemberHasDialledMayConnectToAll() {
        MeshHarness.Host passive = harness.start(1, config -> config.withDiscovery(false));
        MeshHarness.Host voucher = harness.start(2);
        MeshHarness.Host joiner = harness.start(3);
        restrict(passive);
        passive.connect(voucher);

        voucher.connect(joiner);
        harness.advance(LIMIT);

        assertThat(MeshHarness.agree(List.of(passive, voucher, joiner))).isTrue();
        assertThat(passive.mesh().view().topology().self().connectionTo(joiner.name()))
                .isPresent();
    }
}
