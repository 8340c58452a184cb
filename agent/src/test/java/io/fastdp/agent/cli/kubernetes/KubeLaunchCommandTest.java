package io.fastdp.agent.cli.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.agent.AgentExtension;
import io.fastdp.agent.kubernetes.KubernetesClusterClient;
import io.fastdp.agent.kubernetes.MembershipMarker;
import io.fastdp.agent.kubernetes.RangeAgreement;
import io.fastdp.agent.kubernetes.ServiceRangeDiscovery;
import io.fastdp.base.log.LogLevel;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.config.NetworkRole;
import io.fastdp.feature.cli.Console;
import io.fastdp.firewall.ExternalPolicyMode;
import io.fastdp.firewall.FirewallMode;
import io.fastdp.ipam.AddressAssignments;
import io.fastdp.ipam.AllocatorChange;
import io.fastdp.ipam.AllocatorSnapshot;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Span;
import io.fastdp.ipam.journal.AllocationStore;
import io.fastdp.ipam.ring.Ring;
import io.fastdp.kubernetes.api.ApiServerClient;
import io.fastdp.kubernetes.api.ApiServerConfig;
import io.fastdp.kubernetes.api.NodeList;
import io.fastdp.kubernetes.peers.ListedPeer;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.policy.MulticastMode;
import io.fastdp.policy.enforcement.PolicyOptions;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks how each environment variable of {@code kube-launch} configures the agent. */
class KubeLaunchCommandTest {
    private final Map<String, String> environment = new HashMap<>(Map.of(
            "INIT_CONTAINER", "true", "HOSTNAME", "node-a", "KUBE_PEERS", "192.0.2.11 192.0.2.12", "EXTRA_ARGS", NAME));
    private static final String NAME = "--name=4a:0f:f6:ec:1c:93";

    private final ByteArrayOutputStream errors = new ByteArrayOutputStream();
    private final List<LaunchConfig> launched = new ArrayList<>();
    private final List<String> prepared = new ArrayList<>();
    private final List<String> companions = new ArrayList<>();
    private Optional<String> overlap = Optional.empty();
    private Optional<Boolean> listed = Optional.empty();
    private Optional<String> rival = Optional.empty();
    private Optional<String> kubeadm = Optional.empty();
    private Nodes nodes = () -> List.of("192.0.2.31");
    private List<String> serviceCidrs = List.of("10.96.0.0/12");
    private List<String> podCidrs = List.of();
    private boolean hasPrimaryAgents;
    private List<IpPrefix> services = List.of();
    private int count = 1;

    @TempDir
    private Path directory;

    /** The command saves the Service ranges that overlap the pods' range, by default in the machine's /weavedb. */
    @BeforeEach
    void keepStateInTheTemporaryDirectory() {
        environment.put("DB_PREFIX", directory.resolve("weave-net").toString());
    }

    @Test
    void withoutVariablesTheAgentStartsAsWeaveNetDoes() throws IOException {
        environment.remove("DB_PREFIX");

        LaunchConfig config = launch();

        assertThat(config.ipam().range()).map(Cidr::toString).contains("10.32.0.0/12");
        assertThat(config.ipam().init()).isEmpty();
        assertThat(config.mesh().targets().peers()).containsExactly("192.0.2.11", "192.0.2.12");
        assertThat(config.mesh().targets().connectionLimit()).isZero();
        assertThat(config.mesh().port()).isEqualTo(6783);
        assertThat(config.datapath().datapath()).contains("datapath");
        assertThat(config.datapath().hooks()).isEqualTo(ExternalPolicyMode.AS_FOUND);
        assertThat(config.datapath().masqueradeLocal()).isFalse();
        assertThat(config.datapath().fast()).isTrue();
        assertThat(config.datapath().mtu()).isEmpty();
        assertThat(config.mesh().password()).isEmpty();
        assertThat(config.listeners().control()).map(Object::toString).contains("127.0.0.1:6784");
        assertThat(config.listeners().metrics()).map(Object::toString).contains("0.0.0.0:6782");
        assertThat(config.listeners().status()).isEmpty();
        assertThat(config.listeners().cni()).map(Object::toString).contains("/run/fastdp/cni.sock");
        assertThat(config.identity().dbPrefix()).isEqualTo("/weavedb/weave-net");
        assertThat(config.identity().hostRoot()).isEqualTo("/host");
        assertThat(config.identity().nickName()).isEqualTo("node-a");
        assertThat(config.identity().name()).contains("4a:0f:f6:ec:1c:93");
        assertThat(prepared).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "IPV6_ONLY, 1, 'fd00:32::/56, without IPv4'",
        "NO_MASQ6, 1, 'fd00:32::/56, routed'",
        "IPALLOC_RANGE6, fd00:33::/64, fd00:33::/64",
        "IPALLOC_RANGE6, none,"
    })
    void variablesOfIpv6WinOverKubeadm(String variable, String value, String range) throws IOException {
        kubeadm = Optional.of("podSubnet: 10.32.0.0/12,fd00:32::/56");
        environment.put("DB_PREFIX", directory + "/weave");
        environment.put(variable, value);

        assertThat(launch().ipam().ipv6().map(Object::toString)).isEqualTo(Optional.ofNullable(range));
    }

    @ParameterizedTest
    @CsvSource({
        "'', 'fd00:32::/56,10.244.0.1/16', 10.244.0.0/16",
        "'', '', 10.32.0.0/12",
        "10.42.0.0/16, '', 10.42.0.0/16"
    })
    void automaticRangeIsThePresetsOrKubeadmsOrTheDefault(String preset, String podSubnet, String range)
            throws IOException {
        environment.put("NEW_CLUSTER_RANGE", preset);
        kubeadm = Optional.of("podSubnet: " + podSubnet);
        environment.put("IPALLOC_RANGE", "auto");

        assertThat(launch().ipam().range()).map(Cidr::toString).contains(range);
    }

    @Test
    void ipallocRangeIsTheRange() throws IOException {
        environment.put("IPALLOC_RANGE", "10.96.0.0/16");

        assertThat(launch().ipam().range()).map(Cidr::toString).contains("10.96.0.0/16");
    }

    @ParameterizedTest
    @CsvSource({
        "'', [10.43.0.0/16]",
        "none, []",
        "'10.44.0.0/24, 10.96.0.0/12 10.45.0.9/24', '[10.44.0.0/24, 10.45.0.0/24]'"
    })
    void serviceCidrsWinsOverTheCluster(String value, String expected) throws IOException {
        serviceCidrs = List.of("10.43.0.0/16");
        environment.put("DB_PREFIX", directory + "/weave");
        environment.put("SERVICE_CIDRS", value);

        launch();

        assertThat(services).hasToString(expected);
    }

    @Test
    void invalidServiceCidrsIsRefused() throws IOException {
        environment.put("SERVICE_CIDRS", "10.43.0.0");

        assertThat(command().run(List.of())).isEqualTo(1);
        assertThat(errors()).contains("SERVICE_CIDRS: '10.43.0.0' has no prefix length");
    }

    @Test
    void rangeThatTheHostUsesIsRefused() throws IOException {
        overlap = Optional.of("Network 10.32.0.0/12 overlaps with existing route 10.40.0.0/16 on host");

        int status = command().run(List.of());

        assertThat(status).isEqualTo(1);
        assertThat(launched).isEmpty();
        assertThat(errors()).contains("Network 10.32.0.0/12 overlaps with existing route 10.40.0.0/16 on host");
    }

    @Test
    void ipallocInitSaysHowTheRangeIsDivided() throws IOException {
        environment.put("IPALLOC_INIT", "seed=4a:0f:f6:ec:1c:93");

        assertThat(launch().ipam().init()).contains("seed=4a:0f:f6:ec:1c:93");
    }

    @Test
    void kubePeersAreTheTargets() throws IOException {
        environment.put("KUBE_PEERS", " 192.0.2.21  192.0.2.22 192.0.2.23 ");

        LaunchConfig config = launch();

        assertThat(config.mesh().targets().peers()).containsExactly("192.0.2.21", "192.0.2.22", "192.0.2.23");
        assertThat(config.ipam().init()).isEmpty();
    }

    @Test
    void withoutKubePeersTheNodesAreTheTargets() throws IOException {
        environment.remove("KUBE_PEERS");

        LaunchConfig config = launch();

        assertThat(config.mesh().targets().peers()).containsExactly("192.0.2.31");
        assertThat(config.ipam().init()).contains("consensus=2");
        assertThat(companions).containsExactly("enforcing 4a:0f:f6:ec:1c:93 on node-a exposed [] dialled [192.0.2.31]");
    }

    /** Some of them may have no address that can be dialled. */
    @Test
    void majorityIsThatOfAllNodes() throws IOException {
        environment.remove("KUBE_PEERS");
        nodes = List::of;
        count = 4;

        assertThat(launch().ipam().init()).contains("consensus=5");
    }

    @Test
    void majorityIsAsTheOperatorSays() throws IOException {
        environment.remove("KUBE_PEERS");
        environment.put("EXTRA_ARGS", NAME + " --ipalloc-init=observer");

        assertThat(launch().ipam().init()).contains("observer");

        launched.clear();
        environment.put("EXTRA_ARGS", NAME);
        assertThat(launch("--ipalloc-range=").ipam().init()).isEmpty();
    }

    @Test
    void withoutPeersNobodyStarts() throws IOException {
        environment.remove("KUBE_PEERS");
        nodes = KubeLaunchCommandTest::nobodyAnswers;

        assertThat(command().run(List.of())).isEqualTo(1);
        assertThat(errors()).startsWith("Failed to get peers: ");
    }

    @Test
    void whoHasSavedPeersStartsWithThemWhileTheApiServerIsAway() throws IOException {
        environment.remove("KUBE_PEERS");
        save("peer-reclaim");
        saveRing();
        nodes = KubeLaunchCommandTest::nobodyAnswers;

        LaunchConfig config = launch();

        assertThat(config.mesh().targets().resume()).isTrue();
        assertThat(config.ipam().init()).isEmpty();
        assertThat(companions).containsExactly("enforcing 4a:0f:f6:ec:1c:93 on node-a exposed [] unchecked");
        assertThat(directory.resolve("weave-net" + "ipam.journal")).exists();
    }

    /** It does not know how many nodes there are, so that it might divide the range by itself. */
    @Test
    void savedPeersWithoutOwnersOfAddressesDoNotSuffice() throws IOException {
        environment.remove("KUBE_PEERS");
        save("ipam.journal", "peer-reclaim");
        nodes = KubeLaunchCommandTest::nobodyAnswers;

        assertThat(command().run(List.of())).isEqualTo(1);
        assertThat(errors()).contains("Failed to get peers: ");
    }

    private void saveRing() throws IOException {
        PeerName self = PeerName.parse("4a:0f:f6:ec:1c:93");
        Ring ring = Ring.empty(Span.of(Cidr.parse("10.32.0.0/12")), self).divide(List.of(self));
        try (AllocationStore store =
                AllocationStore.open(directory.resolve("weave-net").toString())) {
            store.save(
                    List.of(new AllocatorChange.RingChanged(ring)),
                    () -> AllocatorSnapshot.of(ring, new AddressAssignments()));
        }
    }

    @Test
    void whatWasSavedByANodeThatIsOffTheListIsRemoved() throws IOException {
        save("ipam.journal", "peer-reclaim", "state.json", "data.db");
        listed = Optional.of(false);

        launch();

        assertThat(directory).isEmptyDirectory();
        assertThat(errors()).contains("Peer not in list; removing persisted data");
    }

    @Test
    void whatWasSavedIsKeptByWhoIsListedAndByWhoHasNeverJoined() throws IOException {
        save("ipam.journal", "peer-reclaim");
        listed = Optional.of(true);
        launch();
        assertThat(directory.resolve("weave-net" + "ipam.journal")).exists();

        Files.delete(directory.resolve("weave-net" + "peer-reclaim"));
        listed = Optional.of(false);
        launched.clear();
        launch();

        assertThat(directory.resolve("weave-net" + "ipam.journal")).exists();
    }

    /** The name that follows from the machine id is another node's; what was saved came with its disk. */
    @Test
    void aNodeWithACopiedMachineIdTakesANameOfItsOwnAndKeepsIt() throws IOException {
        environment.remove("EXTRA_ARGS");
        environment.put("HOST_ROOT", directory.resolve("host").toString());
        Files.writeString(Files.createDirectories(directory.resolve("host/etc")).resolve("machine-id"), "copied\n");
        save("ipam.journal", "peer-reclaim", "state.json", "data.db");
        rival = Optional.of("node-b");

        LaunchConfig first = launch();
        assertThat(errors()).contains("node node-b also has the peer name", "give it its own machine id");
        assertThat(directory.resolve("weave-net" + "ipam.journal")).doesNotExist();
        rival = Optional.empty();
        launched.clear();
        LaunchConfig again = launch();
        environment.put("HOSTNAME", "node-c");
        launched.clear();
        LaunchConfig copy = launch();

        assertThat(first.identity().name())
                .isPresent()
                .isEqualTo(again.identity().name());
        assertThat(copy.identity().name()).isNotEqualTo(first.identity().name());
    }

    /** Of the container that Weave Net's manifest has for its policy controller. */
    @Test
    void flagsOfThePolicyControllerAreTaken() throws IOException {
        assertThat(launch().features().get(PolicyOptions.class)).isEqualTo(PolicyOptions.DEFAULTS);

        environment.put("EXTRA_ARGS", NAME + " --allow-mcast=false --max-list-size=2048 --bridge-port-name=x");
        environment.put("EXPECT_NPC", "1");
        launched.clear();
        LaunchConfig config = launch("--strict-policies", "--policy-dns-servers=10.0.0.2, fd00::2");

        assertThat(config.features().get(PolicyOptions.class))
                .isEqualTo(new PolicyOptions(
                        MulticastMode.FORBIDDEN,
                        true,
                        Set.of(InetAddresses.forString("10.0.0.2"), InetAddresses.forString("fd00::2"))));
        assertThat(config.withoutEffect())
                .hasSize(2)
                .allMatch(line -> line.contains("has no effect yet: network policies need neither"));
    }

    @Test
    void explicitAllowMcastExemptsMulticastFromPolicies() throws IOException {
        PolicyOptions options = launch("--allow-mcast").features().get(PolicyOptions.class);

        assertThat(options.multicast()).isEqualTo(MulticastMode.EXEMPT);
    }

    @Test
    void weaveExposeIpIsTheBridgesAddress() throws IOException {
        environment.put("WEAVE_EXPOSE_IP", "10.32.0.1/12");

        launch();

        assertThat(companions)
                .containsExactly("enforcing 4a:0f:f6:ec:1c:93 on node-a exposed [10.32.0.1/12] dialled []");
    }

    private void save(String... files) throws IOException {
        for (String file : files) {
            Files.writeString(directory.resolve("weave-net" + file), "something");
        }
    }

    /** As when the API server is away. */
    private static List<String> nobodyAnswers() throws IOException {
        URI nowhere = URI.create("http://127.0.0.1:1");
        new ApiServerClient(new ApiServerConfig(nowhere, Path.of("/nonexistent")), Duration.ofSeconds(5)).nodes();
        return List.of();
    }

    @Test
    void connLimitBoundsTheConnections() throws IOException {
        environment.put("CONN_LIMIT", "30");

        assertThat(launch().mesh().targets().connectionLimit()).isEqualTo(30);
    }

    @Test
    void expectNpcZeroGoesWithoutPolicy() throws IOException {
        environment.put("EXPECT_NPC", "0");

        assertThat(launch().datapath().hooks()).isEqualTo(ExternalPolicyMode.OFF);
        assertThat(companions).singleElement().asString().doesNotContain("enforcing");
    }

    @Test
    void expectNpcLeavesPoliciesToAControllerBesideTheAgent() throws IOException {
        assertThat(launch("--expect-npc").datapath().hooks()).isEqualTo(ExternalPolicyMode.ON);

        assertThat(companions).singleElement().asString().doesNotContain("enforcing");
    }

    @Test
    void noMasqLocalZeroMasqueradesAll() throws IOException {
        environment.put("NO_MASQ_LOCAL", "0");

        assertThat(launch().datapath().masqueradeLocal()).isTrue();
    }

    @Test
    void weaveMtuIsTheMtu() throws IOException {
        environment.put("WEAVE_MTU", "1337");

        assertThat(launch().datapath().mtu()).isEqualTo(OptionalInt.of(1337));
    }

    @Test
    void weaveNoFastdpOfAnyTextGoesWithoutTheDatapath() throws IOException {
        environment.put("WEAVE_NO_FASTDP", "1");

        assertThat(launch().datapath().fast()).isFalse();
    }

    @Test
    void iptablesBackendSaysWhereTheRulesAre() throws IOException {
        assertThat(launch().datapath().rules()).isEqualTo(FirewallMode.AUTO);
        launched.clear();
        environment.put("IPTABLES_BACKEND", "nft");

        assertThat(launch().datapath().rules()).isEqualTo(FirewallMode.NFT);
    }

    /** The agent never asks for new versions, so the variable changes nothing. */
    @Test
    void checkpointDisableChangesNothing() throws IOException {
        LaunchConfig without = launch();
        launched.clear();
        String said = errors();
        errors.reset();
        environment.put("CHECKPOINT_DISABLE", "1");

        assertThat(launch()).isEqualTo(without);
        assertThat(errors()).isEqualTo(said);
    }

    @Test
    void weavePasswordEncrypts() throws IOException {
        environment.put("WEAVE_PASSWORD", "not for everybody");

        LaunchConfig config = launch();

        assertThat(config.mesh().password()).map(secret -> secret.reveal()).contains("not for everybody");
        assertThat(config.optionLine()).doesNotContain("everybody");
    }

    @Test
    void addressesToListenOnAreTaken() throws IOException {
        environment.put("WEAVE_HTTP_ADDR", "127.0.0.1:7784");
        environment.put("WEAVE_METRICS_ADDR", "127.0.0.1:7782");
        environment.put("WEAVE_STATUS_ADDR", "0.0.0.0:7783");

        LaunchConfig config = launch();

        assertThat(config.listeners().control()).map(Object::toString).contains("127.0.0.1:7784");
        assertThat(config.listeners().metrics()).map(Object::toString).contains("127.0.0.1:7782");
        assertThat(config.listeners().status()).map(Object::toString).contains("0.0.0.0:7783");
    }

    @Test
    void dbPrefixIsWhereStateIsKept() throws IOException {
        environment.put("DB_PREFIX", "/var/lib/elsewhere/net");

        assertThat(launch().identity().dbPrefix()).isEqualTo("/var/lib/elsewhere/net");
    }

    @Test
    void hostRootIsWhereTheMachineIsNamed() throws IOException {
        environment.put("HOST_ROOT", "/mnt/host");

        assertThat(launch().identity().hostRoot()).isEqualTo("/mnt/host");
    }

    @Test
    void hostnameIsTheNickname() throws IOException {
        environment.put("HOSTNAME", "node-z");

        assertThat(launch().identity().nickName()).isEqualTo("node-z");
    }

    @Test
    void extraArgsComeBeforeTheStandardOnesAndTheContainersAfterThem() throws IOException {
        environment.put("EXTRA_ARGS", NAME + " --log-level=debug --conn-limit=7");

        LaunchConfig config = launch("--nickname=called-so", "--ipalloc-init=observer", "192.0.2.77");

        assertThat(config.logLevel()).isEqualTo(LogLevel.DEBUG);
        assertThat(config.mesh().targets().connectionLimit()).isZero();
        assertThat(config.identity().nickName()).isEqualTo("called-so");
        assertThat(config.ipam().init()).contains("observer");
        assertThat(config.mesh().targets().peers()).contains("192.0.2.77");
    }

    @Test
    void withoutAnInitContainerTheNodeIsPreparedFirst() throws IOException {
        environment.remove("INIT_CONTAINER");

        launch();

        assertThat(prepared).containsExactly("prepared");
    }

    @Test
    void weaveDebugShowsTheCommand() throws IOException {
        environment.put("WEAVE_DEBUG", "1");
        environment.put("EXTRA_ARGS", NAME + " --password=secret");

        launch("--password", "not for everybody", "--nickname=called-so");

        assertThat(errors().lines().filter(line -> line.startsWith("+ fastdp launch ")))
                .singleElement()
                .asString()
                .contains(NAME, "--nickname=called-so", "--password=<redacted>", " 192.0.2.11 192.0.2.12")
                .doesNotContain("secret", "everybody");
    }

    @Test
    void badFlagIsRefusedAsByLaunch() throws IOException {
        assertThat(command().run(List.of("--no-such-flag"))).isEqualTo(125);
        assertThat(errors()).contains("flag provided but not defined: --no-such-flag");
    }

    @Test
    void secondaryNetworkTakesNothingFromThePrimary() throws IOException {
        environment.put("SECONDARY_NETWORK", "1");
        kubeadm = Optional.of("podSubnet: 10.244.0.0/16,fd00:10:244::/56");
        podCidrs = List.of("10.244.1.0/24", "fd00:10:244:1::/64");

        LaunchConfig config = launch();

        assertThat(config.role()).isEqualTo(NetworkRole.SECONDARY);
        assertThat(config.ipam().range()).map(Cidr::toString).contains("198.18.0.0/16");
        assertThat(config.ipam().ipv6()).isEmpty();
        assertThat(config.datapath().hooks()).isEqualTo(ExternalPolicyMode.OFF);
        assertThat(companions).containsExactly("secondary 4a:0f:f6:ec:1c:93");
    }

    @ParameterizedTest
    @CsvSource({
        "IPALLOC_RANGE, 10.100.0.0/16, overlaps the Service range 10.96.0.0/12: choose another with IPALLOC_RANGE",
        "IPALLOC_RANGE, 10.0.0.0/8, overlaps kubeadm's podSubnet 10.244.0.0/16",
        "IPALLOC_RANGE, 192.168.0.0/16, overlaps a node's pod CIDR 192.168.1.0/24",
        "IPALLOC_RANGE6, fd00:1::/56, overlaps a node's pod CIDR fd00:1::/64: choose another with IPALLOC_RANGE6",
        "SERVICE_CIDRS, 198.18.0.0/15, overlaps the Service range 198.18.0.0/15",
        "KUBERNETES_SERVICE_HOST, 198.18.0.1, overlaps the API server's address",
        "WEAVE_PASSWORD, '', would not be encrypted",
        "WEAVE_EXPOSE_IP, 198.18.0.1/16, cannot use WEAVE_EXPOSE_IP",
        "EXTRA_ARGS, --direct-routing, cannot use --direct-routing",
        "EXTRA_ARGS, --expect-npc, cannot use --expect-npc",
        "EXTRA_ARGS, --no-bridged-fastdp, cannot use --no-bridged-fastdp"
    })
    void secondaryNetworkRefusesWhatConflictsWithThePrimary(String variable, String value, String reason)
            throws IOException {
        environment.put("SECONDARY_NETWORK", "1");
        environment.put(variable, value);
        kubeadm = Optional.of("podSubnet: 10.244.0.0/16");
        podCidrs = List.of("192.168.1.0/24", "fd00:1::/64");

        assertThat(command().run(List.of(NAME))).isOne();

        assertThat(errors()).contains(reason);
        assertThat(launched).isEmpty();
    }

    @Test
    void secondaryNetworkTakesThePasswordOfItsSecret() throws IOException {
        environment.put("SECONDARY_NETWORK", "1");
        environment.put("WEAVE_PASSWORD", "Zq3vN8xK1mB7tR5yW2cH9dLp");

        assertThat(launch().mesh().password()).isPresent();
    }

    @Test
    void secondaryNetworkRefusesAClusterWhosePrimaryIsFastdp() throws IOException {
        environment.put("SECONDARY_NETWORK", "1");
        hasPrimaryAgents = true;

        assertThat(command().run(List.of())).isOne();

        assertThat(errors()).contains("is the primary network of this cluster");
    }

    @Test
    void secondaryFlagWithoutItsVariableIsRefused() throws IOException {
        assertThat(command().run(List.of("--secondary"))).isOne();

        assertThat(errors()).contains("use SECONDARY_NETWORK instead");
    }

    private LaunchConfig launch(String... arguments) throws IOException {
        assertThat(command().run(List.of(arguments))).as(errors()).isZero();
        assertThat(launched).hasSize(1);
        return launched.get(0);
    }

    private KubeLaunchCommand command() {
        PrintStream printed = new PrintStream(errors, true, StandardCharsets.UTF_8);
        return new KubeLaunchCommand(
                environment, new Console(printed, printed), new FakeHost(), (config, companion) -> {
                    launched.add(config);
                    return 0;
                });
    }

    private String errors() {
        return errors.toString(StandardCharsets.UTF_8);
    }

    private final class FakeHost implements KubeLaunchCommand.Host {
        @Override
        public Optional<String> overlap(String bridge, Cidr range, List<IpPrefix> services) {
            return overlap;
        }

        @Override
        public KubernetesClusterClient cluster() {
            return new FakeCluster();
        }

        @Override
        public int prepare() {
            prepared.add("prepared");
            return 0;
        }
    }

    private final class FakeCluster implements KubernetesClusterClient {
        @Override
        public Cidr range(RangeAgreement agreement, Duration timeout) throws IOException {
            nodes.get(); // is away at the same time
            return agreement.ofNewCluster().apply(kubeadm.orElse(""));
        }

        @Override
        public Optional<String> kubeadmConfiguration() {
            return kubeadm;
        }

        @Override
        public NodeList.Others others(String node, Duration patience) throws IOException {
            return new NodeList.Others(nodes.get(), count, new TreeMap<>());
        }

        @Override
        public Optional<Boolean> isListed(String peer) throws IOException {
            nodes.get(); // is away at the same time
            return listed;
        }

        @Override
        public Optional<List<String>> serviceCidrs() {
            return Optional.of(serviceCidrs);
        }

        @Override
        public List<String> podCidrs() {
            return podCidrs;
        }

        @Override
        public boolean hasPrimaryAgents() {
            return hasPrimaryAgents;
        }

        @Override
        public AgentExtension secondaryExtension(
                ListedPeer self, MembershipMarker membership, Optional<List<String>> dialled) {
            companions.add("secondary " + self.peerName());
            return AgentExtension.NONE;
        }

        @Override
        public Optional<String> nodeWithSamePeerName(ListedPeer self) {
            return rival;
        }

        @Override
        public AgentExtension extension(
                ListedPeer self,
                MembershipMarker membership,
                List<String> exposed,
                Step onNetwork,
                Step onRollback,
                Optional<List<String>> dialled,
                boolean enforces,
                ServiceRangeDiscovery discovery) {
            discovery.follow(ranges -> services = ranges.routed());
            companions.add((enforces ? "enforcing " : "") + self.peerName() + " on " + self.nodeName()
                    + " exposed " + exposed
                    + dialled.map(all -> " dialled " + all).orElse(" unchecked"));
            return AgentExtension.NONE;
        }
    }

    private interface Nodes {
        List<String> get() throws IOException;
    }
}
