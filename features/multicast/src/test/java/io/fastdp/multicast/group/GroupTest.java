package io.fastdp.multicast.group;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.netlink.MacAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GroupTest {
    @ParameterizedTest
    @CsvSource({
        "239.1.1.1, 01:00:5e:01:01:01",
        "224.129.1.1, 01:00:5e:01:01:01",
        "224.0.1.0, 01:00:5e:00:01:00",
        "239.255.255.250, 01:00:5e:7f:ff:fa",
        "ff15::1234, 33:33:00:00:12:34",
        "ff3e::8000:1, 33:33:80:00:00:01"
    })
    void aGroupHasTheMacAddressOfItsLowBits(String address, String mac) {
        assertThat(Group.of(InetAddresses.forString(address)).map(Group::mac)).contains(MacAddress.parse(mac));
    }

    @ParameterizedTest
    @ValueSource(strings = {"224.0.0.251", "239.128.0.7", "ff02::fb", "ff05::2", "ff02::1:ff00:1", "10.0.1.1"})
    void unicastAndWhatSharesAMacAddressWithAControlGroupAreNotFiltered(String address) {
        assertThat(Group.of(InetAddresses.forString(address))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"ff:ff:ff:ff:ff:ff", "01:00:5e:80:01:01", "01:80:c2:00:00:00", "0a:58:0a:20:01:01"})
    void otherMacAddressesAreNotFiltered(String mac) {
        assertThat(Group.isFilterable(MacAddress.parse(mac))).isFalse();
    }
}
