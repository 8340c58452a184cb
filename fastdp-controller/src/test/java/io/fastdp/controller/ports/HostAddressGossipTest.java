package io.fastdp.controller.ports;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSet;
import com.google.common.net.InetAddresses;
import com.google.common.primitives.Bytes;
import io.fastdp.controller.ports.PortPlan.Ports;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.testing.Fuzzing;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostAddressGossipTest {
    private static final String MESSAGE = "{\"node\":\"00:00:00:00:00:01\",\"version\":1000000000,"
            + "\"firstPort\":6783,\"lastPort\":6784,\"addresses\":[\"192.0.2.1\",\"2001:db8::1\"]}";
    private static final HostAddresses FIRST = new HostAddresses(
            PeerName.of(1),
            1_000_000_000,
            new Ports(6783, 6784),
            ImmutableSet.of(InetAddresses.forString("192.0.2.1"), InetAddresses.forString("2001:db8::1")));

    private static HostAddressGossip gossip(int node) {
        return new HostAddressGossip(
                PeerName.of(node), InstantSource.fixed(Instant.ofEpochMilli(FIRST.version())), () -> {});
    }

    @Test
    void wireFormatIsFixed() {
        List<byte[]> sent = gossip(1)
                .announce(FIRST.ports(), FIRST.addresses())
                .orElseThrow()
                .encode();

        assertThat(sent).map(each -> new String(each, UTF_8)).containsExactly(MESSAGE);
    }

    @Test
    void announcementsOutlastARestart() {
        HostAddressGossip before = gossip(2);
        before.onGossip(MESSAGE.getBytes(UTF_8));

        HostAddressGossip after = gossip(2);
        after.restore(Bytes.concat(before.toLines()));

        assertThat(after.all().values()).containsExactly(FIRST);
    }

    @ParameterizedTest
    @CsvSource({"6784,65535", "6783,0", "6784,22", "192.0.2.1,example.org", "2001:db8::1,fe80::1%lo"})
    void malformedAnnouncementIsIgnored(String valid, String invalid) {
        assertThat(gossip(2).onGossip(MESSAGE.replace(valid, invalid).getBytes(UTF_8)))
                .isEmpty();
    }

    @Test
    void corruptedInputIsDecodedOrRefused() {
        int accepted = Fuzzing.run(1, List.of(FIRST.encode()), IOException.class, input -> {
            HostAddresses read = HostAddresses.decode(input).orElseThrow(IOException::new);
            assertThat(HostAddresses.decode(read.encode())).contains(read);
        });

        assertThat(accepted).isPositive();
    }
}
