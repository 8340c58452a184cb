package io.fastdp.agent.cli.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.base.log.LogLevel;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.config.ListenAddress;
import io.fastdp.direct.status.DirectRoutingFeature;
import io.fastdp.feature.flag.FlagException;
import io.fastdp.firewall.ExternalPolicyMode;
import io.fastdp.firewall.FirewallMode;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.route.IpPrefix;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LaunchConfigReaderTest {
    @Test
    void defaultsAreTheOriginals() throws FlagException {
        LaunchConfig config = read(Map.of());

        assertThat(config.identity().name()).isEmpty();
        assertThat(config.identity().nickName()).isEqualTo("host-1");
        assertThat(config.identity().dbPrefix()).isEqualTo("/weavedb/weave");
        assertThat(config.identity().procPath()).isEqualTo(Path.of("/proc"));
        assertThat(config.mesh().port()).isEqualTo(6783);
        assertThat(config.mesh().vxlanPort()).isEqualTo(6784);
        assertThat(config.mesh().password()).isEmpty();
        assertThat(config.mesh().rekeyAfter()).isEqualTo(Duration.ofHours(8));
        assertThat(config.mesh().minProtocolVersion()).isEqualTo(2);
        assertThat(config.listeners().restricted()).isTrue();
        assertThat(config.mesh().targets().connectionLimit()).isZero();
        assertThat(config.mesh().targets().discovery()).isTrue();
        assertThat(config.datapath().bridge()).isEqualTo("weave");
        assertThat(config.datapath().datapath()).isEmpty();
        assertThat(config.datapath().fast()).isTrue();
        assertThat(config.datapath().bridged()).isTrue();
        assertThat(config.datapath().mtu()).isEmpty();
        assertThat(config.listeners().control()).contains(new ListenAddress.Tcp("127.0.0.1", 6784));
        assertThat(config.ipam().range()).contains(Cidr.parse("10.32.0.0/12"));
        assertThat(config.logLevel()).isEqualTo(LogLevel.INFO);
        assertThat(config.optionLine()).isEqualTo("Command line options: map[]");
        assertThat(config.withoutEffect()).isEmpty();
    }

    @Test
    void ipv6AddressIsThePrefixAndTheIpv4Address() throws FlagException {
        Ipv6Range range = read(Map.of("IPALLOC_RANGE6", " FD00:32:0:0:0:1::/96"))
                .ipam()
                .ipv6()
                .orElseThrow();

        assertThat(range.addresses(Cidr.parse("192.168.0.1/24")))
                .map(IpPrefix::toString)
                .containsExactly("192.168.0.1/24", "fd00:32::1:c0a8:1/120");
        assertThat(read(Map.of()).ipam().ipv6()).isEmpty();
    }

    @Test
    void furtherPeersComeAfterThoseGiven() throws FlagException {
        LaunchConfig config = read(Map.of(), "--conn-limit=7", "node1", "node2");

        LaunchConfig more = config.withMorePeers(List.of("node2", "node3"));

        assertThat(more.mesh().targets().peers()).containsExactly("node1", "node2", "node3");
        assertThat(more.withMorePeers(List.of())).isEqualTo(more);
        assertThat(more.mesh().targets().connectionLimit()).isEqualTo(7);
    }

    @ParameterizedTest
    @CsvSource({"8h, PT8H", "1h30m, PT1H30M", "1.5s, PT1.5S", "2000ms, PT2S", "99999999h, PT2562047H47M16.854775807S"})
    void ageOfKeysIsADuration(String given, Duration meant) throws FlagException {
        assertThat(read(Map.of(), "--rekey-after=" + given).mesh().rekeyAfter()).isEqualTo(meant);
    }

    @Test
    void aNameIsReadAsPeersWriteIt() throws FlagException {
        assertThat(read(Map.of(), "--name=9E:96:C8:09:BF:C4").identity().name()).contains("9e:96:c8:09:bf:c4");
    }

    @Test
    void theLaunchersCommandLineIsUnderstood() throws FlagException {
        LaunchConfig config = read(
                Map.of(),
                "--port=6783",
                "--datapath=datapath",
                "--name=9e:96:c8:09:bf:c4",
                "--http-addr=127.0.0.1:6784",
                "--metrics-addr=0.0.0.0:6782",
                "--docker-api=",
                "--no-dns",
                "--db-prefix=/weavedb/weave-net",
                "--ipalloc-range=10.32.0.0/12",
                "--nickname=node-b",
                "--ipalloc-init",
                "consensus=3",
                "--conn-limit=200",
                "--expect-npc",
                "--no-masq-local",
                "192.0.2.11",
                "192.0.2.23");

        assertThat(config.optionLine())
                .isEqualTo("Command line options: map[conn-limit:200 datapath:datapath db-prefix:/weavedb/weave-net"
                        + " docker-api: expect-npc:true http-addr:127.0.0.1:6784 ipalloc-init:consensus=3"
                        + " ipalloc-range:10.32.0.0/12 metrics-addr:0.0.0.0:6782 name:9e:96:c8:09:bf:c4"
                        + " nickname:node-b no-dns:true no-masq-local:true port:6783]");
        assertThat(config.mesh().targets().peers()).containsExactly("192.0.2.11", "192.0.2.23");
        assertThat(config.ipam().range()).contains(Cidr.parse("10.32.0.0/12"));
        assertThat(config.listeners().control()).contains(new ListenAddress.Tcp("127.0.0.1", 6784));
        assertThat(config.datapath().hooks()).isEqualTo(ExternalPolicyMode.ON);
        assertThat(config.withoutEffect()).isEmpty();
    }

    @Test
    void theOriginalsVariableSaysWhereTheHostsRulesAre() throws FlagException {
        LaunchConfig config = read(Map.of("IPTABLES_BACKEND", "legacy"));

        assertThat(config.datapath().rules()).isEqualTo(FirewallMode.LEGACY);
        assertThatThrownBy(() -> read(Map.of(), "--host-rules=ipchains"))
                .hasMessage("--host-rules must be auto, legacy, nft, nftables or off, not \"ipchains\"");
    }

    @Test
    void secretsAreNeverShown() throws FlagException {
        LaunchConfig config = read(Map.of(), "--password=hunter2", "--token", "t0ken");

        assertThat(config.optionLine()).isEqualTo("Command line options: map[password:<redacted> token:<redacted>]");
        assertThat(config.toString() + config.mesh()).doesNotContain("hunter2").doesNotContain("t0ken");
        assertThat(config.mesh().password().orElseThrow().reveal()).isEqualTo("hunter2");
    }

    @Test
    void theEnvironmentStandsInForFlagsThatAreNotGiven() throws FlagException {
        Map<String, String> environment = Map.of(
                "WEAVE_PASSWORD", "hunter2",
                "WEAVE_MTU", "1337",
                "WEAVE_NO_FASTDP", "1",
                "WEAVE_STATUS_ADDR", "127.0.0.1:6782",
                "WEAVE_PORT", "tcp://10.96.0.7:80");

        LaunchConfig config = read(environment);
        LaunchConfig overridden = read(environment, "--mtu=1400", "--password=other", "--no-fastdp=false");

        assertThat(config.datapath().mtu()).isEqualTo(OptionalInt.of(1337));
        assertThat(config.datapath().fast()).isFalse();
        assertThat(config.mesh().password().orElseThrow().reveal()).isEqualTo("hunter2");
        assertThat(config.mesh().port()).isEqualTo(6783);
        assertThat(config.listeners().status()).hasToString("Optional[127.0.0.1:6782]");
        assertThat(config.optionLine()).isEqualTo("Command line options: map[]");
        assertThat(overridden.datapath().mtu()).isEqualTo(OptionalInt.of(1400));
        assertThat(overridden.datapath().fast()).isTrue();
        assertThat(overridden.mesh().password().orElseThrow().reveal()).isEqualTo("other");
    }

    @Test
    void allowedHostsAreNormalisedAndAWildcardIsRefused() throws FlagException {
        LaunchConfig config = read(Map.of("HTTP_ALLOWED_HOSTS", "One.Example., https://two.example:8443/ node_3,"));

        assertThat(config.listeners().allowedHosts()).containsOnly("one.example", "two.example", "node_3");
        assertThatThrownBy(() -> read(Map.of(), "--http-allowed-hosts=*.example"))
                .hasMessageContaining("--http-allowed-hosts: \"*.example\" is not a host name");
    }

    @Test
    void aBadVariableIsNamed() {
        assertThatThrownBy(() -> read(Map.of("WEAVE_MTU", "big")))
                .isInstanceOf(FlagException.class)
                .hasMessage("environment variable WEAVE_MTU: invalid value \"big\" for flag --mtu: not a whole number");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/run/fastdp.sock", "unix:///run/fastdp.sock"})
    void anAbsolutePathIsAUnixSocket(String text) throws FlagException {
        LaunchConfig config = read(Map.of(), "--http-addr=" + text);

        assertThat(config.listeners().control()).contains(new ListenAddress.UnixSocket(Path.of("/run/fastdp.sock")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--resume 10.0.0.1 | You must not specify an initial peer list in conjunction with --resume",
                "--min-protocol-version=3 | --min-protocol-version must be in range [1,2]",
                "--min-protocol-version=0 | --min-protocol-version must be in range [1,2]",
                "--log-level=loud | not a valid logrus Level: \"loud\", should be debug, info, warning or error",
                "--awsvpc --password=x | --awsvpc mode is not compatible with the --password option",
                "--awsvpc --no-masq-local | --awsvpc mode is not compatible with the --no-masq-local option",
                "--awsvpc --ipalloc-range= | --awsvpc mode requires IPAM enabled",
                "--ipalloc-range=10.32.0.1/12 | invalid subnet - bits after network prefix are not all zero: 10.32.0.1/12",
                "--ipalloc-range=10.32.0.0/31 | invalid subnet - smaller than minimum size 4: 10.32.0.0/31",
                "--ipalloc-range=10.32.0.0 | Unable to parse --ipalloc-range: invalid CIDR address: 10.32.0.0, should be like 10.32.0.1/12",
                "--ipalloc-range= --ipalloc-default-subnet=10.32.0.0/16 | --ipalloc-default-subnet specified without --ipalloc-range.",
                "--ipalloc-range= --ipalloc-init=observer | --ipalloc-init specified without --ipalloc-range.",
                "--ipalloc-range=10.32.0.0/12 --ipalloc-default-subnet=10.0.0.0/16"
                        + " | IP address allocation default subnet 10.0.0.0/16 does not overlap with allocation range 10.32.0.0/12",
                "--ipalloc-range=10.32.0.0/12 --ipalloc-init=vote | Unable to parse --ipalloc-init: unknown mode: vote,"
                        + " should be consensus[=number of nodes], seed=name,... or observer",
                "--ipalloc-range=10.32.0.0/12 --ipalloc-init=seed | Unable to parse --ipalloc-init: seed mode requires peer name list",
                "--ipalloc-range=10.32.0.0/12 --ipalloc-init=seed=::1,bob | Unable to parse --ipalloc-init:"
                        + " bad seed parameter: invalid peer name \"bob\": expected six hexadecimal groups like 7a:9f:eb:b6:0c:6e",
                "--ipalloc-range=10.32.0.0/12 --ipalloc-init=observer=1 | Unable to parse --ipalloc-init: observer mode takes no parameter",
                "--ipalloc-range=10.32.0.0/12 --ipalloc-init=consensus=x"
                        + " | Unable to parse --ipalloc-init: bad consensus parameter: \"x\" is not a number",
                "--trusted-subnets=10.0.0.0/8,nonsense | Unable to parse trusted subnets: invalid CIDR address: nonsense, should be like 10.32.0.1/12",
                "--port=0 | --port must be in range [1,65534], not 0",
                "--port=65535 | --port must be in range [1,65534], not 65535",
                "--mtu=100 | --mtu must be in range [576,65535], not 100",
                "--ipalloc-range6=10.0.0.0/8 | Unable to parse --ipalloc-range6: invalid CIDR address: 10.0.0.0/8, should be like fd00:32::/64",
                "--ipalloc-range6=fd00::/97 | Unable to parse --ipalloc-range6: fd00::/97 has no room for an IPv4 address: it must be /96 or shorter",
                "--ipalloc-range6=fd00::1/64 | Unable to parse --ipalloc-range6: fd00::1/64 has bits after its prefix: the network is fd00::/64",
                "--ipalloc-range6=fe80::/64 | Unable to parse --ipalloc-range6: fe80::/64 has no addresses for hosts: choose a part of fd00::/8, or a routed prefix",
                "--ipalloc-range6=fd00::/64 --mtu=1279 | --mtu must be 1280 or more with --ipalloc-range6, not 1279: below that the kernel removes IPv6 addresses",
                "--rekey-after=900ms | --rekey-after must be at least 1s",
                "--conn-limit=-1 | --conn-limit must be in range [0,2147483647], not -1",
                "--name=bob | invalid peer name \"bob\", should be like 4a:0f:f6:ec:1c:93",
                "--datapath=much-too-long-name"
                        + " | --datapath: \"much-too-long-name\" is not a valid interface name: at most 15 characters, no space, no slash",
                "--http-addr=localhost | --http-addr: \"localhost\" is neither host:port nor an absolute path",
            })
    void nonsenseIsFatalWithTheOriginalsLine(String line, String message) {
        assertThatThrownBy(() -> read(Map.of(), line.split(" ")))
                .isInstanceOf(FlagException.class)
                .hasMessage(message)
                .extracting(e -> ((FlagException) e).exitStatus())
                .isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"1, true", "True, true", "0, false", "false, false", "'', false"})
    void theVariableTurnsDirectRoutingOnOrOff(String value, boolean on) throws FlagException {
        assertThat(read(Map.of("DIRECT_ROUTING", value))
                        .features()
                        .get(DirectRoutingFeature.Settings.class)
                        .isOn())
                .isEqualTo(on);
    }

    @Test
    void anUnclearValueOfDirectRoutingIsRefused() {
        assertThatThrownBy(() -> read(Map.of("DIRECT_ROUTING", "auto")))
                .hasMessage("environment variable DIRECT_ROUTING is \"auto\": set it to 1 or 0");
    }

    @Test
    void tunnelRangeExistsOnlyWithNatTraversal() throws FlagException {
        assertThat(read(Map.of("TUNNEL_RANGE", "100.96.0.0/20")).mesh().tunnelRange())
                .isEmpty();
        assertThat(read(Map.of("NAT_TRAVERSAL", "1")).mesh().tunnelRange()).contains(IpPrefix.parse("247.67.0.0/20"));
        assertThat(read(Map.of("TUNNEL_RANGE", " 100.96.0.0/20\r"), "--nat-traversal")
                        .mesh()
                        .tunnelRange())
                .contains(IpPrefix.parse("100.96.0.0/20"));
    }

    @ParameterizedTest
    @CsvSource({
        "--tunnel-range=100.96.0.0/24, of the size /20",
        "--tunnel-range=100.96.0.1/20, must be a unicast network",
        "--tunnel-range=224.0.0.0/20, must be a unicast network",
        "--tunnel-range=255.255.240.0/20, must be a unicast network",
        "--tunnel-range=fd00::/20, --tunnel-range",
        "--tunnel-range=10.32.16.0/20, overlaps with --ipalloc-range",
        "--trusted-subnets=0.0.0.0/0, overlaps with --trusted-subnets",
        "--trusted-subnets=247.67.0.5/32, overlaps with --trusted-subnets",
        "--host=192.0.2.1, cannot be used with --host",
        "--port=65534, --port"
    })
    void natTraversalRefusesFlagsThatBreakIt(String flag, String error) {
        assertThatThrownBy(() -> read(Map.of(), "--nat-traversal", flag))
                .isInstanceOf(FlagException.class)
                .hasMessageContaining(error);
    }

    @Test
    void natTraversalNeedsAPassword() throws FlagException {
        FlagValues values = FlagParser.parse(List.of("--nat-traversal"));

        assertThatThrownBy(() -> LaunchConfigReader.checkComplete(values)).hasMessageContaining("needs a password");
    }

    @ParameterizedTest
    @CsvSource({
        "10.47.0.1/16, such as 10.47.0.0/16",
        "10.48.0.0/16, must be a part of the address range 10.32.0.0/12",
        "10.32.0.0/12, leaves no address for other containers",
        "10.47.0.0, Unable to parse --fixed-range"
    })
    void fixedRangeMustBeAProperPartOfTheAddressRange(String range, String error) throws FlagException {
        assertThat(read(Map.of("FIXED_RANGE", " 10.47.0.0/16\r")).ipam().fixedRange())
                .contains(Cidr.parse("10.47.0.0/16"));
        assertThatThrownBy(() -> read(Map.of("FIXED_RANGE", range))).hasMessageContaining(error);
    }

    private static LaunchConfig read(Map<String, String> environment, String... arguments) throws FlagException {
        FlagValues values = FlagParser.parse(List.of(arguments));
        LaunchVariable.apply(environment, values);
        return LaunchConfigReader.read(values, "host-1");
    }
}
