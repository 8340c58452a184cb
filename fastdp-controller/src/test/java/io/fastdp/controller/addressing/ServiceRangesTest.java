package io.fastdp.controller.addressing;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.attach.PodRef;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.config.IsolatedSubnets;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.LinkIndex;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServiceRangesTest {
    private static ServiceRanges of(String ranges, boolean ipv6Only) {
        return ServiceRanges.of(
                Stream.of(ranges.split(" ", -1)).map(IpPrefix::parse).toList(),
                new LaunchConfig.Ipam(
                        Optional.of(Cidr.parse("10.32.0.0/12")),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.of(new Ipv6Range(IpPrefix.parse("fd00:32::/64"), ipv6Only, true)),
                        Optional.empty(),
                        IsolatedSubnets.NONE));
    }

    @ParameterizedTest
    @CsvSource({
        "10.43.0.1/16 10.96.0.0/12 fd00:43::/112, false, [10.43.0.0/16], [10.43.0.0/16]",
        "fd00:32::a2c:0/112, false, [fd00:32::a2c:0/112], [10.44.0.0/16]",
        "fd00:32::/112, false, [], []",
        "10.43.0.0/16, true, [], []"
    })
    void onlyRangesThatPodsCouldBeInCount(String ranges, boolean ipv6Only, String routed, String excluded) {
        assertThat(of(ranges, ipv6Only).routed()).hasToString(routed);
        assertThat(of(ranges, ipv6Only).excluded()).hasToString(excluded);
    }

    @ParameterizedTest
    @CsvSource({"10.0.0.0/8", "10.32.0.0/12", "10.32.0.0/13 10.40.0.0/13"})
    void rangesThatLeaveNoAddressExcludeNothing(String ranges) {
        ServiceRanges all = of(ranges, false);

        assertThat(all.coversPods()).isTrue();
        assertThat(all.excluded()).isEmpty();
        assertThat(all.routed()).isEmpty();
    }

    @Test
    void atMostTenPodsInsideARangeAreNamed() {
        List<Attachment> pods =
                IntStream.range(10, 23).mapToObj(ServiceRangesTest::pod).toList();

        assertThat(ServiceRangeReconciler.describePods(pods, of("10.43.0.0/16", false), address -> Optional.empty())
                        .orElseThrow())
                .contains(": shop/web-10 (10.43.0.10), shop/web-11")
                .endsWith("shop/web-19 (10.43.0.19) and 3 more");
        assertThat(ServiceRangeReconciler.describePods(pods, of("10.44.0.0/16", false), address -> Optional.empty()))
                .isEmpty();
    }

    @Test
    void podWithoutARecordedNameIsLookedUp() {
        List<Attachment> pods = List.of(pod(10, new PodRef("", "", "26a4b16d")));
        ServiceRanges ranges = of("10.43.0.0/16", false);

        assertThat(ServiceRangeReconciler.describePods(pods, ranges, address -> Optional.of("shop/db"))
                        .orElseThrow())
                .endsWith(": shop/db (10.43.0.10)");
        assertThat(ServiceRangeReconciler.describePods(pods, ranges, address -> Optional.empty())
                        .orElseThrow())
                .endsWith(": 26a4b16d (10.43.0.10)");
    }

    private static Attachment pod(int number) {
        return pod(number, new PodRef("shop", "web-" + number, ""));
    }

    private static Attachment pod(int number, PodRef pod) {
        return new Attachment(
                "vethwepl" + number,
                new LinkIndex(number),
                MacAddress.of(number),
                Set.of(IpPrefix.parse("10.43.0." + number + "/12")),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.of(pod));
    }
}
