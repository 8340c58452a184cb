package io.fastdp.agent.cli.launch;

import com.google.common.base.Splitter;
import io.fastdp.agent.feature.Features;
import io.fastdp.agent.feature.NetworkFlags;
import io.fastdp.base.log.LogLevel;
import io.fastdp.controller.config.DatapathOptions;
import io.fastdp.controller.config.DnsOptions;
import io.fastdp.controller.config.FeatureSettings;
import io.fastdp.controller.config.FixedRange;
import io.fastdp.controller.config.HostHeader;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.config.IsolatedSubnets;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.config.ListenAddress;
import io.fastdp.controller.config.MeshOptions;
import io.fastdp.controller.config.NetworkRole;
import io.fastdp.controller.config.Secret;
import io.fastdp.controller.config.TunnelRange;
import io.fastdp.feature.Feature;
import io.fastdp.feature.flag.DockerFlags;
import io.fastdp.feature.flag.Flag;
import io.fastdp.feature.flag.FlagException;
import io.fastdp.feature.flag.FlagReader;
import io.fastdp.feature.flag.LaunchFlag;
import io.fastdp.firewall.ExternalPolicyMode;
import io.fastdp.firewall.FirewallMode;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.route.IpPrefix;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Validates flag values and builds the agent's configuration from them. Where Weave Net has the same check, the error
 * message is Weave Net's.
 */
public final class LaunchConfigReader {

    private static final int MIN_MTU = 576; // RFC 791: every host must accept this size
    private static final int MAX_MTU = 65_535;
    private static final Duration MIN_REKEY = Duration.ofSeconds(1); // the periodic audit checks key ages
    /** {@code sun_path} of {@code unix(7)}, without the NUL at its end. */
    private static final int MAX_SOCKET_PATH = 107;

    private static final int MIN_PROTOCOL = 1;
    private static final int MAX_PROTOCOL = 2;
    private static final int IFNAMSIZ = 16; // linux/if.h, with the terminating NUL
    private static final Pattern PEER_NAME =
            Pattern.compile("[0-9a-fA-F]{1,2}(:[0-9a-fA-F]{1,2}){5}|[0-9a-fA-F:]*::[0-9a-fA-F:]*");

    private final FlagValues values;

    private LaunchConfigReader(FlagValues values) {
        this.values = values;
    }

    /**
     * Validates the values and builds the configuration.
     *
     * @param hostName the default nickname
     * @throws FlagException with exit status 1 and the line to print
     */
    public static LaunchConfig read(FlagValues values, String hostName) throws FlagException {
        return new LaunchConfigReader(values).read(hostName);
    }

    private LaunchConfig read(String hostName) throws FlagException {
        LogLevel log = log();
        checkAws();
        checkSecondary();
        checkRanges();
        FeatureSettings features = Features.readSettings(values);
        return new LaunchConfig(
                identity(hostName),
                mesh(features),
                datapath(),
                listeners(),
                ipam(features),
                features.get(DnsOptions.Settings.class).server(),
                DockerFlags.docker(values),
                features,
                NetworkFlags.of(values).byName(),
                log,
                values.shown(),
                withoutEffect(),
                Features.flags()
                        .filter(flag -> flag.kind() == Flag.Kind.SWITCH && values.isSet(flag) && !values.on(flag))
                        .map(Flag::flagName)
                        .sorted()
                        .toList());
    }

    private LogLevel log() throws FlagException {
        String text = values.text(LaunchFlag.LOG_LEVEL);
        return LogLevel.parse(text)
                .orElseThrow(() -> FlagException.fatal(
                        "not a valid logrus Level: \"" + text + "\", should be debug, info, warning or error"));
    }

    private void checkAws() throws FlagException {
        if (!values.on(LaunchFlag.AWSVPC)) {
            return;
        }
        if (!values.text(LaunchFlag.PASSWORD).isEmpty()) {
            throw FlagException.fatal("--awsvpc mode is not compatible with the --password option");
        }
        if (values.on(LaunchFlag.NO_MASQ_LOCAL)) {
            throw FlagException.fatal("--awsvpc mode is not compatible with the --no-masq-local option");
        }
        if (values.nonBlank(LaunchFlag.IPALLOC_RANGE).isEmpty()) {
            throw FlagException.fatal("--awsvpc mode requires IPAM enabled");
        }
    }

    private NetworkRole role() {
        return values.on(LaunchFlag.SECONDARY) ? NetworkRole.SECONDARY : NetworkRole.PRIMARY;
    }

    /** Refuses the features that need the host inside the network, so that no other part has to consider them. */
    private void checkSecondary() throws FlagException {
        if (role() != NetworkRole.SECONDARY) {
            return;
        }
        for (Feature<?, ?> feature : Features.ALL) {
            Feature.Declaration<?, ?> declared = feature.declaration();
            if (!declared.whyNotSecondary().isEmpty()) {
                refuse(declared.flags().get(0), declared.whyNotSecondary());
            }
        }
        refuse(LaunchFlag.EXPECT_NPC, "network policies do not apply to it");
        refuse(LaunchFlag.NO_BRIDGED_FASTDP, "its isolation from the host needs a Linux bridge");
        if (DockerFlags.docker(values).isPresent()) {
            throw FlagException.notSecondary(
                    "--plugin, --proxy or --docker-api", "Docker support needs the host as gateway and DNS server");
        }
    }

    private void refuse(Flag flag, String reason) throws FlagException {
        if (values.on(flag)) {
            throw FlagException.notSecondary(flag.dashed(), reason);
        }
    }

    private LaunchConfig.Identity identity(String hostName) throws FlagException {
        return new LaunchConfig.Identity(
                givenName(values),
                values.nonBlank(LaunchFlag.NICKNAME).orElse(hostName),
                values.text(LaunchFlag.DB_PREFIX),
                values.text(LaunchFlag.HOST_ROOT),
                Path.of(values.text(LaunchFlag.PROC_PATH)));
    }

    /**
     * Validates the flags that depend on values from elsewhere. This is a separate step because {@code kube-launch} reads
     * the flags before it has the cluster's IPv6 range and the password.
     */
    static void checkComplete(FlagValues values) throws FlagException {
        if (values.text(LaunchFlag.PASSWORD).isEmpty()) {
            for (Feature<?, ?> feature : Features.ALL) {
                feature.checkWithoutPassword(values);
            }
        } else if (values.on(LaunchFlag.DROP_PASSWORD)) {
            throw FlagException.fatal(
                    "--drop-password (DROP_PASSWORD) is set together with a password: remove one of them");
        }
        if (values.on(LaunchFlag.IPV6_ONLY)
                && values.nonBlank(LaunchFlag.IPALLOC_RANGE6).isEmpty()) {
            throw FlagException.fatal("--ipv6-only specified without --ipalloc-range6.");
        }
    }

    /** Returns the value of {@code --name} in canonical form, if it is set. */
    static Optional<String> givenName(FlagValues values) throws FlagException {
        Optional<String> given = values.nonBlank(LaunchFlag.NAME);
        if (given.isEmpty()) {
            return given;
        }
        String name = given.get();
        if (!PEER_NAME.matcher(name).matches()) {
            throw FlagException.fatal("invalid peer name \"" + name + "\", should be like 4a:0f:f6:ec:1c:93");
        }
        try {
            return Optional.of(PeerName.parse(name).toString());
        } catch (IllegalArgumentException e) {
            throw FlagException.fatal("invalid peer name \"" + name + "\": " + e.getMessage());
        }
    }

    private MeshOptions mesh(FeatureSettings features) throws FlagException {
        int minProtocol = values.number(LaunchFlag.MIN_PROTOCOL_VERSION);
        if (minProtocol < MIN_PROTOCOL || minProtocol > MAX_PROTOCOL) {
            throw FlagException.fatal("--min-protocol-version must be in range [1,2]");
        }
        return new MeshOptions(
                values.nonBlank(LaunchFlag.HOST),
                values.bounded(LaunchFlag.PORT, 1, FlagReader.MAX_PORT),
                Optional.of(values.text(LaunchFlag.PASSWORD))
                        .filter(text -> !text.isEmpty())
                        .map(Secret::of),
                Optional.empty(),
                values.trustedSubnets(),
                values.prefixes(LaunchFlag.ADMIT),
                features.get(TunnelRange.class).range(),
                rekeyAfter(),
                minProtocol,
                targets());
    }

    private Duration rekeyAfter() throws FlagException {
        Duration age = values.duration(LaunchFlag.REKEY_AFTER);
        if (age.compareTo(MIN_REKEY) < 0) {
            throw FlagException.fatal("--rekey-after must be at least 1s");
        }
        return age;
    }

    private MeshOptions.Targets targets() throws FlagException {
        boolean resume = values.on(LaunchFlag.RESUME);
        if (resume && !values.peers().isEmpty()) {
            throw FlagException.fatal("You must not specify an initial peer list in conjunction with --resume");
        }
        return new MeshOptions.Targets(
                values.peers(),
                resume,
                !values.on(LaunchFlag.NO_DISCOVERY),
                values.bounded(LaunchFlag.CONN_LIMIT, 0, Integer.MAX_VALUE));
    }

    private DatapathOptions datapath() throws FlagException {
        int mtu = values.number(LaunchFlag.MTU);
        if (mtu != 0) {
            values.bounded(LaunchFlag.MTU, MIN_MTU, MAX_MTU);
        }
        return new DatapathOptions(
                deviceName(LaunchFlag.WEAVE_BRIDGE)
                        .orElseThrow(() -> FlagException.fatal("--weave-bridge must not be blank")),
                deviceName(LaunchFlag.DATAPATH),
                !values.on(LaunchFlag.NO_FASTDP),
                !values.on(LaunchFlag.NO_OPENVSWITCH),
                !values.on(LaunchFlag.NO_BRIDGED_FASTDP),
                mtu == 0 ? OptionalInt.empty() : OptionalInt.of(mtu),
                deviceName(LaunchFlag.DOCKER_BRIDGE),
                values.on(LaunchFlag.EXPECT_NPC) ? ExternalPolicyMode.ON : ExternalPolicyMode.OFF,
                !values.on(LaunchFlag.NO_MASQ_LOCAL),
                ruleTables(),
                role());
    }

    private FirewallMode ruleTables() throws FlagException {
        String text = values.text(LaunchFlag.HOST_RULES);
        return FirewallMode.parse(text)
                .orElseThrow(() -> FlagException.fatal(LaunchFlag.HOST_RULES.dashed() + " must be auto, legacy, nft,"
                        + " nftables or off, not \"" + text + "\""));
    }

    private Optional<String> deviceName(Flag flag) throws FlagException {
        Optional<String> name = values.nonBlank(flag);
        if (name.isPresent()
                && (name.get().length() >= IFNAMSIZ || name.get().chars().anyMatch(c -> c <= ' ' || c == '/'))) {
            throw FlagException.fatal(flag.dashed() + ": \"" + name.get()
                    + "\" is not a valid interface name: at most 15 characters, no space, no slash");
        }
        return name;
    }

    private LaunchConfig.Listeners listeners() throws FlagException {
        return new LaunchConfig.Listeners(
                listener(LaunchFlag.HTTP_ADDR),
                listener(LaunchFlag.STATUS_ADDR),
                listener(LaunchFlag.METRICS_ADDR),
                socket(LaunchFlag.CNI_SOCKET),
                values.on(LaunchFlag.RESTRICT_API),
                hostNames(LaunchFlag.HTTP_ALLOWED_HOSTS));
    }

    private Set<String> hostNames(Flag flag) throws FlagException {
        Set<String> names = new HashSet<>();
        for (String text : Splitter.onPattern("[,\\s]").omitEmptyStrings().split(values.text(flag))) {
            String fault = flag.dashed() + ": \"" + text + "\" is not a host name; list each name in full";
            names.add(HostHeader.name(text).orElseThrow(() -> FlagException.fatal(fault)));
        }
        return Set.copyOf(names);
    }

    private Optional<Path> socket(Flag flag) throws FlagException {
        Optional<String> text = values.nonBlank(flag);
        if (text.isPresent()
                && (!text.get().startsWith("/")
                        || text.get().getBytes(StandardCharsets.UTF_8).length > MAX_SOCKET_PATH)) {
            throw FlagException.fatal(flag.dashed() + ": \"" + text.get() + "\" is not an absolute path of at most "
                    + MAX_SOCKET_PATH + " bytes");
        }
        return text.map(Path::of);
    }

    private Optional<ListenAddress> listener(Flag flag) throws FlagException {
        Optional<String> text = values.nonBlank(flag);
        Optional<ListenAddress> address = text.flatMap(ListenAddress::parse);
        if (text.isPresent() && address.isEmpty()) {
            throw FlagException.fatal(
                    flag.dashed() + ": \"" + text.get() + "\" is neither host:port nor an absolute path");
        }
        return address;
    }

    private void checkRanges() throws FlagException {
        var _ = values.subnet(LaunchFlag.FORMER_RANGE);
        Optional<Cidr> range = values.subnet(LaunchFlag.IPALLOC_RANGE);
        Optional<Cidr> subnet = values.subnet(LaunchFlag.IPALLOC_DEFAULT_SUBNET);
        Optional<String> init = values.nonBlank(LaunchFlag.IPALLOC_INIT);
        if (range.isEmpty() && subnet.isPresent()) {
            throw FlagException.fatal("--ipalloc-default-subnet specified without --ipalloc-range.");
        }
        if (range.isEmpty() && init.isPresent()) {
            throw FlagException.fatal("--ipalloc-init specified without --ipalloc-range.");
        }
        if (range.isPresent() && subnet.isPresent() && !range.get().overlaps(subnet.get())) {
            throw FlagException.fatal("IP address allocation default subnet " + subnet.get()
                    + " does not overlap with allocation range " + range.get());
        }
        if (init.isPresent()) {
            IpamInitSyntax.check(init.get());
        }
    }

    private LaunchConfig.Ipam ipam(FeatureSettings features) throws FlagException {
        return new LaunchConfig.Ipam(
                values.subnet(LaunchFlag.IPALLOC_RANGE),
                values.subnet(LaunchFlag.IPALLOC_DEFAULT_SUBNET),
                values.nonBlank(LaunchFlag.IPALLOC_INIT),
                ipv6Range(),
                features.get(FixedRange.class).range(),
                features.get(IsolatedSubnets.class));
    }

    private Optional<Ipv6Range> ipv6Range() throws FlagException {
        Optional<String> text = values.nonBlank(LaunchFlag.IPALLOC_RANGE6);
        if (text.isEmpty()) {
            return Optional.empty();
        }
        String unparsed = "Unable to parse --ipalloc-range6: ";
        IpPrefix prefix = FlagReader.ipv6(unparsed, text.get().strip());
        Optional<String> fault = Ipv6Range.validationError(prefix);
        if (fault.isPresent()) {
            throw FlagException.fatal(unparsed + fault.get());
        }
        int mtu = values.number(LaunchFlag.MTU);
        if (mtu != 0 && mtu < Ipv6Range.MIN_MTU) {
            throw FlagException.fatal("--mtu must be " + Ipv6Range.MIN_MTU + " or more with --ipalloc-range6, not "
                    + mtu + ": below that the kernel removes IPv6 addresses");
        }
        return Optional.of(new Ipv6Range(prefix, values.on(LaunchFlag.IPV6_ONLY), !values.on(LaunchFlag.NO_MASQ6)));
    }

    /**
     * Returns a warning for each flag or variable that asks for an unsupported feature. Blank and false values are
     * ignored.
     */
    private List<String> withoutEffect() {
        List<String> lines = new ArrayList<>();
        for (Flag flag : values.given()) {
            boolean asks = !values.text(flag).isBlank() && !values.text(flag).equals("false");
            if (!flag.hasEffect() && asks) {
                lines.add("Flag " + flag.dashed() + " has no effect yet: " + flag.group().reason);
            }
        }
        DockerFlags.withoutEffect(values).ifPresent(lines::add);
        values.variablesWithoutEffect()
                .forEach(name -> lines.add("Variable " + name + " has no effect yet: " + LaunchVariable.WHY_UNUSED));
        return lines;
    }
}
