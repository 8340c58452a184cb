package io.fastdp.controller.shares;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableMultiset;
import com.google.common.net.InetAddresses;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.LinkIndex;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ConntrackOffendersTest {
    private static final InetAddress BUSY = InetAddresses.forString("10.32.0.2");
    private static final InetAddress QUIET = InetAddresses.forString("10.32.0.3");

    private final List<Attachment> containers = List.of(container(7, BUSY), container(8, QUIET));
    private final ConntrackOffenders offenders =
            ConntrackOffenders.among(containers, ImmutableMultiset.of(BUSY, BUSY, BUSY, QUIET, QUIET), 2);

    @Test
    void containerBeyondItsShareIsAnOffenderWhileItIsAttached() {
        assertThat(offenders.stillAmong(containers).addresses()).containsExactly(BUSY);
        assertThat(offenders.stillAmong(List.of(container(8, QUIET))).addresses())
                .isEmpty();
    }

    @Test
    void nextContainerWithTheSameAddressIsNoOffender() {
        assertThat(offenders.stillAmong(List.of(container(9, BUSY))).addresses())
                .isEmpty();
    }

    private static Attachment container(int port, InetAddress address) {
        return new Attachment(
                "vethwepl" + port,
                new LinkIndex(port),
                MacAddress.of(port),
                Set.of(IpPrefix.host(address)),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }
}
