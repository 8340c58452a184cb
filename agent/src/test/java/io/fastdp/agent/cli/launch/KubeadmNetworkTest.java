package io.fastdp.agent.cli.launch;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.feature.flag.FlagException;
import io.fastdp.kubernetes.api.ApiException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KubeadmNetworkTest {
    private final List<String> logged = new ArrayList<>();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            podSubnet: 10.32.0.0/12,fd00:32::/56        | --ipalloc-range6=fd00:32::/56
            podSubnet: "fd00:32::1/56, 10.32.0.0/12"    | --ipalloc-range6=fd00:32::/56
            {"podSubnet":"fd00:32::/96"}                | --ipalloc-range6=fd00:32::/96 --ipv6-only
            """)
    void podSubnetGivesTheFlags(String configuration, String flags) throws FlagException {
        assertThat(String.join(" ", flags(configuration))).isEqualTo(flags);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            podSubnet: 10.32.0.0/12     | --mtu=0    | has no IPv6 prefix
            '  # podSubnet: fd00::/56'  | --mtu=0    | has no IPv6 prefix
            podSubnet: fd00::/104       | --mtu=0    | /96 or shorter
            podSubnet: fd00:::/56       | --mtu=0    | is not a valid CIDR
            podSubnet: fd00::/56        | --mtu=1200 | less than 1280
            """)
    void logSaysWhyPodsGetNoIpv6(String configuration, String flag, String reason) throws FlagException {
        assertThat(flags(configuration, flag)).isEmpty();
        assertThat(logged).singleElement().asString().contains("no IPv6 addresses", reason, "IPALLOC_RANGE6");
    }

    @Test
    void servicesTellTheFamiliesIfPodsHaveNoSubnet() throws FlagException {
        assertThat(flags("serviceSubnet: fd00:96::/108", "--ipalloc-range6=fd00::/64"))
                .containsExactly("--ipv6-only");
    }

    @Test
    void lastAnswerHoldsWhileTheApiServerIsAway(@TempDir Path folder) throws IOException {
        KubeadmNetwork answered =
                KubeadmNetwork.read(() -> Optional.of("podSubnet: fd00:32::/56"), folder + "/weave", logged::add);

        KubeadmNetwork noted = KubeadmNetwork.read(
                () -> {
                    throw ApiException.noResponse("GET", new IOException("refused"));
                },
                folder + "/weave",
                logged::add);

        assertThat(noted).isEqualTo(answered);
        assertThat(noted.pods()).containsExactly("fd00:32::/56");
        assertThat(logged).singleElement().asString().contains("that of the last start is used", "refused");
    }

    private List<String> flags(String configuration, String... given) throws FlagException {
        return KubeadmNetwork.of(configuration).flags(FlagParser.parse(List.of(given)), logged::add);
    }
}
