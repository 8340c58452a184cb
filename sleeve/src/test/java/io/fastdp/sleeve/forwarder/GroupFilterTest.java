package io.fastdp.sleeve.forwarder;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.sun.management.ThreadMXBean;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.ShortId;
import io.fastdp.netlink.MacAddress;
import io.fastdp.sleeve.forwarder.MemoryUnderlay.Node;
import io.fastdp.sleeve.forwarder.SleevePlan.Hop;
import io.fastdp.sleeve.forwarder.SleevePlan.Reach;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The hub has three neighbours. It relays the broadcasts of the sender to the other two. */
class GroupFilterTest {
    private static final MacAddress CAMERA = MacAddress.parse("01:00:5e:01:01:01");
    private static final MacAddress RADAR = MacAddress.parse("33:33:00:00:12:34");
    private static final MacAddress CONTROL = MacAddress.parse("01:00:5e:00:00:fb");
    private static final MacAddress CONTAINER = MacAddress.parse("02:00:00:00:00:01");
    private static final int IPV4 = 0x0800;
    private static final int IPV6 = 0x86dd;
    private static final int LENGTH = 100;

    private final MemoryUnderlay underlay = new MemoryUnderlay();
    private final Node hub = underlay.node(1);
    private final Node left = underlay.node(2);
    private final Node right = underlay.node(3);
    private final Node sender = underlay.node(4);
    private long toRight;

    @BeforeEach
    void connect() {
        long toLeft = underlay.connect(hub, left, Optional.empty());
        toRight = underlay.connect(hub, right, Optional.empty());
        long toSender = underlay.connect(hub, sender, Optional.empty());
        ImmutableList<Hop> both = ImmutableList.of(new Hop(left.name, toLeft), new Hop(right.name, toRight));
        Reach leaf = new Reach(OptionalLong.empty(), ImmutableList.of(), false);
        hub.plan(plan(hub, both, ImmutableMap.of(sender.name, new Reach(OptionalLong.of(toSender), both, false))));
        sender.plan(plan(sender, ImmutableList.of(new Hop(hub.name, toSender)), ImmutableMap.of()));
        for (Node node : List.of(left, right)) {
            node.plan(plan(node, ImmutableList.of(), ImmutableMap.of(hub.name, leaf, sender.name, leaf)));
        }
    }

    private SleevePlan plan(Node node, ImmutableList<Hop> ownBroadcast, ImmutableMap<PeerName, Reach> peers) {
        return new SleevePlan(
                node.name,
                ImmutableSet.of(),
                ImmutableMap.of(),
                ownBroadcast,
                peers,
                ImmutableMap.of(ShortId.of(1), hub.name, ShortId.of(4), sender.name));
    }

    private void filter(Map<PeerName, ImmutableSet<MacAddress>> wanted) {
        hub.state.filterBy(hub.state.groups().next(wanted, mac -> mac != CONTROL.toLong()));
    }

    private static byte[] frame(MacAddress to, int etherType) {
        ByteBuffer frame = ByteBuffer.allocate(LENGTH);
        to.writeTo(frame);
        CONTAINER.writeTo(frame);
        return frame.putShort((short) etherType).array();
    }

    @Test
    void aNeighbourGetsOnlyItsGroups() {
        filter(Map.of(left.name, ImmutableSet.of(CAMERA), right.name, ImmutableSet.of(RADAR)));

        hub.capture(frame(CAMERA, IPV4));
        hub.capture(frame(RADAR, IPV6));

        assertThat(left.delivered).containsExactly(frame(CAMERA, IPV4));
        assertThat(right.delivered).containsExactly(frame(RADAR, IPV6));
        assertThat(hub.state.counts().groupCopies()).isEqualTo(new GroupCopies(2, 2 * LENGTH, 2, 2 * LENGTH));
    }

    @Test
    void aNeighbourWithoutAnEntryGetsEverything() {
        filter(Map.of(left.name, ImmutableSet.of()));

        hub.capture(frame(CAMERA, IPV4));

        assertThat(left.delivered).isEmpty();
        assertThat(right.delivered).hasSize(1);
        assertThat(hub.state.counts().groupCopies()).isEqualTo(new GroupCopies(1, LENGTH, 1, LENGTH));
    }

    @Test
    void aNewFilterReplacesTheOld() {
        filter(Map.of(left.name, ImmutableSet.of(CAMERA), right.name, ImmutableSet.of()));
        filter(Map.of(left.name, ImmutableSet.of(RADAR)));

        hub.capture(frame(CAMERA, IPV4));

        assertThat(left.delivered).isEmpty();
        assertThat(right.delivered).hasSize(1);
    }

    @Test
    void relayedFramesAreFilteredHoweverTheyArrive() {
        filter(Map.of(left.name, ImmutableSet.of(CAMERA), right.name, ImmutableSet.of()));
        byte[] frame = frame(CAMERA, IPV4);
        byte[] fromDatapath = ByteBuffer.allocate(LENGTH + TunnelTags.BYTES)
                .put(frame, 0, 12)
                .putInt(0x88a8_0004)
                .putInt(0x88a8_0001)
                .put(frame, 12, LENGTH - 12)
                .array();

        sender.capture(frame);
        hub.capture(fromDatapath);
        hub.captured.relay(new SleeveInbox.Relayed(sender.name.value(), hub.name.value(), ByteBuffer.wrap(frame)));
        underlay.settle();

        assertThat(left.delivered).containsExactly(frame, frame, frame);
        assertThat(right.delivered).isEmpty();
        assertThat(hub.delivered).as("the frame that arrived over sleeve").containsExactly(frame);
    }

    @ParameterizedTest
    @ValueSource(ints = {0x8100, 0x0806, 0x88b5})
    void taggedFramesAndOtherProtocolsAreFloodedAndNotCounted(int etherType) {
        filter(Map.of(left.name, ImmutableSet.of()));

        hub.capture(frame(CAMERA, etherType));

        assertThat(left.delivered).hasSize(1);
        assertThat(hub.state.counts().groupCopies()).isEqualTo(new GroupCopies(0, 0, 0, 0));
    }

    @Test
    void addressesThatAreNotFilterableAreFloodedAndNotCounted() {
        filter(Map.of(left.name, ImmutableSet.of()));

        hub.capture(frame(CONTROL, IPV4));
        hub.capture(frame(MacAddress.parse("02:00:00:00:00:99"), IPV4));

        assertThat(left.delivered).hasSize(2);
        assertThat(hub.state.counts().groupCopies()).isEqualTo(new GroupCopies(0, 0, 0, 0));
    }

    @Test
    void aCopyWithoutAPathIsNotCountedAsSent() {
        filter(Map.of());
        hub.paths.stop(toRight);

        hub.capture(frame(CAMERA, IPV4));

        assertThat(hub.state.counts().groupCopies()).isEqualTo(new GroupCopies(1, LENGTH, 0, 0));
    }

    @Test
    void filteringCreatesNoObjectForAFrame() {
        filter(Map.of(left.name, ImmutableSet.of(RADAR), right.name, ImmutableSet.of()));
        ByteBuffer frame = ByteBuffer.wrap(frame(CAMERA, IPV4));
        int frames = 10_000;
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        hub.captured.accept(frame, 0, LENGTH, null, 0);
        long before = threads.getCurrentThreadAllocatedBytes();

        for (int i = 1; i < frames; i++) {
            hub.captured.accept(frame, 0, LENGTH, null, 0);
        }

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(8L * frames);
        assertThat(hub.state.counts().groupCopies().suppressedFrames()).isEqualTo(2L * frames);
    }
}
