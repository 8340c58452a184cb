package io.fastdp.base.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The registry of the files that the agent keeps under {@code --db-prefix} (docs/reference/node.md). */
public enum AgentFile {
    IPAM_JOURNAL("ipam.journal", Lifetime.UNTIL_RESET),
    EXPOSED("exposed", Lifetime.UNTIL_RESET),
    EXPOSED_BY("exposed-by", Lifetime.UNTIL_RESET),
    HOST_ONLY("host-only", Lifetime.UNTIL_RESET),
    OWNERS("owners", Lifetime.UNTIL_RESET),
    FIXED_ADDRESSES("fixed-addresses", Lifetime.UNTIL_RESET),
    RESERVATIONS("reservations", Lifetime.UNTIL_RESET),
    HOST_ADDRESSES("host-addresses", Lifetime.UNTIL_RESET),
    NAMES("names", Lifetime.UNTIL_RESET),
    DNS_PORT_CONFLICTS("dns-port-conflicts", Lifetime.UNTIL_RESET),
    BOOT_ID("boot-id", Lifetime.UNTIL_RESET),
    CNI_CONTAINERS("cni-containers", Lifetime.UNTIL_RESET),
    DOCKER_NETWORKS("docker-networks", Lifetime.UNTIL_RESET),
    FORMER_RANGE("former-range", Lifetime.UNTIL_RESET),
    MTU("mtu", Lifetime.UNTIL_RESET),
    KUBEADM_NETWORK("kubeadm-network", Lifetime.UNTIL_RESET),
    SERVICE_RANGES("service-ranges", Lifetime.UNTIL_RESET),
    ALLOWED_ADDRESSES("allowed-addresses", Lifetime.UNTIL_RESET),
    CLUSTER_POLICIES("cluster-policies", Lifetime.UNTIL_RESET),
    ISOLATED("isolated", Lifetime.UNTIL_RESET),
    NO_HOST_RULES("no-host-rules", Lifetime.UNTIL_RESET),
    EVENTS("events", Lifetime.UNTIL_RESET),
    FLOWS("flows", Lifetime.UNTIL_RESET),
    BUNDLE("bundle.tar.gz", Lifetime.UNTIL_RESET),
    PASSWORD_USE("password-use", Lifetime.UNTIL_RESET),
    MEMBERS("members", Lifetime.UNTIL_RESET),
    STATE("state.json", Lifetime.UNTIL_REJOIN),
    WEAVE_DATABASE("data.db", Lifetime.UNTIL_REJOIN),
    PEER_NAME("peer-name", Lifetime.PERMANENT),
    PEER_RECLAIM("peer-reclaim", Lifetime.PERMANENT),
    DAEMONSET_READ("daemonset-read", Lifetime.PERMANENT);

    /** The companions that a file can have. A file with any other suffix, such as a backup, is not the agent's. */
    private static final List<String> SUFFIXES =
            List.of("", ".old", ".damaged", ".old.damaged", ".new", ".old.new", ".keep", ".spare", ".changes", ".lock");

    private final String fileName;
    private final Lifetime lifetime;

    /** How long a file stays, from the shortest time to the longest. */
    public enum Lifetime {
        UNTIL_RESET,
        /** Until a Kubernetes node joins anew, because it was cloned or its addresses were reclaimed. */
        UNTIL_REJOIN,
        PERMANENT
    }

    AgentFile(String fileName, Lifetime lifetime) {
        this.fileName = fileName;
        this.lifetime = lifetime;
    }

    public Path path(String dbPrefix) {
        return Path.of(dbPrefix + fileName);
    }

    /** Returns the file's path if the file exists. */
    public Optional<Path> find(String dbPrefix) {
        return Optional.of(path(dbPrefix)).filter(Files::exists);
    }

    /** Removes the files of this lifetime and of shorter ones, with their companions, and returns their paths. */
    public static List<String> removeAll(String dbPrefix, Lifetime ended) throws IOException {
        List<String> removed = new ArrayList<>();
        for (AgentFile each : values()) {
            for (String suffix : each == WEAVE_DATABASE ? List.of("") : SUFFIXES) {
                Path file = Path.of(each.path(dbPrefix) + suffix);
                try {
                    if (each.lifetime.compareTo(ended) <= 0 && Files.deleteIfExists(file)) {
                        removed.add(file.toString());
                    }
                } catch (IOException e) {
                    throw new IOException("cannot remove " + file + ": " + e, e);
                }
            }
        }
        return removed;
    }
}
