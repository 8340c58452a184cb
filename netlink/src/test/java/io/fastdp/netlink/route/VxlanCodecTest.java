package io.fastdp.netlink.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.MalformedMessageException;
import io.fastdp.netlink.packet.InetSocketName;
import io.fastdp.netlink.route.Redirects.Redirect;
import io.fastdp.netlink.route.VxlanDevice.Remote;
import java.net.Inet4Address;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class VxlanCodecTest {
    private static final Inet4Address ADDRESS = InetSocketName.toAddress(0xac11000c);
    private static final LinkIndex LINK = new LinkIndex(7);
    private static final Remote REMOTE = new Remote(ADDRESS, 4098);
    private static final ByteBuffer DEVICE =
            VxlanCodec.create("x", 8193, ADDRESS, 6784, LINK).toByteBuffer();
    private static final ByteBuffer EXTERNAL =
            VxlanCodec.createExternal("x", 6790, LINK).toByteBuffer();

    @Test
    void onlyADeviceThatCollectsMetadataIsExternal() {
        assertThat(VxlanCodec.readExternal(EXTERNAL))
                .map(ExternalVxlanDevice::udpPort)
                .contains(6790);
        assertThat(VxlanCodec.readExternal(DEVICE)).isEmpty();
    }

    @Test
    void devicesRemotesAndRedirectsAreReadAsWritten() {
        VxlanDevice device = VxlanCodec.read(DEVICE).orElseThrow();

        assertThat(device).isEqualTo(new VxlanDevice(device.link(), 8193, ADDRESS, 6784, 0));
        assertThat(VxlanCodec.readRemote(VxlanCodec.write(LINK, REMOTE).toByteBuffer()))
                .contains(Map.entry(LINK, REMOTE));
        for (Redirect each : List.of(new Redirect(LINK, true), new Redirect(LINK, false))) {
            assertThat(Redirects.read(Redirects.write(LINK, 300, each).toByteBuffer()))
                    .contains(Map.entry(300, each));
        }
    }

    @Test
    void damagedMessagesAreReadOrRefused() {
        Random random = new Random(5);
        List<ByteBuffer> valid = List.of(
                DEVICE,
                EXTERNAL,
                VxlanCodec.write(LINK, REMOTE).toByteBuffer(),
                Redirects.write(LINK, 1, new Redirect(LINK, true)).toByteBuffer());
        List<Consumer<ByteBuffer>> readers =
                List.of(VxlanCodec::read, VxlanCodec::readExternal, VxlanCodec::readRemote, Redirects::read);
        int refused = 0;
        for (int i = 0; i < Integer.getInteger("fastdp.fuzz.iterations", 5000); i++) {
            byte[] bytes = new byte[valid.get(i % valid.size()).remaining()];
            valid.get(i % valid.size()).duplicate().get(bytes);
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            try {
                readers.get(i % valid.size())
                        .accept(ByteBuffer.wrap(
                                bytes, 0, random.nextBoolean() ? bytes.length : random.nextInt(bytes.length)));
            } catch (MalformedMessageException e) {
                refused++;
            }
        }
        assertThat(refused).isPositive();
    }
}
