package io.fastdp.mesh.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TemporaryAddressesTest {
    private static final List<String> TABLE = List.of(
            "20010db8000000000000000000000009 03 40 00 80     eth1",
            "20010db8000000000000000000000008 02 40 00 20     eth0",
            "20010db80000000000000000aaaaaaaa 02 40 00 01     eth0",
            "20010db8000000000000000000000011 02 40 00 82     eth0",
            "20010db8000000000000000000000012 02 40 00 80     eth0",
            "20010db80001000000000000bbbbbbbb 02 40 00 01     eth0");

    @ParameterizedTest
    @CsvSource({
        "2001:db8::aaaa:aaaa, 2001:db8::11",
        "2001:db8::12, 2001:db8::12",
        "2001:db8:1::bbbb:bbbb, 2001:db8:1::bbbb:bbbb"
    })
    void temporaryAddressGivesWayToAUsableOneOfItsNetwork(String own, String expected) throws UnknownHostException {
        assertThat(TemporaryAddresses.lasting(InetAddress.getByName(own), TABLE))
                .isEqualTo(InetAddress.getByName(expected));
    }
}
