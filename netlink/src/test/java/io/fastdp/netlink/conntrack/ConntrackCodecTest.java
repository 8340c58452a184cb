package io.fastdp.netlink.conntrack;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.AttributeReader;
import io.fastdp.netlink.AttributeWriter;
import io.fastdp.netlink.NetfilterMessage;
import io.fastdp.netlink.TestNamespace;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Requests have only those optional attributes that they need, because a kernel refuses the ones that it was built without. */
class ConntrackCodecTest {
    private static final int CTA_MARK = 8;
    private static final int CTA_ZONE = 18;

    private static List<AttributeReader> requestsInZone(int zone) {
        ConnectionTuple tuple = new ConnectionTuple(TestNamespace.IPV4, TestNamespace.IPV4, 6, 1000, 53);
        TrackedConnection connection = new TrackedConnection(1, zone, tuple, tuple, 0, 0);
        return List.of(
                attributes(ConntrackCodec.name(connection)),
                attributes(ConntrackCodec.setTimeout(connection, Duration.ofHours(1))),
                attributes(ConntrackCodec.clearMark(connection, 1)));
    }

    private static AttributeReader attributes(AttributeWriter request) {
        return NetfilterMessage.attributes(request.toByteBuffer());
    }

    @Test
    void defaultZoneIsNotSent() {
        assertThat(requestsInZone(0)).noneMatch(request -> request.seek(CTA_ZONE));
    }

    @Test
    void otherZonesAreSent() {
        assertThat(requestsInZone(7)).allMatch(request -> request.seek(CTA_ZONE) && request.be16() == 7);
    }

    @Test
    void markIsSentOnlyIfItSelectsConnections() {
        assertThat(attributes(ConntrackCodec.requestMarked(0)).seek(CTA_MARK)).isFalse();
        assertThat(attributes(ConntrackCodec.requestMarked(4)).seek(CTA_MARK)).isTrue();
    }
}
