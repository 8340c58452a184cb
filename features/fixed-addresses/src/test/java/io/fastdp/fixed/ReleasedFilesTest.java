package io.fastdp.fixed;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.file.StateFile;
import io.fastdp.controller.attach.PodRef;
import io.fastdp.fixed.gossip.AddressUse;
import io.fastdp.fixed.gossip.AddressUseGossip;
import io.fastdp.fixed.reserved.ReservationTable;
import io.fastdp.fixed.reserved.ReservedAddress;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.mesh.peer.PeerName;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Reads the state files that the release 0.7.0 wrote. {@link VacantAddressGuardTest} reads its allowed addresses. */
class ReleasedFilesTest {
    static final Path FOLDER = Path.of("src/test/resources/released/0.7.0");

    private static final InstantSource CLOCK = InstantSource.fixed(Instant.parse("2027-01-04T12:00:10Z"));

    @Test
    void reservationsStayAndAReleasedOneDoesNotReturn() throws IOException {
        ReservationTable table = new ReservationTable(Cidr.parse("10.47.0.0/16"), CLOCK);
        String older = """
                {"format":1,"reservations":[{"address":"10.47.0.6","name":"gone","version":1799064000000}]}""";

        table.merge(content("reservations"));
        table.merge(older.getBytes(StandardCharsets.UTF_8));

        assertThat(table.all())
                .containsExactly(
                        new ReservedAddress(Cidr.parseAddress("10.47.0.5"), "vm1"),
                        new ReservedAddress(Cidr.parseAddress("10.47.255.254"), ReservedAddress.GATEWAY));
    }

    @Test
    void otherNodesKeepTheirAddresses() throws IOException {
        AddressUseGossip gossip = new AddressUseGossip(PeerName.of(1), CLOCK, () -> {});

        gossip.restore(content("fixed-addresses"));

        assertThat(gossip.all().get(PeerName.of(2)).uses())
                .containsExactly(AddressUse.of(Cidr.parseAddress("10.47.0.10"), new PodRef("shop", "db-0", "uid")));
        assertThat(gossip.all().get(PeerName.of(3)).uses())
                .containsExactly(new AddressUse(Cidr.parseAddress("10.47.0.11"), "claimed", Optional.empty()));
    }

    private static byte[] content(String file) throws IOException {
        return StateFile.content(Files.readAllBytes(FOLDER.resolve(file))).orElseThrow();
    }
}
