package io.fastdp.fixed.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.controller.attach.PodRef;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.mesh.peer.PeerName;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class HoldingGossipTest {
    private static final Cidr RANGE = Cidr.parse("10.47.0.0/16");
    private static final PeerName ONE = PeerName.of(1);
    private static final Holding POD = Holding.of(Cidr.parseAddress("10.47.0.10"), new PodRef("shop", "db-0", "uid"));
    private static final String MESSAGE = """
            {"node":"00:00:00:00:00:01","run":7,"version":1000000000,"range":"10.47.0.0/16","holdings":\
            [{"address":"10.47.0.10","identifier":"","namespace":"shop","name":"db-0","uid":"uid"}]}""";

    private Instant now = Instant.ofEpochMilli(1_000_000_000);
    private final HoldingGossip sender = new HoldingGossip(ONE, () -> now, () -> {});
    private final HoldingGossip receiver = new HoldingGossip(PeerName.of(2), () -> now, () -> {});

    private byte[] announce(Holding... holdings) {
        return sender.announce(7, RANGE, Set.of(holdings))
                .orElseThrow()
                .encode()
                .get(0);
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
        assertThat(receiver.all().get(ONE).holdings()).containsExactly(POD);
        assertThat(sender.announce(7, RANGE, Set.of(POD))).isEmpty();

        now = now.plus(HoldingGossip.LIFETIME).plusSeconds(1);
        assertThat(receiver.all()).isEmpty();
        assertThat(receiver.onGossip(newer)).isEmpty();
        assertThat(receiver.onGossip(announce(POD))).isPresent();
    }

    @Test
    void damagedAnnouncementIsIgnoredOrCanBePassedOn() {
        Random random = new Random(1);
        for (int round = 0; round < 10_000; round++) {
            byte[] damaged = MESSAGE.getBytes(StandardCharsets.UTF_8);
            damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();

            Optional<Announcement> read = Announcement.decode(damaged);

            assertThat(read.map(Announcement::encode).flatMap(Announcement::decode))
                    .isEqualTo(read);
        }
    }
}
