package io.fastdp.agent.diagnostics;

import com.google.common.base.Splitter;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.net.HostAndPort;
import io.fastdp.controller.device.NetAdminCapability;
import io.fastdp.diagnostics.doctor.ExternalCheck;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.doctor.finding.Finding.Severity;
import io.fastdp.diagnostics.packetpath.FirewallSimulator;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.docker.DaemonSettings;
import io.fastdp.docker.DockerApi;
import io.fastdp.docker.DockerIntegration;
import io.fastdp.docker.DockerNetwork;
import io.fastdp.firewall.iptables.IptablesSnapshot;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.NetlinkKernel;
import java.io.IOException;
import java.net.ConnectException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A check of {@code fastdp doctor}: verifies that Docker can use fastdp's network plugin and the agent's DNS server.
 *
 * @param root the host's root directory
 */
public record DockerCheck(Path root) implements ExternalCheck {
    private static final String PLUGINS = "run/docker/plugins";

    /** A chain of Docker's with iptables, and one with nftables. */
    private static final List<String> DOCKER_CHAINS = List.of("DOCKER", "nat-prerouting-and-output");

    private static final String START_PLUGIN =
            "start the plugin with `systemctl enable --now fastdp-docker`, or run fastdp-docker";

    @Override
    public String subject() {
        return "Docker";
    }

    @Override
    public List<Finding> run(Optional<AgentReport> report, Duration timeout) throws IOException {
        if (!Files.exists(root.resolve("run/docker"))) {
            return List.of();
        }
        List<Path> sockets = DockerIntegration.DRIVERS.stream()
                .map(driver -> root.resolve(PLUGINS).resolve(driver + ".sock"))
                .toList();
        List<Finding> found = new ArrayList<>();
        staleSockets(sockets).ifPresent(found::add);
        Optional<AgentReport> ours = report.filter(it -> it.host().isPresent());
        Path api = root.resolve("run/docker.sock");
        // With socket activation, connecting would start a Docker that is stopped.
        if (ours.isEmpty() || !Files.exists(api.resolveSibling("docker.pid")) || !listens(api)) {
            return Collections.unmodifiableList(found);
        }
        boolean isPlugin =
                Files.exists(root.resolve(DockerIntegration.CALLS.toString().substring(1)));
        if (found.isEmpty() && isPlugin && !Files.exists(sockets.get(0))) {
            found.add(Finding.of(
                    Severity.ERROR,
                    "Docker cannot find the network plugin: fastdp-docker is not running",
                    START_PLUGIN));
        }
        Optional<String> server = ours.get().dnsAddress();
        if (!isPlugin && server.isEmpty()) {
            return Collections.unmodifiableList(found);
        }
        DockerApi docker = new DockerApi(api, timeout.multipliedBy(2).dividedBy(3));
        List<DockerNetwork> networks = docker.networks();
        DaemonSettings settings = settings();
        if (server.isPresent()) {
            found.addAll(names(server.get(), settings, networks, docker));
        }
        if (isPlugin) {
            ours.get().ipam().ifPresent(ipam -> found.addAll(overlaps(networks, ipam.range())));
        }
        found.addAll(sharedSubnets(networks));
        flushedRules(networks, settings).ifPresent(found::add);
        return Collections.unmodifiableList(found);
    }

    /** Docker writes its rules only when it starts and when networks change, so a reload of the firewall removes them for good. */
    private Optional<Finding> flushedRules(List<DockerNetwork> networks, DaemonSettings settings) throws IOException {
        boolean needsRules = networks.stream().anyMatch(each -> each.driver().equals("bridge") && !each.internal());
        if (!needsRules || !NetAdminCapability.isGiven() || !managesFirewall(settings)) {
            return Optional.empty();
        }
        if (IptablesSnapshot.hasLegacyTables(IpVersion.IPV4)
                && IptablesSnapshot.readLegacy(IpVersion.IPV4).isEmpty()) {
            return Optional.empty(); // Docker may use those tables.
        }
        FirewallSimulator rules = FirewallSimulator.read(NetlinkKernel.host(), IpVersion.IPV4);
        if (DOCKER_CHAINS.stream().anyMatch(rules::hasChain)) {
            return Optional.empty();
        }
        return Optional.of(
                Finding.of(
                        Severity.ERROR,
                        "Docker's firewall rules are gone, so containers reach no other network, and published ports may not work",
                        "run `systemctl restart docker`; to keep a reload of nftables from removing them, take `flush ruleset` out of its configuration"));
    }

    private boolean managesFirewall(DaemonSettings settings) throws IOException {
        Path commandLine = Path.of(
                "/proc", Files.readString(root.resolve("run/docker.pid")).strip(), "cmdline");
        List<String> words =
                Files.exists(commandLine) ? Splitter.on('\0').splitToList(Files.readString(commandLine)) : List.of("");
        return words.get(0).endsWith("dockerd")
                && words.stream().noneMatch(word -> word.matches("--iptables=(false|0)|--config-file.*"))
                && settings.iptables().orElse(true);
    }

    private static Optional<Finding> staleSockets(List<Path> sockets) {
        String[] stale = sockets.stream()
                .filter(each -> Files.exists(each) && !listens(each))
                .map(Path::toString)
                .toArray(String[]::new);
        return stale.length == 0
                ? Optional.empty()
                : Optional.of(Finding.of(
                        Severity.ERROR,
                        "the Docker network plugin left a stale socket, so Docker commands hang",
                        START_PLUGIN + "; if you do not use the plugin, remove the sockets",
                        stale));
    }

    private List<Finding> names(String server, DaemonSettings settings, List<DockerNetwork> networks, DockerApi docker)
            throws IOException {
        int colon = server.lastIndexOf(':');
        HostAndPort address =
                HostAndPort.fromParts(server.substring(0, colon), Integer.parseInt(server.substring(colon + 1)));
        return new DockerDnsCheck(
                        address,
                        settings.dns(),
                        Files.exists(root.resolve(DaemonSettings.WRITTEN_DNS.substring(1))),
                        networks,
                        docker.runningContainers())
                .findings(FirewallSimulator.read(NetlinkKernel.host(), IpVersion.IPV4));
    }

    private static boolean listens(Path socket) {
        try (SocketChannel probe = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            return probe.isConnected();
        } catch (IOException e) {
            return !(e instanceof ConnectException)
                    && Files.exists(socket); // a permission error does not mean that it is stale
        }
    }

    private DaemonSettings settings() throws IOException {
        Path file = root.resolve(DockerDnsCheck.SETTINGS);
        String text = Files.exists(file) ? Files.readString(file) : "";
        return DaemonSettings.read((text.isBlank() ? "{}" : text).getBytes(StandardCharsets.UTF_8));
    }

    private static List<Finding> sharedSubnets(List<DockerNetwork> networks) {
        ListMultimap<Cidr, String> names = ArrayListMultimap.create();
        networks.stream()
                .filter(DockerNetwork::isOurs)
                .sorted(Comparator.comparing(DockerNetwork::name))
                .forEach(network -> network.subnets().forEach(subnet -> names.put(subnet, network.name())));
        return names.keySet().stream()
                .filter(subnet -> names.get(subnet).size() > 1)
                .map(
                        subnet -> Finding.note(
                                "Docker's networks " + String.join(" and ", names.get(subnet))
                                        + " are one network, because they share the subnet " + subnet,
                                "to separate them, give each a --subnet of its own, and start the agents with --isolate-subnets"))
                .toList();
    }

    private static List<Finding> overlaps(List<DockerNetwork> networks, Cidr range) {
        return networks.stream()
                .filter(network -> !network.isOurs())
                .flatMap(network -> network.subnets().stream()
                        .filter(range::overlaps)
                        .map(subnet -> network.name() + " (" + subnet + ")"))
                .map(network -> Finding.of(
                        Severity.ERROR,
                        "Docker's network " + network
                                + " overlaps the allocation range, so an address in both is reachable in only one of them",
                        "recreate it with another --subnet"))
                .toList();
    }
}
