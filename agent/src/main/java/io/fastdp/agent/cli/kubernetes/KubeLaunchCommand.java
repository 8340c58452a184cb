package io.fastdp.agent.cli.kubernetes;

import io.fastdp.agent.AgentExtension;
import io.fastdp.agent.cli.launch.FlagParser;
import io.fastdp.agent.cli.launch.FlagValues;
import io.fastdp.agent.cli.launch.KubeadmNetwork;
import io.fastdp.agent.cli.launch.LaunchCommand;
import io.fastdp.agent.cli.launch.LaunchConfigReader;
import io.fastdp.agent.cli.launch.LaunchVariable;
import io.fastdp.agent.cli.launch.ManifestVariables;
import io.fastdp.agent.cli.launch.PeerNameDerivation;
import io.fastdp.agent.kubernetes.KubernetesClusterClient;
import io.fastdp.agent.kubernetes.MembershipMarker;
import io.fastdp.agent.kubernetes.PeerNameOverride;
import io.fastdp.agent.kubernetes.RangeAgreement;
import io.fastdp.agent.kubernetes.ServiceRangeDiscovery;
import io.fastdp.base.file.AgentFile;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.config.NetworkRole;
import io.fastdp.feature.cli.Console;
import io.fastdp.feature.flag.FlagException;
import io.fastdp.feature.flag.LaunchFlag;
import io.fastdp.firewall.ExternalPolicyMode;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.journal.AllocationStore;
import io.fastdp.kubernetes.api.ApiException;
import io.fastdp.kubernetes.api.NodeList;
import io.fastdp.kubernetes.peers.ListedPeer;
import io.fastdp.netlink.route.IpPrefix;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * {@code fastdp kube-launch}: runs the agent in a Kubernetes pod, with options from the environment and peers from the
 * API server. Used once.
 */
public final class KubeLaunchCommand {
    private static final Duration API_TIMEOUT = Duration.ofSeconds(30);
    /** A shorter timeout, since the agent can start with its saved peers instead. */
    private static final Duration API_TIMEOUT_WITH_SAVED_PEERS = Duration.ofSeconds(6);

    private final Map<String, String> environment;
    private final ManifestVariables variables;
    private final Console console;
    private final Host host;
    private final Runner agent;

    /** The operations on the host that precede the agent's start. */
    public interface Host {
        /** Describes a route of the host that overlaps the range outside the Service ranges; empty if there is none. */
        Optional<String> overlap(String bridge, Cidr range, List<IpPrefix> services) throws IOException;

        /** Does the work of the init container, for manifests without one. */
        int prepare() throws IOException;

        /**
         * The cluster of this pod.
         *
         * @throws IOException with a message for the operator if this is not a pod
         */
        KubernetesClusterClient cluster() throws IOException;
    }

    /** Runs an agent; returns the exit status. */
    @FunctionalInterface
    public interface Runner {
        int run(LaunchConfig config, AgentExtension extension);
    }

    /** The agent's flags and its Kubernetes extension. */
    private record Start(List<String> flags, AgentExtension extension, boolean enforces) {
        /** An earlier policy controller may still be running, so its hooks are kept until that is known. */
        LaunchConfig complete(LaunchConfig read) {
            return enforces ? read.with(ExternalPolicyMode.AS_FOUND) : read;
        }
    }

    /** A command that has not run. */
    public KubeLaunchCommand(Map<String, String> environment, Console console, Host host, Runner agent) {
        this.environment = environment;
        this.variables = new ManifestVariables(environment);
        this.console = console;
        this.host = host;
        this.agent = agent;
    }

    public int run(List<String> arguments) throws IOException {
        variables.warnings().forEach(warning -> console.note("warning: " + warning.line()));
        if (!variables.isPrepared()) {
            int status = host.prepare();
            if (status != Console.OK) {
                return status;
            }
        }
        Start start;
        try {
            start = start(withRange(arguments));
            if (variables.isDebug()) {
                console.err()
                        .println("+ fastdp launch "
                                + FlagParser.parse(start.flags()).shownLine());
            }
        } catch (FlagException e) {
            console.err().println(e.getMessage());
            return e.exitStatus();
        }
        return new LaunchCommand(
                        environment,
                        console.out(),
                        console.err(),
                        config -> agent.run(start.complete(config), start.extension()))
                .run(start.flags());
    }

    /** Appends the range for which {@code IPALLOC_RANGE=auto} stands. */
    private List<String> withRange(List<String> arguments) throws FlagException, IOException {
        FlagValues values = FlagParser.parse(variables.flags("", arguments));
        if (!values.text(LaunchFlag.IPALLOC_RANGE).equalsIgnoreCase("auto")
                || variables.role() != NetworkRole.PRIMARY) {
            return arguments;
        }
        Optional<Cidr> saved = AllocationStore.savedRange(values.text(LaunchFlag.DB_PREFIX));
        Optional<Cidr> preset = variables.newClusterRange();
        var agreement = new RangeAgreement(
                variables.nodeName(), saved, kubeadm -> preset.orElseGet(() -> KubeadmNetwork.rangeOf(kubeadm)));
        Cidr range;
        try {
            range = host.cluster().range(agreement, saved.isPresent() ? API_TIMEOUT_WITH_SAVED_PEERS : API_TIMEOUT);
        } catch (ApiException e) {
            range = saved.orElseThrow(
                    () -> FlagException.fatal("Cannot find out the cluster's address range: " + e.getMessage()));
            console.note("keeping the saved range without checking it: " + e.getMessage());
        }
        return Stream.concat(arguments.stream(), Stream.of(LaunchFlag.IPALLOC_RANGE.with(range)))
                .toList();
    }

    private Start start(List<String> arguments) throws FlagException, IOException {
        FlagValues identity = identity(arguments);
        String derived = name(identity);
        FlagValues values = FlagParser.parse(variables.flags(derived, arguments));
        LaunchConfig config = LaunchConfigReader.read(values, variables.nodeName());
        check(config);
        String dbPrefix = config.identity().dbPrefix();
        MembershipMarker membership = new MembershipMarker(dbPrefix);
        KubernetesClusterClient cluster = host.cluster();
        String name = config.identity().name().orElse(derived);
        if (!identity.isGiven(LaunchFlag.NAME)) {
            name = uniqueName(cluster, name, dbPrefix, membership);
        }
        List<String> flags = variables.flags(name, arguments);
        dropStaleState(cluster, name, dbPrefix, membership);
        Optional<NodeList.Others> others = others(cluster, dbPrefix);
        KubeadmNetwork kubeadm = KubeadmNetwork.read(cluster::kubeadmConfiguration, dbPrefix, console::note);
        boolean isApiServerDown = others.isEmpty() && variables.peers().isEmpty();
        if (others.isPresent()
                && config.ipam().range().isPresent()
                && config.ipam().init().isEmpty()) {
            int given = config.mesh().targets().peers().size();
            flags.add(LaunchFlag.IPALLOC_INIT.with(
                    "consensus=" + (1 + others.get().count() + given)));
        }
        Optional<List<String>> peers = variables.peers().or(() -> others.map(NodeList.Others::targets));
        flags.addAll(peers.orElse(List.of(LaunchFlag.RESUME.dashed())));
        ListedPeer self = new ListedPeer(name, variables.nodeName());
        Optional<List<String>> initialTargets = variables.peers().isPresent() ? Optional.of(List.of()) : peers;
        if (config.role() == NetworkRole.SECONDARY) {
            checkCluster(config, cluster, kubeadm, isApiServerDown);
            return new Start(flags, cluster.secondaryExtension(self, membership, initialTargets), false);
        }
        flags.addAll(0, kubeadm.flags(values, console::note));
        ServiceRangeDiscovery services = services(flags, cluster, kubeadm, isApiServerDown);
        checkRoutes(config, services.current().routed());
        // With --expect-npc the operator has a controller beside the agent.
        boolean enforces = variables.expectsPolicy() && config.datapath().hooks() != ExternalPolicyMode.ON;
        Path configurations = Path.of(variables.hostRoot() + SetupCniCommand.CONFIG_DIRECTORY);
        return new Start(
                flags,
                cluster.extension(
                        self,
                        membership,
                        variables.exposed(),
                        () -> CniInstaller.activate(configurations),
                        () -> new CniInstaller().prepareForWeaveNet(configurations),
                        initialTargets,
                        enforces,
                        services),
                enforces);
    }

    private void checkCluster(
            LaunchConfig config, KubernetesClusterClient cluster, KubeadmNetwork kubeadm, boolean isApiServerDown)
            throws FlagException, IOException {
        SecondaryClusterCheck check = new SecondaryClusterCheck(config.ipam(), console::note);
        check.checkKnown(
                kubeadm,
                variables.serviceRanges().orElse(List.of()),
                environment.getOrDefault("KUBERNETES_SERVICE_HOST", ""));
        // Otherwise the agent has saved state, so an earlier start has made this check.
        if (!isApiServerDown) {
            check.check(cluster);
        }
    }

    private ServiceRangeDiscovery services(
            List<String> flags, KubernetesClusterClient cluster, KubeadmNetwork kubeadm, boolean isApiServerDown)
            throws FlagException, IOException {
        LaunchConfig config = LaunchConfigReader.read(FlagParser.parse(flags), variables.nodeName());
        ServiceRangeDiscovery services = new ServiceRangeDiscovery(
                config.ipam(), config.identity().dbPrefix(), environment.getOrDefault("KUBERNETES_SERVICE_HOST", ""));
        Optional<List<IpPrefix>> stated = variables.serviceRanges();
        if (stated.isPresent()) {
            services.fix(stated.get());
        } else if (isApiServerDown) {
            services.useFallback(kubeadm.services(), "the API server does not answer");
        } else {
            services.read(cluster::serviceCidrs, kubeadm.services());
        }
        return services;
    }

    /** Resolves a peer name conflict caused by a cloned machine id: the second node takes a random name. */
    private String uniqueName(
            KubernetesClusterClient cluster, String derived, String dbPrefix, MembershipMarker membership)
            throws IOException {
        PeerNameOverride override = new PeerNameOverride(dbPrefix);
        Optional<String> savedName = override.read(variables.nodeName());
        if (savedName.isPresent()) {
            return savedName.get();
        }
        try {
            Optional<String> otherNode = cluster.nodeWithSamePeerName(new ListedPeer(derived, variables.nodeName()));
            if (otherNode.isEmpty()) {
                return derived;
            }
            String fresh = PeerNameDerivation.randomName(new SecureRandom());
            console.note("node " + otherNode.get() + " also has the peer name " + derived
                    + " because the machine id was cloned: this node takes the name " + fresh
                    + " and discards the cloned state; give it its own machine id");
            AgentFile.removeAll(dbPrefix, AgentFile.Lifetime.UNTIL_REJOIN);
            membership.delete();
            override.save(fresh, variables.nodeName());
            return fresh;
        } catch (ApiException e) {
            console.note("keeping the peer name " + derived + " without checking it: " + e.getMessage());
            return derived;
        }
    }

    private void check(LaunchConfig config) throws FlagException, IOException {
        if (config.role() != variables.role()) {
            throw FlagException.fatal(
                    "in a pod, use SECONDARY_NETWORK instead of --secondary, and set it in the init container too");
        }
        if (config.role() != NetworkRole.SECONDARY) {
            return;
        }
        if (!variables.exposed().isEmpty()) {
            throw FlagException.fatal(
                    "a secondary network cannot use WEAVE_EXPOSE_IP, because the host has no address in it");
        }
        if ("".equals(environment.get(LaunchVariable.WEAVE_PASSWORD.name()))) {
            throw FlagException.fatal("WEAVE_PASSWORD is empty, so the secondary network would not be encrypted: store"
                    + " a password under the key \"password\" of its Secret, or remove the variable to do without one");
        }
        checkRoutes(config, List.of());
    }

    private void checkRoutes(LaunchConfig config, List<IpPrefix> services) throws FlagException, IOException {
        boolean isSecondary = config.role() == NetworkRole.SECONDARY;
        Optional<Cidr> range = config.ipam().range();
        if (range.isPresent()) {
            Optional<String> overlap = host.overlap(config.datapath().bridge(), range.get(), services);
            if (overlap.isPresent()) {
                throw FlagException.fatal(overlap.get() + (isSecondary ? ": choose another with IPALLOC_RANGE" : ""));
            }
        }
    }

    /** Deletes the saved state if this peer was removed from the cluster, since other peers now own its addresses. */
    private void dropStaleState(
            KubernetesClusterClient cluster, String name, String dbPrefix, MembershipMarker membership)
            throws IOException {
        boolean hasJoined = AgentFile.WEAVE_DATABASE.find(dbPrefix).isPresent()
                || (membership.exists() && AgentFile.IPAM_JOURNAL.find(dbPrefix).isPresent());
        if (!hasJoined) {
            return;
        }
        try {
            if (!cluster.isListed(name).orElse(true)) {
                console.err().println("Peer not in list; removing persisted data");
                AgentFile.removeAll(dbPrefix, AgentFile.Lifetime.UNTIL_REJOIN);
                membership.delete();
            }
        } catch (ApiException e) {
            console.note("keeping the saved state without checking it: " + e.getMessage());
        }
    }

    /**
     * The other nodes; empty if the operator lists the peers, or if the API server is unreachable and saved peers can
     * be used. A node without an IPAM ring needs the server: without the number of nodes it might initialize a ring of
     * its own.
     */
    private Optional<NodeList.Others> others(KubernetesClusterClient cluster, String dbPrefix)
            throws FlagException, IOException {
        if (variables.peers().isPresent()) {
            return Optional.empty();
        }
        boolean hasSaved = AgentFile.IPAM_JOURNAL.find(dbPrefix).isPresent() && AllocationStore.hasRing(dbPrefix);
        try {
            return Optional.of(
                    cluster.others(variables.nodeName(), hasSaved ? API_TIMEOUT_WITH_SAVED_PEERS : API_TIMEOUT));
        } catch (ApiException e) {
            if (!hasSaved) {
                throw FlagException.fatal("Failed to get peers: " + e.getMessage());
            }
            console.note("starting with the saved peers: " + e.getMessage());
            return Optional.empty();
        }
    }

    private FlagValues identity(List<String> arguments) throws FlagException {
        List<String> flags = new ArrayList<>(variables.extraArguments());
        flags.addAll(List.of(
                LaunchFlag.HOST_ROOT.with(variables.hostRoot()), LaunchFlag.DB_PREFIX.with(variables.dbPrefix())));
        flags.addAll(arguments);
        return FlagParser.parse(flags);
    }

    private static String name(FlagValues values) throws FlagException {
        try {
            return LaunchCommand.peerName(values);
        } catch (FlagException e) {
            throw FlagException.noPeerName(e);
        }
    }
}
