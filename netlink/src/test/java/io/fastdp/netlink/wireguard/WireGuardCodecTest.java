package io.fastdp.netlink.wireguard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.fastdp.netlink.MalformedMessageException;
import io.fastdp.netlink.generic.GenericMessage;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.LinkIndex;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The kernel describes a peer with the attributes by which it is set, so requests serve as replies here. */
class WireGuardCodecTest {
    private static final WireGuardKey KEY = WireGuardKey.of(new byte[WireGuardKey.BYTES]);

    private static WireGuardPeer peer(String allowed, String endpoint) {
        return new WireGuardPeer(
                KEY,
                List.of(IpPrefix.parse(allowed)),
                Optional.of(new InetSocketAddress(endpoint, 40_000)),
                Duration.ofSeconds(20));
    }

    private static byte[] attributes(WireGuardPeer peer) {
        ByteBuffer payload = WireGuardCodec.put(new LinkIndex(7), peer).payload();
        byte[] bytes = new byte[payload.remaining() - GenericMessage.HEADER_BYTES];
        payload.get(GenericMessage.HEADER_BYTES, bytes);
        return bytes;
    }

    private static GenericMessage reply(byte[] attributes) {
        return new GenericMessage(0, 1, ByteBuffer.wrap(attributes));
    }

    @ParameterizedTest
    @ValueSource(strings = {"192.0.2.1", "2001:db8::1"})
    void joinsAPeerThatContinuesInTheNextMessage(String endpoint) {
        WireGuardDevice device = WireGuardCodec.readDevice(List.of(
                reply(attributes(peer("247.67.0.1/32", endpoint))), reply(attributes(peer("fd00::/64", "192.0.2.9")))));

        WireGuardPeer read = device.peers().get(KEY).settings();
        assertThat(read.allowed()).containsExactly(IpPrefix.parse("247.67.0.1/32"), IpPrefix.parse("fd00::/64"));
        assertThat(read.endpoint()).contains(new InetSocketAddress(endpoint, 40_000));
        assertThat(read.keepalive()).hasSeconds(20);
    }

    @Test
    @Tag("slow")
    void damagedRepliesAreReadOrRejectedAsMalformed() {
        Random random = new Random(1);
        for (int round = 0; round < 20_000; round++) {
            byte[] bytes = attributes(peer("247.67.0.1/32", "192.0.2.1"));
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);

            Throwable thrown = catchThrowable(() -> WireGuardCodec.readDevice(List.of(reply(bytes))));

            assertThat(Optional.ofNullable(thrown).stream()).allMatch(MalformedMessageException.class::isInstance);
        }
    }
}
