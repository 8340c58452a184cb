package io.fastdp.fixed.reserved;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.base.file.StateFile;
import io.fastdp.fixed.gossip.AddressUse;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Ipv4;
import io.fastdp.ipam.address.Span;
import java.io.IOException;
import java.net.Inet4Address;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReservationsTest {
    private static final Cidr RANGE = Cidr.parse("10.47.0.0/29");
    private static final String FILE =
            "{\"format\":1,\"reservations\":[{\"address\":\"10.47.0.1\",\"name\":\"vm1\",\"version\":9000}]}";

    private final ReservationTable table = newTable();
    private final Reservations reservations = new Reservations(table, data -> {}, new FixedRange(), true);

    private static final class FixedRange implements Reservations.Range {
        @Override
        public Cidr network() {
            return RANGE;
        }

        @Override
        public List<Span> unusable() {
            return List.of(Span.ofAddress(Ipv4.toLong(address(5))));
        }

        @Override
        public List<AddressUse> containers() {
            return List.of(new AddressUse(address(6), "web", Optional.empty()));
        }
    }

    private static ReservationTable newTable() {
        return new ReservationTable(RANGE, InstantSource.fixed(Instant.ofEpochMilli(1000)));
    }

    private static byte[] encode(ReservationTable of) {
        return of.complete().orElseThrow().encode().get(0);
    }

    private static Inet4Address address(int last) {
        return Cidr.parseAddress("10.47.0." + last);
    }

    @Test
    void formatIsReadAndWritten(@TempDir Path directory) throws IOException {
        StateFile file = new StateFile(directory.resolve("reservations"));

        table.merge(FILE.getBytes(UTF_8));
        table.writerOf(file).run();

        assertThat(table.all()).containsExactly(new ReservedAddress(address(1), "vm1"));
        assertThat(encode(table)).asString(UTF_8).isEqualTo(FILE);
        assertThat(file.read().orElseThrow()).asString(UTF_8).isEqualToIgnoringWhitespace(FILE);
    }

    @Test
    void releaseOutlastsAnAbsentNodesCopyFromAFasterClock() throws IOException {
        ReservationTable absent = newTable();
        absent.merge(FILE.getBytes(UTF_8));
        table.merge(encode(absent));

        reservations.release("VM1");

        assertThat(table.digests()).isNotEqualTo(absent.digests());
        assertThat(table.onGossip(encode(absent))).isEmpty();
        assertThat(absent.onGossip(encode(table))).isPresent();
        assertThat(absent.all()).isEmpty();
        assertThat(table.digests()).isEqualTo(absent.digests());
    }

    @ParameterizedTest
    @CsvSource({"vm1, a b", "10.47.0.1, host", "9000, 9223372036854775807", "format, other", "]}, ''"})
    void malformedMessageChangesNothing(String good, String bad) {
        assertThat(table.onGossip(FILE.replace(good, bad).getBytes(UTF_8))).isEmpty();
        assertThat(table.digests()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "vm2, 1, held by guest vm1",
        "vm2, 6, held by web",
        "vm2, 5, Service range",
        "vm2, 8, not within",
        "a.b, 2, one word"
    })
    void refusalSaysWhy(String name, int last, String reason) throws IOException {
        reservations.reserve("vm1", address(1));

        assertThatThrownBy(() -> reservations.reserve(name, address(last))).hasMessageContaining(reason);
    }

    @Test
    void releaseTakesOneAddressOrAllOfAName() throws IOException {
        reservations.reserve("vm1", address(1));
        reservations.reserve("vm1", address(2));
        reservations.reserve("vm1", address(3));
        reservations.release("10.47.0.2");
        reservations.reserve("vm2", address(2));

        reservations.release("vm1");

        assertThat(table.all()).containsExactly(new ReservedAddress(address(2), "vm2"));
    }

    @Test
    void listenerGetsTheStoredAddressesAndThenOnlyChanges() throws IOException {
        List<Inet4Address> followed = new ArrayList<>();
        reservations.reserve("vm1", address(1));

        table.follow(followed::add);
        reservations.reserve("vm2", address(2));
        reservations.release("vm1");

        assertThat(followed).containsExactly(address(1), address(2), address(1));
    }

    @Test
    void claimCanBecomeAReservation() throws IOException {
        reservations.reserve("web", address(6));

        assertThat(table.all()).containsExactly(new ReservedAddress(address(6), "web"));
    }

    @Test
    void gatewayAvoidsUsedAndWantedAddressesAndThenStays() throws IOException {
        assertThat(reservations.gateway(each -> each == Ipv4.toLong(address(4))))
                .isEqualTo(address(3));
        assertThat(reservations.gateway(any -> false)).isEqualTo(address(3));
    }
}
