package io.fastdp.diagnostics.doctor.reading;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.netlink.route.IpPrefix;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OpenMeshTest {
    @ParameterizedTest
    @ValueSource(
            strings = {"11.0.0.1", "100.63.255.255", "100.128.0.0", "172.32.0.1", "223.0.0.1", "2001:db9::1", "2a00::1"
            })
    void theseArePublic(String address) {
        assertThat(open("::", address)).isEqualTo(addresses(address));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "127.0.0.1",
                "10.0.0.1",
                "172.31.255.255",
                "192.168.0.1",
                "100.64.0.1",
                "100.127.255.255",
                "169.254.0.1",
                "192.0.2.1",
                "198.51.100.1",
                "203.0.113.1",
                "198.19.0.1",
                "240.0.0.1",
                "::1",
                "fe80::1",
                "fd00::1",
                "fec0::1",
                "2001:db8::1",
                "3fff::1"
            })
    void theseAreNotPublic(String address) {
        assertThat(open("::", address)).isEmpty();
    }

    @Test
    void onlyTheAddressesOfTheListenerCount() {
        assertThat(open("10.0.0.1", "10.0.0.1", "11.0.0.1")).isEmpty();
        assertThat(open("11.0.0.2", "11.0.0.1", "11.0.0.2")).isEqualTo(addresses("11.0.0.2"));
        assertThat(open("0.0.0.0", "11.0.0.1", "2a00::1")).isEqualTo(addresses("11.0.0.1"));
    }

    @Test
    void theContainerRangesAreNotPublic() {
        List<IpPrefix> ranges = List.of(IpPrefix.parse("11.0.0.0/16"), IpPrefix.parse("2a00::/64"));

        assertThat(OpenMesh.publicAddresses(
                        InetAddresses.forString("::"), addresses("11.0.0.1", "2a00::1", "11.1.0.1"), ranges))
                .isEqualTo(addresses("11.1.0.1"));
    }

    @Test
    void theNoteNamesTheFirstAddresses() {
        assertThat(OpenMesh.describe(addresses("11.0.0.1", "2a00::1", "2a00::2", "2a00::3", "2a00::4")))
                .contains("addresses 11.0.0.1, 2a00::1, 2a00::2 and 2 more:");
    }

    @Test
    void theKernelTellsWhereASocketListens() throws IOException {
        InetAddress address = InetAddresses.forString("127.1.2.3");
        try (ServerSocket socket = new ServerSocket(0, 1, address)) {
            assertThat(OpenMesh.listeners(Path.of("/proc/thread-self/net"), socket.getLocalPort()))
                    .contains(address);
        }
    }

    private static List<InetAddress> open(String bound, String... ofHost) {
        return OpenMesh.publicAddresses(InetAddresses.forString(bound), addresses(ofHost), List.of());
    }

    private static List<InetAddress> addresses(String... texts) {
        return Stream.of(texts).map(InetAddresses::forString).toList();
    }
}
