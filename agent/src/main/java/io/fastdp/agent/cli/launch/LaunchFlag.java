package io.fastdp.agent.cli.launch;

import io.fastdp.controller.config.UnavailableFeatureMessages;
import io.fastdp.mesh.MeshConfig;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The flags of {@code fastdp launch}. Names and defaults are Weave Net's, so that its manifests and scripts work
 * unchanged; fastdp adds a few, such as {@code --password-file} and {@code --host-rules}. {@link LaunchUsage} describes them, and a
 * test checks that {@code docs/reference/configuration.md} lists them all.
 */
public enum LaunchFlag {
    ADVERTISE_ADDRESS("advertise-address", Kind.TEXT, "", Support.CLOUD),
    ALLOW_MCAST("allow-mcast", Kind.SWITCH, "true", Support.ACTIVE),
    AWSVPC("awsvpc", Kind.SWITCH, "false", Support.AWS),
    BRIDGE_PORT_NAME("bridge-port-name", Kind.TEXT, "vethwe-bridge", Support.POLICY_SETS),
    BUFSZ("bufsz", Kind.NUMBER, "8", Support.CAPTURE),
    CNI_SOCKET("cni-socket", Kind.TEXT, "", Support.ACTIVE),
    CHECK("check", Kind.SWITCH, "false", Support.ACTIVE),
    CONN_LIMIT("conn-limit", Kind.NUMBER, "0", Support.ACTIVE),
    DATAPATH("datapath", Kind.TEXT, "", Support.ACTIVE),
    DB_PREFIX("db-prefix", Kind.TEXT, "/weavedb/weave", Support.ACTIVE),
    DIRECT_ROUTING("direct-routing", Kind.SWITCH, "false", Support.ACTIVE),
    DNS_DOMAIN("dns-domain", Kind.TEXT, "weave.local.", Support.ACTIVE),
    DNS_FALLBACK_TIMEOUT("dns-fallback-timeout", Kind.DURATION, "5s", Support.ACTIVE),
    DNS_LISTEN_ADDRESS("dns-listen-address", Kind.TEXT, "0.0.0.0:53", Support.ACTIVE),
    DNS_TTL("dns-ttl", Kind.NUMBER, "1", Support.ACTIVE),
    DOCKER_API("docker-api", Kind.TEXT, "unix:///var/run/docker.sock", Support.ACTIVE),
    DOCKER_BRIDGE("docker-bridge", Kind.TEXT, "", Support.ACTIVE),
    EXPECT_NPC("expect-npc", Kind.SWITCH, "false", Support.ACTIVE),
    H("H", Kind.LIST, "", Support.PROXY),
    HELP("help", Kind.SWITCH, "false", Support.ACTIVE),
    HOST("host", Kind.TEXT, "", Support.ACTIVE),
    HOST_ROOT("host-root", Kind.TEXT, "", Support.ACTIVE),
    HOSTNAME_FROM_LABEL("hostname-from-label", Kind.TEXT, "", Support.PROXY),
    HOSTNAME_MATCH("hostname-match", Kind.TEXT, "(.*)", Support.PROXY),
    HOSTNAME_REPLACEMENT("hostname-replacement", Kind.TEXT, "$1", Support.PROXY),
    HOST_RULES("host-rules", Kind.TEXT, "auto", Support.ACTIVE),
    HTTP_ADDR("http-addr", Kind.TEXT, "127.0.0.1:6784", Support.ACTIVE),
    IPALLOC_DEFAULT_SUBNET("ipalloc-default-subnet", Kind.TEXT, "", Support.ACTIVE),
    IPALLOC_INIT("ipalloc-init", Kind.TEXT, "", Support.ACTIVE),
    IPALLOC_RANGE("ipalloc-range", Kind.TEXT, "10.32.0.0/12", Support.ACTIVE),
    IPALLOC_RANGE6("ipalloc-range6", Kind.TEXT, "", Support.ACTIVE),
    IPV6_ONLY("ipv6-only", Kind.SWITCH, "false", Support.ACTIVE),
    LOG_LEVEL("log-level", Kind.TEXT, "info", Support.ACTIVE),
    MAX_LIST_SIZE("max-list-size", Kind.NUMBER, "1024", Support.POLICY_SETS),
    METRICS_ADDR("metrics-addr", Kind.TEXT, "", Support.ACTIVE),
    MIN_PROTOCOL_VERSION("min-protocol-version", Kind.NUMBER, "1", Support.ACTIVE),
    MTU("mtu", Kind.NUMBER, "0", Support.ACTIVE),
    MULTICAST_SNOOPING("multicast-snooping", Kind.SWITCH, "false", Support.ACTIVE),
    NAME("name", Kind.TEXT, "", Support.ACTIVE),
    NICKNAME("nickname", Kind.TEXT, "", Support.ACTIVE),
    NO_BRIDGED_FASTDP("no-bridged-fastdp", Kind.SWITCH, "false", Support.ACTIVE),
    NO_DEFAULT_IPALLOC("no-default-ipalloc", Kind.SWITCH, "false", Support.ALWAYS_ON),
    NO_DISCOVERY("no-discovery", Kind.SWITCH, "false", Support.ACTIVE),
    NO_DNS("no-dns", Kind.SWITCH, "false", Support.ACTIVE),
    NO_FASTDP("no-fastdp", Kind.SWITCH, "false", Support.ACTIVE),
    NO_MASQ_LOCAL("no-masq-local", Kind.SWITCH, "false", Support.ACTIVE),
    NO_MASQ6("no-masq6", Kind.SWITCH, "false", Support.ACTIVE),
    NO_MULTICAST_ROUTE("no-multicast-route", Kind.SWITCH, "false", Support.ACTIVE),
    NO_OPENVSWITCH("no-openvswitch", Kind.SWITCH, "false", Support.ACTIVE),
    NO_REWRITE_HOSTS("no-rewrite-hosts", Kind.SWITCH, "false", Support.PROXY),
    PASSWORD("password", Kind.SECRET, "", Support.ACTIVE),
    PASSWORD_FILE("password-file", Kind.TEXT, "", Support.ACTIVE),
    PEER_DISCOVERY_URL("peer-discovery-url", Kind.TEXT, "https://cloud.weave.works/api/net", Support.CLOUD),
    PKT_DEBUG("pkt-debug", Kind.SWITCH, "false", Support.DIAGNOSTICS),
    PLUGIN("plugin", Kind.SWITCH, "false", Support.ACTIVE),
    PLUGIN_MESH_SOCKET("plugin-mesh-socket", Kind.TEXT, "/run/docker/plugins/weavemesh.sock", Support.PLUGIN),
    PLUGIN_SOCKET("plugin-socket", Kind.TEXT, "/run/docker/plugins/weave.sock", Support.PLUGIN),
    PLUGIN_V2("plugin-v2", Kind.SWITCH, "false", Support.PLUGIN),
    PLUGIN_V2_MULTICAST("plugin-v2-multicast", Kind.SWITCH, "false", Support.PLUGIN),
    PORT("port", Kind.NUMBER, String.valueOf(MeshConfig.DEFAULT_PORT), Support.ACTIVE),
    PRINT_PEER_NAME("print-peer-name", Kind.SWITCH, "false", Support.ACTIVE),
    PROC_PATH("proc-path", Kind.TEXT, "/proc", Support.PROCESSES),
    PROFILE("profile", Kind.TEXT, "", Support.DIAGNOSTICS),
    PROXY("proxy", Kind.SWITCH, "false", Support.ACTIVE),
    REKEY_AFTER("rekey-after", Kind.DURATION, "8h", Support.ACTIVE),
    RESOLV_CONF("resolv-conf", Kind.TEXT, "", Support.ACTIVE),
    RESUME("resume", Kind.SWITCH, "false", Support.ACTIVE),
    REWRITE_INSPECT("rewrite-inspect", Kind.SWITCH, "false", Support.PROXY),
    SECONDARY("secondary", Kind.SWITCH, "false", Support.ACTIVE),
    SOURCE_GUARD("source-guard", Kind.SWITCH, "true", Support.ACTIVE),
    STATUS_ADDR("status-addr", Kind.TEXT, "", Support.ACTIVE),
    STRICT_POLICIES("strict-policies", Kind.SWITCH, "false", Support.ACTIVE),
    TLS("tls", Kind.SWITCH, "false", Support.PROXY),
    TLSCACERT("tlscacert", Kind.TEXT, "", Support.PROXY),
    TLSCERT("tlscert", Kind.TEXT, "", Support.PROXY),
    TLSKEY("tlskey", Kind.TEXT, "", Support.PROXY),
    TLSVERIFY("tlsverify", Kind.SWITCH, "false", Support.PROXY),
    TOKEN("token", Kind.SECRET, "", Support.CLOUD),
    TRUSTED_SUBNETS("trusted-subnets", Kind.TEXT, "", Support.ACTIVE),
    VERSION("version", Kind.SWITCH, "false", Support.ACTIVE),
    WEAVE_BRIDGE("weave-bridge", Kind.TEXT, "weave", Support.ACTIVE),
    WITHOUT_DNS("without-dns", Kind.SWITCH, "false", Support.PROXY);

    private static final Map<String, LaunchFlag> BY_NAME = new HashMap<>();

    static {
        for (LaunchFlag flag : values()) {
            BY_NAME.put(flag.flagName, flag);
        }
    }

    private final String flagName;
    private final Kind kind;
    private final String defaultValue;
    private final Support support;

    LaunchFlag(String flagName, Kind kind, String defaultValue, Support topic) {
        this.flagName = flagName;
        this.kind = kind;
        this.defaultValue = defaultValue;
        this.support = topic;
    }

    /** The type of a flag's value. */
    enum Kind {
        SWITCH,
        TEXT,
        SECRET,
        NUMBER,
        DURATION,
        LIST
    }

    /** Whether a flag is implemented, and if not, why. Setting an unimplemented flag logs the reason once. */
    enum Support {
        ACTIVE(""),
        /** The flag asks for what fastdp always does. */
        ALWAYS_ON(""),
        AWS("--direct-routing takes the place of the AWS mode"),
        CAPTURE("frames are captured without the pcap library's buffer"),
        CLOUD("the discovery service no longer exists"),
        DIAGNOSTICS("use 'fastdp datapath monitor' and --log-level=debug"),

        DOCKER("the agent does not run in a container, and finds Docker through --docker-api"),
        PLUGIN("fastdp-docker owns the plugin's sockets, and there is no Swarm plugin"),
        POLICY_SETS("network policies need neither fixed-size ipsets nor a port name"),
        PROCESSES("processes are looked up in /proc"),
        PROXY(UnavailableFeatureMessages.PROXY);

        private final String reason;

        Support(String reason) {
            this.reason = reason;
        }

        String reason() {
            return reason;
        }
    }

    static Optional<LaunchFlag> named(String name) {
        return Optional.ofNullable(BY_NAME.get(name));
    }

    String flagName() {
        return flagName;
    }

    Kind kind() {
        return kind;
    }

    public String defaultValue() {
        return defaultValue;
    }

    Support support() {
        return support;
    }

    boolean hasEffect() {
        return support.reason().isEmpty();
    }

    /** Returns the name with its leading dashes. */
    public String dashed() {
        return (flagName.length() == 1 ? "-" : "--") + flagName;
    }
}
