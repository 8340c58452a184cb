package io.fastdp.agent.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.agent.kubernetes.KubernetesClusterClient.Query;
import io.fastdp.base.file.StateFile;
import io.fastdp.controller.config.IsolatedSubnets;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.kubernetes.api.ApiException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServiceRangeDiscoveryTest {
    private static final LaunchConfig.Ipam IPAM = new LaunchConfig.Ipam(
            Optional.of(Cidr.parse("10.32.0.0/12")),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            IsolatedSubnets.NONE);
    private static final Query<Optional<List<String>>> TOO_OLD = Optional::empty;
    private static final Query<Optional<List<String>>> FORBIDDEN = () -> {
        throw ApiException.refused("list servicecidrs", 403, "forbidden", Optional.empty());
    };

    @TempDir
    private Path directory;

    @Test
    void serviceCidrObjectsWinOverKubeadm() throws IOException {
        assertThat(start("10.43.0.1", listing("10.43.0.0/24", "10.96.0.0/12", "nonsense"), "10.44.0.0/16"))
                .isEqualTo("[10.43.0.0/24]");
    }

    @Test
    void olderClusterHasKubeadmsRange() throws IOException {
        assertThat(start("10.43.0.1", TOO_OLD, "10.43.0.0/24")).isEqualTo("[10.43.0.0/24]");
    }

    @Test
    void savedRangesStayWhileTheObjectsCannotBeRead() throws IOException {
        start("10.43.0.1", listing("10.43.0.0/24", "10.45.0.0/16"));

        assertThat(start("10.43.0.1", FORBIDDEN)).isEqualTo("[10.43.0.0/24, 10.45.0.0/16]");
        assertThat(start("10.43.0.1", listing())).isEqualTo("[10.43.0.0/24, 10.45.0.0/16]");
    }

    @Test
    void savedRangeOfAnOlderClusterStaysWhileKubeadmsCannotBeRead() throws IOException {
        start("10.32.0.1", TOO_OLD, "10.32.0.0/14");

        assertThat(start("10.32.0.1", TOO_OLD)).isEqualTo("[10.32.0.0/14]");
    }

    @Test
    void deletedRangeIsForgotten() throws IOException {
        start("10.96.0.1", listing("10.96.0.0/12", "10.45.0.0/16"));
        start("10.96.0.1", listing("10.96.0.0/12"));

        assertThat(start("10.96.0.1", FORBIDDEN)).isEqualTo("[]");
    }

    @Test
    void assumedRangeIsNotSaved() throws IOException {
        assertThat(start("10.43.0.1", FORBIDDEN)).isEqualTo("[10.43.0.0/16]");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void rangesOutsideThePodsRangeLeaveNoFile() throws IOException {
        assertThat(start("api.example.org", TOO_OLD, "10.96.0.0/12")).isEqualTo("[]");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void fileOfAnotherFormatIsIgnored() throws IOException {
        new StateFile(directory.resolve("service-ranges"))
                .write("version 2\n10.45.0.0/16\n".getBytes(StandardCharsets.UTF_8));

        assertThat(start("", FORBIDDEN)).isEqualTo("[]");
    }

    @ParameterizedTest
    @CsvSource({
        "10.43.0.1, 10.43.0.0/16",
        "10.32.0.1, 10.32.0.0/16",
        "10.40.183.1, 10.40.183.0/24",
        "10.40.0.10, 10.40.0.10/32",
        "fd00:43::1, fd00:43::/112"
    })
    void assumedRangeBeginsJustBeforeTheApiServersAddress(String address, String range) {
        assertThat(ServiceRangeDiscovery.assumedRange(InetAddresses.forString(address)))
                .hasToString(range);
    }

    private static Query<Optional<List<String>>> listing(String... cidrs) {
        return () -> Optional.of(List.of(cidrs));
    }

    /** Returns the ranges with which an agent would start. */
    private String start(String serviceHost, Query<Optional<List<String>>> cluster, String... kubeadm)
            throws IOException {
        ServiceRangeDiscovery discovery = new ServiceRangeDiscovery(IPAM, directory + "/", serviceHost);
        discovery.read(cluster, List.of(kubeadm));
        AtomicReference<String> routed = new AtomicReference<>("");
        discovery.follow(ranges -> routed.set(ranges.routed().toString()));
        return String.valueOf(routed.get());
    }
}
