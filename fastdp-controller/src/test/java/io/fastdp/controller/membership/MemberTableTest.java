package io.fastdp.controller.membership;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.google.common.net.InetAddresses;
import io.fastdp.mesh.peer.PeerName;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemberTableTest {
    private static final PeerName SELF = PeerName.of(1);
    private static final PeerName TWO = PeerName.of(2);
    private static final InetAddress OLD = InetAddresses.forString("192.0.2.2");
    private static final InetAddress NEW = InetAddresses.forString("2001:db8::2");
    private static final InetAddress NODE = InetAddresses.forString("192.0.2.9");

    private Instant now = Instant.parse("2027-01-01T00:00:00Z");
    private final MemberTable table = new MemberTable(SELF, () -> now);

    @Test
    void version1IsReadAndWritten() throws IOException {
        String saved = "{\"version\":1,\"members\":[{\"name\":\"00:00:00:00:00:02\","
                + "\"addresses\":[\"192.0.2.2\",\"2001:db8::2\"],\"ownsRange\":true}],\"nodes\":[\"192.0.2.9\"]}";

        MemberTable read = MemberTable.decode(saved.getBytes(UTF_8), SELF, () -> now);

        assertThat(read.addresses()).containsExactly(OLD, NEW, NODE);
        assertThat(read.nodes()).containsExactly(NODE);
        assertThat(read.encode()).asString(UTF_8).isEqualTo(saved);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "[]",
                "{\"version\":2}",
                "{\"version\":1,\"nodes\":[\"a.example\"]}",
                "{\"version\":1,\"members\":[{\"name\":\"x\",\"ownsRange\":false}]}"
            })
    void invalidFileIsRefused(String text) {
        assertThatIOException().isThrownBy(() -> MemberTable.decode(text.getBytes(UTF_8), SELF, () -> now));
    }

    @Test
    void absentMemberKeepsItsAddressesForAnyTime() {
        table.observe(Map.of(TWO, Set.of(OLD)));
        table.observe(Map.of(TWO, Set.of(NEW)));
        table.expire(Duration.ZERO);
        table.observe(Map.of());

        table.expire(Duration.ofDays(400));

        assertThat(table.addresses()).containsExactly(OLD, NEW);
    }

    @Test
    void presentMemberLosesAnAddressThatItHasNotUsedForADay() {
        table.observe(Map.of(TWO, Set.of(OLD)));
        table.observe(Map.of(TWO, Set.of(NEW)));

        assertThat(table.expire(Duration.ZERO)).isFalse();
        assertThat(table.expire(MemberTable.UNUSED_LIMIT.minusMinutes(1))).isFalse();
        assertThat(table.expire(MemberTable.UNUSED_LIMIT)).isTrue();

        assertThat(table.addresses()).containsExactly(NEW);
    }

    @Test
    void inheritedAddressStaysOnlyIfAMemberAppearsThere() {
        table.addUnnamed(List.of(OLD, NEW));
        table.observe(Map.of(TWO, Set.of(NEW)));
        table.observe(Map.of());

        table.expire(Duration.ZERO);
        table.expire(MemberTable.UNUSED_LIMIT);

        assertThat(table.addresses()).containsExactly(NEW);
    }

    @Test
    void absentMemberIsRemovedWhenItsRangeIsTakenOver() {
        table.observe(Map.of(TWO, Set.of(OLD)));
        table.onRing(Set.of(SELF, TWO));
        table.observe(Map.of());

        assertThat(table.onRing(Set.of(SELF))).isTrue();

        assertThat(table.addresses()).isEmpty();
    }

    @Test
    void memberThatGivesItsLastRangeAwayStays() {
        table.observe(Map.of(TWO, Set.of(OLD)));
        table.onRing(Set.of(SELF, TWO));
        table.onRing(Set.of(SELF));
        table.observe(Map.of());

        table.onRing(Set.of(SELF));

        assertThat(table.addresses()).containsExactly(OLD);
    }

    @Test
    void newRingRemovesNoMember() {
        table.add(TWO, Set.of(OLD));
        table.onRing(Set.of(SELF, TWO));

        table.onRing(Set.of());
        table.onRing(Set.of(SELF));

        assertThat(table.addresses()).containsExactly(OLD);
    }

    @Test
    void absentMemberIsDialledAfterARestart() throws IOException {
        table.observe(Map.of(TWO, Set.of(OLD)));
        table.rename(TWO, "host2");
        assertThat(table.absent()).isEmpty();

        MemberTable next = MemberTable.decode(table.encode(), SELF, () -> now);

        assertThat(next.absent()).isEqualTo(Map.of(OLD, TWO));
        assertThat(next.get(TWO)).contains(new KnownMember(TWO, "host2", List.of(OLD), now.getEpochSecond(), 0));
    }

    @Test
    void forgottenAddressIsNotDialledUntilItsMemberHasArrivedAgain() {
        table.observe(Map.of(TWO, Set.of(OLD)));

        assertThat(table.forget("192.0.2.2")).isTrue();
        assertThat(table.forget("192.0.2.77")).isFalse();

        table.observe(Map.of());
        assertThat(table.absent()).isEmpty();
        table.observe(Map.of(TWO, Set.of(OLD)));
        table.observe(Map.of());
        assertThat(table.absent()).containsKey(OLD);
    }

    @Test
    void removedMemberDoesNotReturnByGossipOrByALateSighting() {
        table.observe(Map.of(TWO, Set.of(OLD)));
        KnownMember stale = table.get(TWO).orElseThrow();
        table.observe(Map.of());
        table.remove(TWO);

        assertThat(table.merge(stale)).isFalse();
        table.observe(Map.of(TWO, Set.of(OLD)));
        table.observe(Map.of());

        assertThat(table.addresses()).isEmpty();
        assertThat(table.absent()).isEmpty();
        assertThat(table.leftHosts()).contains("192.0.2.2");
    }

    @Test
    void memberThatRunsContradictsItsRemoval() {
        MemberTable other = new MemberTable(TWO, () -> now);
        table.add(TWO, Set.of(OLD));
        table.remove(TWO);

        other.merge(table.get(TWO).orElseThrow());

        assertThat(other.takeNews()).containsExactly(TWO);
        assertThat(table.merge(other.get(TWO).orElseThrow())).isTrue();
        assertThat(table.addresses()).containsExactly(OLD);
    }

    @Test
    void memberThatIsLeavingDoesNotContradictItsRemoval() {
        table.remove(SELF);

        table.merge(new KnownMember(SELF, "", List.of(), now.getEpochSecond(), 3));

        assertThat(table.get(SELF).orElseThrow().hasLeft()).isTrue();
    }

    @Test
    void removedMemberOfAnEarlierReleaseReturnsByStaying() {
        table.remove(TWO);
        table.observe(Map.of(TWO, Set.of(OLD)));

        table.expire(Duration.ZERO);
        assertThat(table.get(TWO).orElseThrow().hasLeft()).isTrue();
        table.expire(MemberTable.RETURN_TIME);

        assertThat(table.get(TWO).orElseThrow().hasLeft()).isFalse();
    }

    @Test
    void removedMemberReturnsAtOnceAtAnAddressThatTheOperatorHasNamedAgain() {
        table.add(TWO, Set.of(OLD));
        table.remove(TWO);

        table.readmit(OLD);
        assertThat(table.leftHosts()).doesNotContain("192.0.2.2");
        table.observe(Map.of(TWO, Set.of(OLD)));

        assertThat(table.get(TWO).orElseThrow().hasLeft()).isFalse();
    }

    @Test
    void addressOfARemovedMemberBelongsToItsNextHost() {
        table.add(TWO, Set.of(OLD));
        table.remove(TWO);

        table.observe(Map.of(PeerName.of(3), Set.of(OLD)));

        assertThat(table.leftHosts()).doesNotContain("192.0.2.2");
    }

    @Test
    void removalIsKeptForAYear() {
        table.remove(TWO);
        KnownMember removed = table.get(TWO).orElseThrow();

        now = now.plus(MemberTable.REMOVAL_LIFETIME).plusSeconds(1);
        table.expire(Duration.ZERO);

        assertThat(table.merge(removed)).isFalse();
        assertThat(table.all()).isEmpty();
    }

    @Test
    void oldAddressOfARenumberedMemberStaysVacated() {
        table.observe(Map.of(TWO, Set.of(OLD)));
        table.observe(Map.of(TWO, Set.of(NEW)));
        assertThat(table.vacated()).containsExactly(OLD);

        table.expire(Duration.ZERO);
        table.expire(MemberTable.UNUSED_LIMIT);

        assertThat(table.vacated()).containsExactly(OLD);
    }

    @Test
    void memberHasItsNewestAddresses() {
        for (int i = 1; i <= 100; i++) {
            table.observe(Map.of(TWO, Set.of(InetAddresses.fromInteger(i))));
        }

        assertThat(table.addresses()).hasSize(MemberTable.MAX_ADDRESSES).contains(InetAddresses.fromInteger(100));
    }

    @Test
    void fullTableDropsAnAbsentMember() {
        table.observe(Map.of(TWO, Set.of(OLD)));

        for (int i = 1; i <= MemberTable.MAX_MEMBERS; i++) {
            table.add(PeerName.of(100 + i), Set.of(InetAddresses.fromInteger(i)));
        }

        assertThat(table.addresses().size()).isEqualTo(MemberTable.MAX_MEMBERS);
        assertThat(table.addresses().contains(OLD)).isTrue();
    }
}
