package io.fastdp.controller.forwarding.path;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSet;
import io.fastdp.controller.endpoints.EndpointClaims;
import io.fastdp.controller.forwarding.AgentEvent;
import io.fastdp.controller.forwarding.EffectText;
import io.fastdp.controller.forwarding.ForwardingFixture;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.plan.EncryptionPlan;
import io.fastdp.mesh.connection.CloseReason;
import io.fastdp.mesh.peer.PeerId;
import io.fastdp.mesh.peer.ShortId;
import io.fastdp.mesh.wire.Octets;
import io.fastdp.netlink.xfrm.AeadKey;
import io.fastdp.netlink.xfrm.Association;
import io.fastdp.netlink.xfrm.Direction;
import io.fastdp.netlink.xfrm.Policy;
import io.fastdp.netlink.xfrm.Spi;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** An encrypted connection from its preparation to its end: the order of keys, and when frames may be sent. */
public class ConnectionEncryptionTest {
    private static final int PEER = 2;
    public static final ConnectionEncryption OFFERING =
            ConnectionEncryption.offering(ours(0x1000), KeyLimits.of(Duration.ofHours(8)));
    private static final EspKey THEIRS = key(0x2000);

    private final ForwardingFixture scene = ForwardingFixture.of(1);
    private final VxlanPath link = scene.linkTo(PEER);
    private final Association in = OFFERING.inbound(link);
    private final Association out = OFFERING.agreed(THEIRS).outbound(link).orElseThrow();

    public static EspKey key(int spi) {
        return new EspKey(new Spi(spi), AeadKey.of(new byte[AeadKey.BYTES]));
    }

    public static OfferedKey ours(int spi) {
        return new OfferedKey(key(spi), Octets.of(new byte[] {(byte) (spi >> 8)}));
    }

    private void prepare(long handle) {
        scene.on(new AgentEvent.ConnectionPrepared(NeighbourConnection.prepared(
                        handle, handle, new PeerId(link.peer(), "node2"), Optional.of(ShortId.of(PEER)), link)
                .encrypted(OFFERING)));
    }

    private List<String> on(AgentEvent event) {
        EffectText text = new EffectText();
        scene.on(event).forEach(text::run);
        return text.lines;
    }

    private List<String> installed(Association... associations) {
        return on(new AgentEvent.AssociationsInstalled(ImmutableSet.copyOf(associations)));
    }

    private EncryptionPlan plan() {
        return EncryptionPlan.of(scene.state);
    }

    @Test
    void bothPoliciesAreWantedBeforeAnythingElse() {
        prepare(PEER);

        assertThat(plan().policies())
                .containsExactlyInAnyOrder(
                        Policy.between(Direction.OUT, link.local(), link.remote(), 6784, ConnectionEncryption.REQ_ID),
                        Policy.between(Direction.IN, link.remote(), link.local(), 6784, ConnectionEncryption.REQ_ID));
        assertThat(plan().associations()).containsOnlyKeys(in);
    }

    @Test
    void ourKeyIsOfferedOnceWhenTheKernelDecryptsAndTheConnectionIsConfirmed() {
        prepare(PEER);

        assertThat(on(new AgentEvent.ConnectionConfirmed(PEER))).isEmpty();
        assertThat(installed(in)).containsExactly("offer key 10 to 2");
        assertThat(installed(in)).isEmpty();
    }

    @Test
    void theOrderOfTheTwoDoesNotMatter() {
        prepare(PEER);

        assertThat(installed(in)).isEmpty();
        assertThat(on(new AgentEvent.ConnectionConfirmed(PEER))).containsExactly("offer key 10 to 2");
    }

    @Test
    void noHeartbeatLeavesBeforeTheKernelEncrypts() {
        prepare(PEER);
        on(new AgentEvent.ConnectionConfirmed(PEER));
        installed(in);
        scene.now = scene.now.plus(HeartbeatState.FAST.multipliedBy(3));

        assertThat(on(new AgentEvent.Tick())).isEmpty();
        assertThat(on(new AgentEvent.KeyAgreed(PEER, THEIRS))).isEmpty();
        assertThat(plan().associations()).containsOnlyKeys(in, out);
        assertThat(on(new AgentEvent.Tick())).isEmpty();
        assertThat(installed(in, out)).hasSize(1).first().asString().startsWith("heartbeat 2");
    }

    @Test
    void anAgentThatIsAwayKeepsItsPoliciesAndKeys() {
        prepare(PEER);
        on(new AgentEvent.ConnectionConfirmed(PEER));
        on(new AgentEvent.KeyAgreed(PEER, THEIRS));
        installed(in, out);
        on(new AgentEvent.HeartbeatAcknowledged(PEER));
        scene.mesh("1-2");

        scene.stop(PEER, CloseReason.REMOTE_CLOSED);

        assertThat(plan().policies()).hasSize(2);
        assertThat(plan().associations()).isEmpty();
        assertThat(plan().kept()).containsExactly(new EncryptionPlan.Hosts(link.local(), link.remote()));
    }

    @Test
    void aPathThatWasPlainIsClosedUntilItsKeysAreThere() {
        NeighbourPaths.Kept plain = new NeighbourPaths.Kept(link, false);

        assertThat(EncryptionPlan.of(resumed(plain.encryptedIf(false)))).isEqualTo(EncryptionPlan.NOTHING);
        assertThat(EncryptionPlan.of(resumed(plain.encryptedIf(true))).policies())
                .extracting(Policy::direction)
                .containsExactlyInAnyOrder(Direction.IN, Direction.OUT);
    }

    @Test
    void aPathThatWasPlainEndsIfTheKernelCannotEncryptIt() {
        ForwardingFixture before = ForwardingFixture.in("1-2", 1);
        before.announce(1, new int[] {2, 1});
        NeighbourPaths.Kept plain = new NeighbourPaths.Kept(link, false);
        scene.state = ForwardingState.adopted(
                scene.state.self(),
                scene.state.ports(),
                before.state.routingTable(),
                List.of(plain.encryptedIf(true)),
                EndpointClaims.NONE);
        scene.announce(1, new int[] {2, 1});
        assertThat(scene.forwarding()).contains("T(1>2 to 2)");

        on(new AgentEvent.EncryptionRefused(link.remote(), "no esp4"));

        assertThat(scene.forwarding()).isEqualTo(ForwardingFixture.of(1).forwarding());
        assertThat(scene.missed(2, 2, 1, ForwardingFixture.mac(2, 1), ForwardingFixture.mac(1, 1)))
                .startsWith("INFO Dropping VXLAN frames");
        assertThat(plan()).isEqualTo(EncryptionPlan.NOTHING);
    }

    @Test
    void aCleartextConnectionSupersedesThePoliciesOfTheKeptPath() {
        scene.state = resumed(new NeighbourPaths.Kept(link, true));
        ImmutableSet<Policy> before = plan().policies();

        on(new AgentEvent.ConnectionPrepared(cleartext(link)));

        assertThat(plan().policies()).isEmpty();
        assertThat(plan().superseded()).hasSize(2).isEqualTo(before);
    }

    @Test
    void aConnectionWithoutTheFastDatapathSupersedesNothing() {
        assertKeptPathStaysProtected(cleartext(link)
                .excluding(new FallbackReason(FallbackReason.Kind.NO_DATAPATH, "disabled"))
                .with(SleeveState.prepared(true)));
    }

    @Test
    void anotherPeerAtTheSameAddressSupersedesNothing() {
        assertKeptPathStaysProtected(
                cleartext(new VxlanPath(scene.linkTo(3).peer(), link.local(), link.remote(), link.udpPort())));
    }

    @Test
    void aPathThatAHeartbeatMovedSupersedesNothing() {
        VxlanPath elsewhere =
                new VxlanPath(link.peer(), link.local(), scene.linkTo(3).remote(), link.udpPort());

        assertKeptPathStaysProtected(cleartext(elsewhere).heartbeatHeard(link.remote(), scene.now));
    }

    @Test
    void thePoliciesOfAnEncryptedConnectionAreNeverSuperseded() {
        prepare(PEER);

        on(new AgentEvent.ConnectionPrepared(cleartext(link)));

        assertThat(plan().policies()).hasSize(2);
        assertThat(plan().superseded()).isEmpty();
    }

    private void assertKeptPathStaysProtected(NeighbourConnection connection) {
        scene.state = resumed(new NeighbourPaths.Kept(link, true));

        on(new AgentEvent.ConnectionPrepared(connection));

        assertThat(plan().policies()).hasSize(2);
        assertThat(plan().superseded()).isEmpty();
    }

    private static NeighbourConnection cleartext(VxlanPath path) {
        return NeighbourConnection.prepared(9, 9, new PeerId(path.peer(), "trusted"), Optional.empty(), path);
    }

    private ForwardingState resumed(NeighbourPaths.Kept path) {
        return ForwardingState.adopted(
                scene.state.self(),
                scene.state.ports(),
                scene.state.routingTable(),
                List.of(path),
                EndpointClaims.NONE);
    }

    @Test
    void aBrokenConnectionLeavesNothing() {
        prepare(PEER);

        scene.stop(PEER, CloseReason.ERROR);

        assertThat(plan()).isEqualTo(EncryptionPlan.NOTHING);
    }

    @Test
    void aKernelThatRefusesCostsTheConnectionsToThatHostOnly() {
        prepare(PEER);

        assertThat(on(new AgentEvent.EncryptionRefused(link.remote(), "no esp4")))
                .containsExactly(
                        "INFO overlay_switch ->[00:00:00:00:00:02(node2)] fastdp no esp4",
                        "fail 2 no working forwarders (fastdp: no esp4; sleeve: not offered)");
        assertThat(on(new AgentEvent.EncryptionRefused(link.local(), "no esp4")))
                .isEmpty();
    }

    @Test
    void aKeyForAConnectionThatIsNotEncryptedIsIgnored() {
        scene.connect(3);

        assertThat(on(new AgentEvent.KeyAgreed(3, THEIRS))).isEmpty();
        assertThat(plan().isEmpty()).isTrue();
    }
}
