package io.fastdp.controller.membership;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.google.common.net.InetAddresses;
import io.fastdp.mesh.peer.PeerName;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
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

    private final MemberTable table = new MemberTable();

    @Test
    void version1IsReadAndWritten() throws IOException {
        String saved = "{\"version\":1,\"members\":[{\"name\":\"00:00:00:00:00:02\","
                + "\"addresses\":[\"192.0.2.2\",\"2001:db8::2\"],\"ownsRange\":true}],\"nodes\":[\"192.0.2.9\"]}";

        MemberTable read = MemberTable.decode(saved.getBytes(UTF_8));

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
        assertThatIOException().isThrownBy(() -> MemberTable.decode(text.getBytes(UTF_8)));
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
