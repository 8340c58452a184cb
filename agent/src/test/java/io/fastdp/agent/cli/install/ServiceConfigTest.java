package io.fastdp.agent.cli.install;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.diagnostics.host.EnvironmentFile;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.feature.flag.FlagException;
import io.fastdp.feature.flag.LaunchFlag;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ServiceConfigTest {
    /** As the installer of the released versions wrote it with all options. */
    private static final String RELEASED = """
            # Read by the service fastdp; written by bootstrap-node. 'fastdp launch --help' lists flags.
            FASTDP_FLAGS="--ipalloc-range=10.40.0.0/16 --mtu=1400"
            FASTDP_PEERS="192.0.2.1 192.0.2.2"
            FASTDP_JAVA_HOME="/opt/jdk"
            FASTDP_DOCKER="--plugin --docker-api=unix:///var/run/docker.sock --no-dns=false"
            WEAVE_PASSWORD_FILE=/etc/fastdp/password
            """;

    @Test
    void theFileOfAReleasedInstallerIsWrittenAndKeptByteForByte() throws UsageException {
        String[] all = {
            "--range=10.40.0.0/16", "--flags=--mtu=1400", "--peers=192.0.2.1 192.0.2.2",
            "--java-home=/opt/jdk", "--docker", "--password-file=/secret"
        };

        assertThat(text(update(ServiceConfig.INITIAL, all))).isEqualTo(RELEASED);
        assertThat(text(update(parse(RELEASED), all))).isEqualTo(RELEASED);
        assertThat(text(update(parse(RELEASED)))).isEqualTo(RELEASED);
    }

    @Test
    void anOptionChangesOnlyItsOwnSetting() throws UsageException {
        String added = "\n# Jumbo frames\nWEAVE_PASSWORD=\"with \\\" in it\"\nWEAVE_MTU=8900\n";
        String before = RELEASED + added;

        assertThat(text(update(parse(before), "--peers=192.0.2.7")))
                .isEqualTo(before.replace("192.0.2.1 192.0.2.2", "192.0.2.7"));
        assertThat(text(update(parse(before), "--range=10.64.0.0/16"))).isEqualTo(before.replace("10.40.", "10.64."));
        assertThat(text(update(parse(before), "--flags="))).isEqualTo(before.replace(" --mtu=1400", ""));
    }

    @Test
    void aPasswordFileReplacesAPassword() throws UsageException {
        assertThat(text(update(parse("WEAVE_PASSWORD=old\n"), "--password-file=/secret")))
                .contains("WEAVE_PASSWORD_FILE=/etc/fastdp/password\n")
                .doesNotContain("old");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--nickname=\"rack 4\" --mtu=1400",
                "\"--nickname=\\\"rack 4\\\" --mtu=1400\"",
                "'--nickname=\"rack 4\" --mtu=1400'",
                "'--nickname=\"rack 4\"' \\\n  ' --mtu=1400'",
                "'--nickname=\"rack 4\"\n--mtu=1400'",
                "\t--nickname=\"rack 4\" --mtu=1400 \t"
            })
    void quotesInAValueAreKept(String value) throws UsageException {
        String once = text(update(parse("FASTDP_PEERS=192.0.2.1\nFASTDP_FLAGS=" + value + "\n"), "--peers=192.0.2.7"));

        assertThat(once.lines())
                .containsExactly(
                        "FASTDP_PEERS=\"192.0.2.7\"",
                        "FASTDP_FLAGS=\"--ipalloc-range=10.32.0.0/12 --nickname=\\\"rack 4\\\" --mtu=1400\"");
        assertThat(text(update(parse(once)))).isEqualTo(once);
    }

    @Test
    void flagsAreValidatedAsTheServiceSplitsThem() throws Exception {
        ServiceConfig config = update(ServiceConfig.INITIAL, "--flags=--nickname='rack 4'", "--peers=192.0.2.1");

        LaunchConfig launch = config.validate(Optional.empty());

        assertThat(launch.identity().nickName()).isEqualTo("rack 4");
        assertThat(launch.mesh().targets().peers()).containsExactly("192.0.2.1");
        assertThat(text(config)).contains("--nickname='rack 4'\"");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "FASTDP_FLAGS=--mut=1400 | flag provided but not defined: --mut",
                "FASTDP_FLAGS=--nickname=\"rack | a quote in FASTDP_FLAGS is not closed",
                "FASTDP_PEERS=192.0.2.1:99999 | 192.0.2.1:99999",
                "WEAVE_MTU=large | environment variable WEAVE_MTU"
            })
    void whatTheAgentWouldRefuseIsInvalid(String line, String error) {
        assertThatThrownBy(() -> parse(line).validate(Optional.empty()))
                .isInstanceOf(FlagException.class)
                .hasMessageContaining(error);
    }

    @ParameterizedTest
    @CsvSource({
        "--ipalloc-range=10.64.0.0/16 --mtu=1400, --ipalloc-range=10.64.0.0/16 --mtu=1400",
        "--mtu=1400 --ipalloc-range 10.64.0.0/16, --ipalloc-range=10.64.0.0/16 --mtu=1400",
        "-ipalloc-range=\"10.64.0.0/16\" --ipalloc-range6=fd00::/64, --ipalloc-range=10.64.0.0/16 --ipalloc-range6=fd00::/64",
        "--ipalloc-range=, --ipalloc-range="
    })
    void aRangeAmongTheFlagsWinsAndIsKept(String flags, String written) throws UsageException {
        ServiceConfig config = update(ServiceConfig.INITIAL, "--range=10.40.0.0/16", "--flags=" + flags);

        assertThat(config.file().get("FASTDP_FLAGS")).isEqualTo(written);
        assertThat(text(update(config))).isEqualTo(text(config));
    }

    @ParameterizedTest
    @CsvSource({
        "--mtu=1400, 127.0.0.1:6784",
        "--unknown --http-addr 127.0.0.1:7000, 127.0.0.1:7000",
        "--http-addr=, 127.0.0.1:6782",
        "--http-addr= --status-addr=[::1]:7001, [::1]:7001"
    })
    void theAgentIsReachedAtTheAddressOfItsFlags(String flags, String address) {
        assertThat(parse("FASTDP_FLAGS=" + flags).agentAddress()).hasToString(address);
    }

    @Test
    void resetGetsTheNamesOfDevicesAndFilesEvenIfOtherFlagsAreInvalid() {
        assertThat(parse("FASTDP_FLAGS=--unknown --weave-bridge wide --db-prefix='/var/my net' --datapath=")
                        .resetFlags())
                .containsExactly("--weave-bridge=wide", "--db-prefix=/var/my net");
    }

    @Test
    void flagsOfTheNetworkOutlastNewFlagsOnlyOnAnEnrolledHost() throws UsageException {
        String installed = "FASTDP_FLAGS='--typo --ebpf --mtu 1400 --restrict-api --log-level=debug'\n";
        String option = "--flags=--ebpf=false";

        assertThat(text(update(parse(installed + "FASTDP_KEEP_NETWORK_FLAGS=1\n"), option)))
                .contains("/12 --mtu=1400 --restrict-api --ebpf=false\"");
        assertThat(text(update(parse(installed), option))).contains("/12 --ebpf=false\"");
    }

    @Test
    void theUnitFileHasTheFlagsThatAreValidated() throws IOException {
        assertThat(Files.readAllLines(Path.of("../deploy/host/fastdp.service")))
                .contains("EnvironmentFile=" + ServiceConfig.FILE)
                .contains("ExecStart=/opt/fastdp/bin/fastdp launch " + String.join(" ", ServiceConfig.UNIT_FLAGS) + " $"
                        + String.join(" $", ServiceConfig.UNIT_VARIABLES));
    }

    private static ServiceConfig parse(String text) {
        return new ServiceConfig(EnvironmentFile.parse(text.getBytes(UTF_8)));
    }

    private static ServiceConfig update(ServiceConfig config, String... options) throws UsageException {
        return config.updated(InstallOptions.of(InstallOptions.parse(List.of(options))));
    }

    private static String text(ServiceConfig config) {
        return new String(config.file().content(), UTF_8);
    }

    /** The release 0.7.0 stores a network's ESP offload as this variable. */
    @Test
    void storedVariableOfTheOffloadHoldsUntilAFlagOverridesIt() throws UsageException, FlagException {
        ServiceConfig installed = parse("ESP_OFFLOAD=1\n");

        assertThat(update(installed, "--flags=--ebpf").values().on(LaunchFlag.ESP_OFFLOAD))
                .isTrue();
        assertThat(update(installed, "--flags=--esp-offload=false").values().on(LaunchFlag.ESP_OFFLOAD))
                .isFalse();
    }
}
