package io.fastdp.diagnostics.loss;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkDetails;
import io.fastdp.netlink.route.LinkIndex;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeviceDropsTest {
    @ParameterizedTest
    @CsvSource({
        "     , RECEIVE_RING_FULL,  1,    0, true",
        "vxlan, RECEIVE_QUEUE_FULL, 1,    0, true",
        "     , RECEIVE_QUEUE_FULL, 1000, 1, true",
        "     , RECEIVE_QUEUE_FULL, 1000, 0, false",
        "     , RECEIVE_QUEUE_FULL, 3,    1, false",
        "bridge, RECEIVE_QUEUE_FULL, 1000, 1, false"
    })
    void framesOfUnknownProtocolsAreNoLoss(String kind, LossCause cause, long frames, long squeezes, boolean isLoss) {
        var details = new LinkDetails(
                Optional.ofNullable(kind), Optional.empty(), Optional.empty(), Optional.empty(), OptionalInt.empty());
        Map<String, Link> links = Map.of(
                "dev",
                new Link(
                        new LinkIndex(2),
                        "dev",
                        0,
                        MacAddress.ZERO,
                        1500,
                        Optional.of(new LinkIndex(3)),
                        Optional.empty(),
                        details));
        var before = new DeviceDrops(links, Map.of(), 0);
        var after = new DeviceDrops(links, Map.of(new DeviceDrops.Key(cause, "dev", "dev"), frames), squeezes);

        assertThat(after.since(before, link -> true, "node", true))
                .map(Loss::cause)
                .isEqualTo(isLoss ? List.of(cause) : List.of());
    }
}
