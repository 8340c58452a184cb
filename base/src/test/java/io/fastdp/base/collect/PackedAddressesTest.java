package io.fastdp.base.collect;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import java.net.InetAddress;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PackedAddressesTest {
    @Test
    void keepsTheAddressesAndTheirOrder() {
        List<InetAddress> all = Stream.of("fd00::1", "200.0.0.1", "fd00::2", "10.0.0.2", "10.0.0.3")
                .map(InetAddresses::forString)
                .toList();

        for (int from = 0; from < all.size(); from++) {
            for (int to = from; to <= all.size(); to++) {
                assertThat(PackedAddresses.copyOf(all.subList(from, to))).isEqualTo(all.subList(from, to));
            }
        }
    }
}
