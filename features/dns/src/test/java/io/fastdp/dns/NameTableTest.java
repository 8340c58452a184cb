package io.fastdp.dns;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.fastdp.base.file.StateFile;
import io.fastdp.base.json.JsonField;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.mesh.gossip.GossipData;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.wire.ProtocolException;
import java.io.IOException;
import java.net.Inet4Address;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NameTableTest {
    private static final String WEB = "web.weave.local.";
    private static final Inet4Address ADDRESS = Cidr.parseAddress("10.32.0.1");

    private final Set<PeerName> mesh = new HashSet<>(Set.of(PeerName.of(1), PeerName.of(2)));
    private final List<GossipData> sent = new ArrayList<>();
    private Instant now = Instant.ofEpochSecond(1_700_000_000);
    private NameTable one = table(1);
    private final NameTable two = table(2);

    private NameTable table(int peer) {
        NameTable table = new NameTable(PeerName.of(peer), () -> now, mesh::contains);
        table.broadcastOn(sent::add);
        return table;
    }

    /** Gossips the complete state of one table to another. */
    private static Optional<GossipData> gossip(NameTable from, NameTable to) throws ProtocolException {
        return to.onGossip(from.complete().orElseThrow().encode().get(0));
    }

    @Test
    void knownNamesFollowTheLiveEntriesOfPeers(@TempDir Path directory) throws ProtocolException {
        KnownNamesFile known = new KnownNamesFile(directory.resolve("known-names"), "weave.local.");
        known.update(two);
        one.add("DB.prod.weave.local.", "c1", ADDRESS);
        one.add("db.other.domain.", "c1", ADDRESS);
        gossip(one, two);

        known.update(two);
        assertThat(known.read()).containsExactlyInAnyOrder("db.prod.", "10.32.0.1");

        one.remove(any -> true);
        gossip(one, two);
        known.update(two);
        assertThat(known.read()).isEmpty();
    }

    @Test
    void knownNamesGainAdditionsAndReturnAfterTheirFileWasDeleted(@TempDir Path directory) throws IOException {
        KnownNamesFile known = new KnownNamesFile(directory.resolve("known-names"), "weave.local.");
        one.add(WEB, "c1", ADDRESS);
        known.update(one);
        one.add("db.weave.local.", "c2", Cidr.parseAddress("10.32.0.2"));
        known.update(one);
        assertThat(directory.resolve("known-names")).hasContent("\nweb.\n10.32.0.1\ndb.\n10.32.0.2\n");

        Files.delete(directory.resolve("known-names"));
        one.add("cache.weave.local.", "c1", ADDRESS);
        known.update(one);
        known.update(one);

        assertThat(known.read()).containsExactlyInAnyOrder("web.", "db.", "cache.", "10.32.0.1", "10.32.0.2");
    }

    @Test
    void removalNeedsAllGivenPartsAndSparesNamesOfPeersAndReservations() throws ProtocolException {
        two.add(WEB, "c1", ADDRESS);
        gossip(two, one);
        one.setReserved(ADDRESS, Optional.of(WEB));
        one.add(WEB, "c1", ADDRESS);
        one.add(WEB, "c2", Cidr.parseAddress("10.32.0.2"));
        one.add("db.weave.local.", "c1", ADDRESS);

        one.remove(Optional.empty(), Optional.of(ADDRESS), Optional.of("WEB.weave.local"));

        assertThat(one.all().stream().filter(each -> !each.isLive()))
                .extracting(NameEntry::key)
                .containsExactly(new NameEntry(WEB, PeerName.of(1), "c1", ADDRESS, 0, 0));
        assertThat(one.ownCount()).isEqualTo(2);
    }

    @Test
    void expiredTombstoneLeavesTheFile(@TempDir Path folder) {
        NameStateFile file = new NameStateFile(folder + "/");
        one.add(WEB, "c1", ADDRESS);
        one.remove(any -> true);
        file.save(one.takeOwnChanges(), false);
        now = now.plus(NameTable.TOMBSTONE_LIFETIME).plusSeconds(1);

        one.expireTombstones();
        file.save(one.takeOwnChanges(), false);

        assertThat(file.read(PeerName.of(1)).entries()).isEmpty();
    }

    @Test
    void nameThatIsRemovedAndAddedAgainHasVersionTwoEverywhere() throws ProtocolException {
        one.add(WEB, "c1", ADDRESS);
        one.remove(any -> true);
        one.add(WEB, "c1", ADDRESS);

        for (GossipData each : Lists.reverse(sent)) {
            two.onBroadcast(PeerName.of(1), each.encode().get(0));
        }

        assertThat(two.all()).containsExactly(new NameEntry(WEB, PeerName.of(1), "c1", ADDRESS, 2, 0));
        assertThat(two.addresses("WEB.weave.local")).containsExactly(ADDRESS);
        assertThat(gossip(one, two)).as("news").isEmpty();
    }

    @Test
    void restartedPeerWithdrawsWhatItNoLongerHasAndKeepsTheRest() throws ProtocolException {
        one.add(WEB, "c1", ADDRESS);
        one.add("db.weave.local.", "c2", ADDRESS);
        one.remove(each -> each.hostname().equals(WEB));
        gossip(one, two);
        one = table(1);
        one.add(WEB, "c1", ADDRESS);

        gossip(two, one);
        gossip(one, two);

        assertThat(two.addresses(WEB)).containsExactly(ADDRESS);
        assertThat(two.addresses("db.weave.local.")).isEmpty();
    }

    @Test
    void namesOutliveTheirPeerForARestartAndAreNotPassedOnMeanwhile() throws ProtocolException {
        one.add(WEB, "c1", ADDRESS);
        gossip(one, two);
        two.expirePeers();
        mesh.remove(PeerName.of(1));

        now = now.plus(NameTable.GRACE);
        two.expirePeers();
        assertThat(two.addresses(WEB)).containsExactly(ADDRESS);
        assertThat(two.complete()).isEmpty();

        now = now.plusSeconds(1);
        two.expirePeers();
        assertThat(two.addresses(WEB)).isEmpty();
    }

    @Test
    void namesThatComeBeforeTheirPeerAreAnsweredWhenItIsKnown() throws ProtocolException {
        one.add(WEB, "c1", ADDRESS);
        mesh.remove(PeerName.of(1));

        assertThat(gossip(one, two)).isEmpty();
        assertThat(two.addresses(WEB)).isEmpty();
        mesh.add(PeerName.of(1));
        assertThat(two.addresses(WEB)).containsExactly(ADDRESS);
    }

    @Test
    void oldRemovalsAreForgottenAndNotTakenAgain() throws ProtocolException {
        one.add(WEB, "c1", ADDRESS);
        one.remove(any -> true);
        gossip(one, two);
        now = now.plus(NameTable.TOMBSTONE_LIFETIME).plusSeconds(1);

        two.expireTombstones();
        gossip(one, two);

        assertThat(two.all()).isEmpty();
    }

    private NameTable restarted(Path folder) {
        new NameStateFile(folder + "/").save(one.takeOwnChanges(), true);
        NameTable next = table(1);
        next.restore(new NameStateFile(folder + "/").read(PeerName.of(1)).entries());
        return next;
    }

    @Test
    void peersTakeTheFirstChangesOfARestartedAgent(@TempDir Path folder) throws ProtocolException {
        one.add(WEB, "c1", ADDRESS);
        one.add("db.weave.local.", "c2", ADDRESS);
        one.remove(any -> true);
        one.add("db.weave.local.", "c2", ADDRESS);
        gossip(one, two);
        one = restarted(folder);

        one.add(WEB, "c1", ADDRESS);
        one.remove(each -> each.container().equals("c2"));
        gossip(one, two);

        assertThat(two.addresses(WEB)).containsExactly(ADDRESS);
        assertThat(two.addresses("db.weave.local.")).isEmpty();
    }

    @Test
    void versionThatAPeerReportsIsSaved() throws ProtocolException {
        one.add(WEB, "c1", ADDRESS);
        one.takeOwnChanges();

        one.onGossip(NameGossipCodec.encode(List.of(one.own("c1").get(0).with(4, 0)), now.getEpochSecond())
                .get(0));

        assertThat(one.takeOwnChanges().values())
                .extracting(each -> each.orElseThrow().version())
                .containsExactly(4L);
    }

    @Test
    void peerThatReturnsWithoutItsFileIsRemindedOnce() throws ProtocolException {
        one.add(WEB, "c1", ADDRESS);
        gossip(one, two);
        mesh.remove(PeerName.of(1));
        two.expirePeers();
        assertThat(two.takeEntriesToResend()).isEmpty();
        one = table(1);
        mesh.add(PeerName.of(1));

        one.onGossip(two.takeEntriesToResend().orElseThrow().encode().get(0));
        gossip(one, two);

        assertThat(two.addresses(WEB)).isEmpty();
        assertThat(two.takeEntriesToResend()).isEmpty();
    }

    @Test
    void peerThatSendsAnOldVersionIsReminded() throws ProtocolException {
        one.add(WEB, "c1", ADDRESS);
        one.remove(any -> true);
        gossip(one, two);
        one = table(1);
        one.add(WEB, "c1", ADDRESS);
        gossip(one, two);

        one.onGossip(two.takeEntriesToResend().orElseThrow().encode().get(0));
        gossip(one, two);

        assertThat(two.addresses(WEB)).containsExactly(ADDRESS);
    }

    @Test
    void fileOfFormatOneOpens(@TempDir Path folder) throws IOException {
        String saved =
                "{\"version\":1,\"names\":[{\"name\":\"web.weave.local.\",\"container\":\"c1\",\"address\":\"10.32.0.1\"}]}";
        new StateFile(folder.resolve("names")).write(saved.getBytes(StandardCharsets.UTF_8));

        assertThat(new NameStateFile(folder + "/").read(PeerName.of(1)).entries())
                .containsExactly(new NameEntry(WEB, PeerName.of(1), "c1", ADDRESS, 0, 0));
    }

    @Test
    void readerOfFormatOneFindsOnlyLiveNames(@TempDir Path folder) throws IOException {
        one.add("db.weave.local.", "c2", ADDRESS);
        one.remove(any -> true);
        one.add(WEB, "c1", ADDRESS);

        restarted(folder);

        byte[] saved = new StateFile(folder.resolve("names")).read().orElseThrow();
        assertThat(JsonField.parse(saved).get("names").list(JsonField::members))
                .singleElement()
                .satisfies(each -> assertThat(each)
                        .containsEntry("name", WEB)
                        .containsEntry("container", "c1")
                        .containsEntry("address", "10.32.0.1"));
    }
}
