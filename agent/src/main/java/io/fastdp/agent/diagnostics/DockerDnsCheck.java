package io.fastdp.agent.diagnostics;

import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import io.fastdp.controller.config.DnsOptions;
import io.fastdp.controller.device.DockerBridges;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.doctor.finding.Finding.Severity;
import io.fastdp.diagnostics.packetpath.FirewallRuleDescription;
import io.fastdp.diagnostics.packetpath.FirewallSimulator;
import io.fastdp.diagnostics.packetpath.FirewallSimulator.Hook;
import io.fastdp.diagnostics.packetpath.SyntheticPacket;
import io.fastdp.docker.ContainerInfo;
import io.fastdp.docker.DockerNetwork;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.IpProtocols;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds what prevents Docker containers from querying the agent's DNS server: the firewall, Docker's {@code dns}
 * setting, or an internal network. Immutable.
 *
 * @param server the address on which the DNS server listens
 * @param configured the DNS servers in Docker's settings
 * @param wasConfigured whether the installer has once put the agent among them
 * @param networks Docker's networks
 * @param containers the running containers, as Docker's API lists them
 */
record DockerDnsCheck(
        HostAndPort server,
        List<String> configured,
        boolean wasConfigured,
        List<DockerNetwork> networks,
        List<ContainerInfo.Summary> containers) {
    static final String SETTINGS = "etc/docker/daemon.json";

    private static final String DEFAULT_NETWORK = "bridge";
    private static final String WILDCARD = "0.0.0.0";

    List<Finding> findings(FirewallSimulator filter) {
        List<Finding> found = new ArrayList<>();
        blocked(filter).ifPresent(found::add);
        settings().ifPresent(found::add);
        networks.forEach(network -> internal(network).ifPresent(found::add));
        return found;
    }

    private Optional<Finding> settings() {
        if (server.getPort() != DnsOptions.DNS_PORT || server.getHost().equals(WILDCARD)) {
            return Optional.empty();
        }
        // An operator who has chosen other servers, or has removed the agent, has decided against it.
        if (!configured.contains(server.getHost()) && (wasConfigured || !configured.isEmpty())) {
            return Optional.empty();
        }
        String toDo = "set \"dns\": [\"" + server.getHost() + "\"] in /" + SETTINGS
                + " and restart Docker, or use `docker run $(fastdp dns-args)`";
        if (configured.indexOf(server.getHost()) != 0) {
            return Optional.of(Finding.note(
                    "Docker does not use the agent as its name server, so only containers that are started with its"
                            + " address in --dns can resolve names on other hosts",
                    toDo));
        }
        // On other networks, containers query Docker's embedded resolver, which tries the servers in order.
        if (Set.copyOf(configured).size() == 1 || !isUsed(DEFAULT_NETWORK)) {
            return Optional.empty();
        }
        return Optional.of(Finding.of(
                Severity.WARNING,
                "Docker's settings list another name server besides the agent, so lookups can fail in Alpine containers on the default bridge",
                toDo,
                "musl queries all servers in parallel and uses the first response, even if that is \"no such name\""));
    }

    /** Docker gives a container no route to the host if all its networks are internal. */
    private Optional<Finding> internal(DockerNetwork network) {
        String name = network.name();
        Set<String> internal = networks.stream()
                .filter(DockerNetwork::internal)
                .map(DockerNetwork::name)
                .collect(Collectors.toSet());
        List<String> cutOff = containers.stream()
                .filter(each -> networksOf(each).contains(name) && internal.containsAll(networksOf(each)))
                .flatMap(each -> each.names().stream().limit(1))
                .map(each -> each.replaceFirst("^/", ""))
                .sorted()
                .toList();
        if (cutOff.isEmpty() || !network.isOurs()) {
            return Optional.empty();
        }
        return Optional.of(Finding.of(
                Severity.WARNING,
                "Docker's network " + name + " is internal, so its containers have no route to the name server and"
                        + " cannot resolve names on other hosts",
                "also connect the containers that need those names to a network that is not internal, or use static"
                        + " addresses (--ip) and host entries (--add-host)",
                "only on internal networks: " + String.join(", ", cutOff)));
    }

    private Optional<Finding> blocked(FirewallSimulator filter) {
        List<String> bridges = new ArrayList<>();
        List<String> evidence = new ArrayList<>();
        for (DockerNetwork network : networks) {
            String name = network.name();
            // Docker does not list the gateway bridge among a container's networks.
            if (!network.driver().equals("bridge")
                    || network.internal()
                    || !(name.equals(DockerBridges.GATEWAY) || isUsed(name))) {
                continue;
            }
            String bridge = network.bridge();
            refusal(filter, bridge, network).ifPresent(rule -> {
                bridges.add(bridge);
                evidence.add(bridge + ": " + rule.program() + ", " + rule.text());
            });
        }
        if (bridges.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(Finding.of(
                Severity.ERROR,
                "the host's firewall blocks containers' queries to the name server at " + server,
                "accept UDP and TCP to port " + server.getPort() + " on " + String.join(" and ", bridges)
                        + "; with ufw, run `ufw prepend allow in on " + bridges.get(0) + " to any port "
                        + server.getPort() + "`",
                evidence.toArray(String[]::new)));
    }

    private Optional<FirewallRuleDescription> refusal(FirewallSimulator filter, String bridge, DockerNetwork network) {
        Optional<Cidr> subnet = network.subnets().stream().map(Cidr::network).findFirst();
        if (subnet.isEmpty()
                || !server.getHost().matches("[0-9.]+")
                || server.getHost().startsWith("127.")) {
            return Optional.empty();
        }
        InetAddress gateway = InetAddresses.increment(subnet.get().address());
        InetAddress to = server.getHost().equals(WILDCARD) ? gateway : InetAddresses.forString(server.getHost());
        return Stream.of(IpProtocols.UDP, IpProtocols.TCP)
                .map(protocol -> new SyntheticPacket(
                        InetAddresses.increment(gateway),
                        to,
                        protocol,
                        server.getPort(),
                        bridge,
                        "",
                        false,
                        Set.of(to)))
                .flatMap(query -> filter.refusal(query, Hook.INGRESS, Hook.PREROUTING, Hook.INPUT).stream())
                .map(FirewallSimulator.Refusal::name)
                .findFirst();
    }

    private boolean isUsed(String network) {
        return containers.stream().anyMatch(each -> networksOf(each).contains(network));
    }

    private static Set<String> networksOf(ContainerInfo.Summary container) {
        return container.networkSettings().networks().keySet();
    }
}
