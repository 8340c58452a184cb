package io.fastdp.controller.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.MacAddress;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class IsolatedSubnetsTest {
    private final IsolatedSubnets subnets =
            new IsolatedSubnets(Optional.of(Cidr.parse("10.32.0.0/12")), Optional.empty());

    @ParameterizedTest
    @CsvSource({
        "10.32.1.5/24, 0e:18:0a:20:01:05",
        "10.32.1.5/25, 0e:19:0a:20:01:05",
        "10.47.255.254/8, 0e:08:0a:2f:ff:fe"
    })
    void macAddressNamesTheNetwork(String address, String mac) {
        assertThat(IsolatedSubnets.memberMac(Cidr.parse(address))).hasToString(mac);
        assertThat(subnets.networkOf(MacAddress.parse(mac)))
                .contains(Cidr.parse(address).network());
        assertThat(IsolatedSubnets.NONE.networkOf(MacAddress.parse(mac))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.32.1.5/12", "192.168.1.5/24", "10.32.1.5/32"})
    void defaultSubnetAndForeignAddressesAreNotIsolated(String address) {
        assertThat(subnets.networkOf(Cidr.parse(address))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"10.32.1.5/24, 02:00:00:00:00:01", "10.32.1.5/24, 0e:18:0a:20:02:05", "10.32.1.5/12, 0e:18:0a:20:01:05"
    })
    void macAddressOfAnotherNetworkIsRefused(String address, String mac) {
        assertThatThrownBy(
                        () -> subnets.memberAddress(List.of(Cidr.parse(address)), Optional.of(MacAddress.parse(mac))))
                .hasMessageContaining("cannot be chosen");
    }

    @Test
    void oneInterfaceCannotBeInTwoNetworks() {
        List<Cidr> both = List.of(Cidr.parse("10.32.0.5/12"), Cidr.parse("10.32.1.5/24"));

        assertThatThrownBy(() -> subnets.memberAddress(both, Optional.empty()))
                .hasMessageContaining("an interface of its own");
    }
}
