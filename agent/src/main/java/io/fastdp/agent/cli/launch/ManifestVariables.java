package io.fastdp.agent.cli.launch;

import com.google.common.base.Splitter;
import io.fastdp.controller.config.NetworkRole;
import io.fastdp.feature.cli.BooleanText;
import io.fastdp.feature.flag.FlagException;
import io.fastdp.feature.flag.LaunchFlag;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.mesh.MeshConfig;
import io.fastdp.netlink.route.IpPrefix;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Translates the environment variables of Weave Net's Kubernetes manifest, such as {@code IPALLOC_RANGE}, into launch
 * flags. Immutable.
 */
public final class ManifestVariables {
    public static final String DEFAULT_DB_PREFIX = "/weavedb/weave-net";
    public static final String DEFAULT_HOST_ROOT = "/host";
    public static final String CNI_SOCKET = "/run/fastdp/cni.sock";

    private final Map<String, String> environment;

    public ManifestVariables(Map<String, String> environment) {
        this.environment = Map.copyOf(environment);
    }

    /**
     * Returns the agent's flags in ascending precedence: {@code EXTRA_ARGS}, the other variables, and the container's
     * arguments.
     *
     * @param name this peer's name
     * @param arguments the container's arguments
     */
    public List<String> flags(String name, List<String> arguments) throws FlagException {
        List<String> flags = new ArrayList<>(extraArguments());
        flags.addAll(List.of(
                LaunchFlag.PORT.with(MeshConfig.DEFAULT_PORT),
                LaunchFlag.DATAPATH.with("datapath"),
                LaunchFlag.NAME.with(name),
                LaunchFlag.HOST_ROOT.with(hostRoot())));
        flags.add(LaunchFlag.HTTP_ADDR.with(text("WEAVE_HTTP_ADDR", LaunchFlag.HTTP_ADDR.defaultValue())));
        flags.add(LaunchFlag.METRICS_ADDR.with(text("WEAVE_METRICS_ADDR", "0.0.0.0:6782")));
        given("WEAVE_STATUS_ADDR").ifPresent(address -> flags.add(LaunchFlag.STATUS_ADDR.with(address)));
        flags.addAll(List.of(
                LaunchFlag.DOCKER_API.with(""), LaunchFlag.NO_DNS.dashed(), LaunchFlag.CNI_SOCKET.with(CNI_SOCKET)));
        flags.add(LaunchFlag.DB_PREFIX.with(dbPrefix()));
        String range4 = LaunchFlag.IPALLOC_RANGE.defaultValue();
        if (role() == NetworkRole.SECONDARY) {
            flags.add(LaunchFlag.SECONDARY.dashed());
            range4 = NetworkRole.SECONDARY_RANGE;
        }
        flags.add(LaunchFlag.IPALLOC_RANGE.with(text("IPALLOC_RANGE", range4)));
        given("IPALLOC_RANGE6")
                .ifPresent(range -> flags.add(LaunchFlag.IPALLOC_RANGE6.with(range.equals("none") ? "" : range)));
        given("IPV6_ONLY").ifPresent(any -> flags.add(LaunchFlag.IPV6_ONLY.with(isOn("IPV6_ONLY"))));
        given("NO_MASQ6").ifPresent(any -> flags.add(LaunchFlag.NO_MASQ6.with(isOn("NO_MASQ6"))));
        flags.add(LaunchFlag.NICKNAME.with(nodeName()));
        // Weave Net's default counts only the other nodes, so each of two nodes may initialize the ring alone. Our
        // default counts all nodes, and is added once they are known.
        given("IPALLOC_INIT").ifPresent(how -> flags.add(LaunchFlag.IPALLOC_INIT.with(how)));
        flags.add(LaunchFlag.CONN_LIMIT.with(text("CONN_LIMIT", "0")));
        if (isNotZero("NO_MASQ_LOCAL")) {
            flags.add(LaunchFlag.NO_MASQ_LOCAL.dashed());
        }
        given("WEAVE_MTU").ifPresent(mtu -> flags.add(LaunchFlag.MTU.with(mtu)));
        given("WEAVE_NO_FASTDP").ifPresent(any -> flags.add(LaunchFlag.NO_FASTDP.dashed()));
        flags.addAll(arguments);
        return flags;
    }

    /** Returns the role that {@code SECONDARY_NETWORK} gives the network. */
    public NetworkRole role() throws FlagException {
        return LaunchVariable.SECONDARY_NETWORK.isOn(environment) ? NetworkRole.SECONDARY : NetworkRole.PRIMARY;
    }

    /** Returns the range that {@code IPALLOC_RANGE=auto} gives a new cluster in place of kubeadm's. */
    public Optional<Cidr> newClusterRange() throws FlagException {
        try {
            return given("NEW_CLUSTER_RANGE")
                    .map(text -> Cidr.parse(text.strip()).network());
        } catch (IllegalArgumentException e) {
            throw FlagException.fatal("NEW_CLUSTER_RANGE: " + e.getMessage() + "; give a network such as 10.42.0.0/16");
        }
    }

    /** Returns the words of {@code EXTRA_ARGS}. */
    public List<String> extraArguments() {
        return words("EXTRA_ARGS");
    }

    /** Returns {@code KUBE_PEERS}. If it is set, peers are not discovered through the API server. */
    public Optional<List<String>> peers() {
        return given("KUBE_PEERS").map(text -> words("KUBE_PEERS"));
    }

    /** Returns the name of this node's Node object. */
    public String nodeName() {
        return text("HOSTNAME", "");
    }

    public String hostRoot() {
        return text("HOST_ROOT", DEFAULT_HOST_ROOT);
    }

    public String dbPrefix() {
        return text("DB_PREFIX", DEFAULT_DB_PREFIX);
    }

    /**
     * Returns whether network policies are enforced, by this agent or by weave-npc. Only {@code EXPECT_NPC=0} turns
     * them off.
     */
    public boolean expectsPolicy() {
        return isNotZero("EXPECT_NPC");
    }

    /**
     * Returns whether {@code EXPECT_NPC} is set explicitly, as in Weave Net's manifest, which runs its own policy
     * controller.
     */
    public boolean expectsPolicyExplicitly() {
        return given("EXPECT_NPC").isPresent() && expectsPolicy();
    }

    /** Whether an init container has prepared the host. */
    public boolean isPrepared() {
        return given("INIT_CONTAINER").flatMap(BooleanText::parse).orElse(false);
    }

    /** Returns whether {@code WEAVE_DEBUG} asks for a trace of each launch step. */
    public boolean isDebug() {
        return given("WEAVE_DEBUG").isPresent();
    }

    /** Returns the fixed bridge addresses of {@code WEAVE_EXPOSE_IP}. */
    public List<String> exposed() {
        return words("WEAVE_EXPOSE_IP");
    }

    /** Returns the Service ranges of {@code SERVICE_CIDRS}; empty if the agent is to learn them from the cluster. */
    public Optional<List<IpPrefix>> serviceRanges() throws FlagException {
        List<String> words = Splitter.onPattern("[\\s,]").omitEmptyStrings().splitToList(text("SERVICE_CIDRS", ""));
        if (words.isEmpty() || words.equals(List.of("none"))) {
            return words.isEmpty() ? Optional.empty() : Optional.of(List.of());
        }
        try {
            return Optional.of(words.stream().map(IpPrefix::parse).toList());
        } catch (IllegalArgumentException e) {
            throw FlagException.fatal("SERVICE_CIDRS: " + e.getMessage()
                    + "; list networks such as 10.43.0.0/16, or leave it empty to learn them from the cluster");
        }
    }

    /** Returns a warning for each switch that is on although its value does not say so. */
    public List<SettingWarning> warnings() {
        return Stream.concat(
                        Stream.of("EXPECT_NPC", "NO_MASQ_LOCAL").filter(this::isNotZero),
                        Stream.of("IPV6_ONLY", "NO_MASQ6").filter(this::isOn))
                .flatMap(name -> SettingWarning.ofEnabled(name, environment, "set it to 0").stream())
                .toList();
    }

    /** A value that is not a boolean means "on", as in earlier releases. */
    private boolean isOn(String name) {
        return BooleanText.parse(text(name, "0")).orElse(true);
    }

    /** Reads one of Weave Net's switches, which only {@code 0} turns off. */
    private boolean isNotZero(String name) {
        return !text(name, "1").equals("0");
    }

    private List<String> words(String name) {
        return Arrays.stream(text(name, "").strip().split("\\s+"))
                .filter(word -> !word.isEmpty())
                .toList();
    }

    private String text(String name, String otherwise) {
        return given(name).orElse(otherwise);
    }

    private Optional<String> given(String name) {
        return Optional.ofNullable(environment.get(name)).filter(value -> !value.isEmpty());
    }
}
