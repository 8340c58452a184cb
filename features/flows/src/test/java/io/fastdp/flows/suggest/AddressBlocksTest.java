package io.fastdp.flows.suggest;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.netlink.route.IpPrefix;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AddressBlocksTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            192.168.1.11                      | 192.168.1.11/32
            192.168.1.11 192.168.1.12         | 192.168.1.8/29
            10.0.1.5 10.0.2.5 192.168.0.1     | 10.0.0.0/22 192.168.0.1/32
            10.9.0.1 10.9.0.2 10.9.200.1      | 10.9.0.0/30 10.9.200.1/32
            203.0.112.9 203.0.113.9           | 203.0.112.9/32 203.0.113.9/32
            fd00::1 fd00::2 10.0.0.1          | 10.0.0.1/32 fd00::/126
            """)
    void blocksAreNarrowAndAvoidThePods(String addresses, String blocks) {
        assertThat(AddressBlocks.around(
                        Stream.of(addresses.split(" "))
                                .map(InetAddresses::forString)
                                .toList(),
                        List.of(IpPrefix.parse("10.9.64.0/20"))))
                .containsExactlyElementsOf(
                        Stream.of(blocks.split(" ")).map(IpPrefix::parse).toList());
    }
}
