package io.fastdp.fixed.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.controller.attach.PodRef;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.testing.Fuzzing;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AddressUseGossipTest {
    private static final Cidr RANGE = Cidr.parse("10.47.0.0/16");
    private static final PeerName ONE = PeerName.of(1);
    private static final AddressUse POD =
            AddressUse.of(Cidr.parseAddress("10.47.0.10"), new PodRef("shop", "db-0", "uid"));
    private static final String MESSAGE = """
            {"node":"00:00:00:00:00:01","run":7,"version":1000000000,"range":"10.47.0.0/16","holdings":\
            [{"address":"10.47.0.10","identifier":"","namespace":"shop","name":"db-0","uid":"uid"}]}""";

    private Instant now = Instant.ofEpochMilli(1_000_000_000);
    private final AddressUseGossip sender = new AddressUseGossip(ONE, () -> now, () -> {});
    private final AddressUseGossip receiver = new AddressUseGossip(PeerName.of(2), () -> now, () -> {});

    private byte[] announce(AddressUse... uses) {
        return sender.announce(7, RANGE, Set.of(uses)).orElseThrow().encode().get(0);
    }

    @Test
    void announcementHasTheDocumentedFormat() {
        assertThat(announce(POD)).asString(StandardCharsets.UTF_8).isEqualTo(MESSAGE);
    }

    @Test
    void newestAnnouncementCountsUntilItExpires() {
        byte[] older = announce();
        byte[] newer = announce(POD);

        assertThat(receiver.onGossip(newer)).isPresent();
        assertThat(receiver.onGossip(older)).isEmpty();
        assertThat(receiver.all().get(ONE).uses()).containsExactly(POD);
        assertThat(sender.announce(7, RANGE, Set.of(POD))).isEmpty();

        now = now.plus(AddressUseGossip.LIFETIME).plusSeconds(1);
        assertThat(receiver.all()).isEmpty();
        assertThat(receiver.onGossip(newer)).isEmpty();
        assertThat(receiver.onGossip(announce(POD))).isPresent();
    }

    @Test
    void damagedAnnouncementIsIgnoredOrCanBePassedOn() {
        Fuzzing.run(1, List.of(MESSAGE.getBytes(StandardCharsets.UTF_8)), IOException.class, damaged -> {
            Optional<Announcement> read = Announcement.decode(damaged);

            assertThat(read.map(Announcement::encode).flatMap(Announcement::decode))
                    .isEqualTo(read);
        });
    }
}
