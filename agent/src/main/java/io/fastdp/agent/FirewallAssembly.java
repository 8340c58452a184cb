package io.fastdp.agent;

import com.google.common.base.Suppliers;
import io.fastdp.agent.components.HostBridge;
import io.fastdp.agent.http.HttpApi;
import io.fastdp.controller.addressing.IpamIntegration;
import io.fastdp.controller.addressing.ServiceRangeReconciler;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.config.DatapathOptions;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.config.ListenAddress;
import io.fastdp.controller.config.NetworkRole;
import io.fastdp.controller.device.DeviceAddress;
import io.fastdp.controller.device.DockerBridges;
import io.fastdp.controller.gateway.HostGateway;
import io.fastdp.controller.secondary.FirewallHook;
import io.fastdp.firewall.ExternalPolicyMode;
import io.fastdp.firewall.FirewallMode;
import io.fastdp.firewall.HostRulesReconciler;
import io.fastdp.firewall.NoMasqLocalRanges;
import io.fastdp.firewall.RuleOptions;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Ipv4;
import io.fastdp.ipam.service.AllocatorService;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.Sysctl;
import io.fastdp.netlink.route.IpPrefix;
import java.net.Inet4Address;
import java.net.SocketException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the {@link HostRulesReconciler}, which maintains the host's firewall rules, and wires up its inputs. These are
 * the launch flags, the host's own addresses on the container bridge, and the address ranges that IPAM has assigned to
 * this node.
 */
final class FirewallAssembly {
    /** Containers can add addresses of any subnet. */
    private static final int MAX_BRIDGED_NETWORKS = 64;

    private static final Logger LOG = LoggerFactory.getLogger(FirewallAssembly.class);

    private FirewallAssembly() {}

    /**
     * Starts to maintain the rules in the background. Returns empty with {@code --host-rules off}.
     *
     * @param addresses the allocator, if it is on
     */
    static Optional<HostRulesReconciler> start(
            LaunchConfig config,
            PeerName self,
            NetlinkKernel kernel,
            HostBridge host,
            Optional<AllocatorService> addresses,
            ServiceRangeReconciler services,
            HttpApi api) {
        DatapathOptions options = config.datapath();
        HostRulesReconciler.recordMode(config.identity().dbPrefix(), options.rules());
        if (options.rules() == FirewallMode.OFF) {
            return Optional.empty();
        }
        HostGateway gateway = host.gateway();
        Optional<Cidr> fixed = config.ipam().fixedRange();
        DockerBridges docker = new DockerBridges(config);
        Supplier<List<Cidr>> withoutRing =
                options.masqueradeLocal() ? List::of : Suppliers.memoize(() -> NoMasqLocalRanges.read(kernel));
        Supplier<List<Cidr>> owned = () -> addresses
                .map(AllocatorService::status)
                .map(status ->
                        status.entries().isEmpty() ? withoutRing.get() : IpamIntegration.ownedRanges(status, self))
                .map(ranges -> IpamIntegration.withoutFixedRange(ranges, fixed))
                .map(ranges -> Stream.concat(
                                ranges.stream(), inFixedRange(host.attached().lastPublished(), config.ipam()).stream())
                        .toList())
                .orElse(List.of());
        HostRulesReconciler firewall = HostRulesReconciler.start(
                kernel,
                options.rules(),
                ruleOptions(config, api),
                options.hooks(),
                () -> gateway.facts(owned.get(), docker.dnsAccess())
                        .withServices(Cidr.ipv4(services.ranges()))
                        .withBridged(
                                bridgedNetworks(config.ipam(), host.attached().lastPublished()))
                        // Guests and link-local traffic use IPv6 addresses that the agent does not allocate.
                        .withIpv6Rules(config.role() != NetworkRole.PRIMARY
                                && Sysctl.hasIpv6()
                                && FirewallHook.FORWARD6.seesBridgedPackets()));
        gateway.onChange(firewall::changed);
        if (fixed.isPresent()) {
            AtomicReference<List<Cidr>> last = new AtomicReference<>(List.of());
            host.attached().follow(all -> {
                List<Cidr> now = inFixedRange(all, config.ipam());
                if (!now.equals(last.getAndSet(now))) {
                    firewall.changed();
                }
            });
        }
        return Optional.of(firewall);
    }

    /** The address range and the containers' subnets outside it, as far as the firewall sees their bridged packets. */
    private static List<IpPrefix> bridgedNetworks(LaunchConfig.Ipam ipam, List<Attachment> containers) {
        Stream<Cidr> outside = containers.stream()
                .flatMap(each -> Cidr.ipv4(each.prefixes()).stream())
                .filter(each -> ipam.range().stream().noneMatch(range -> range.contains(each.address())))
                .map(Cidr::network)
                .sorted(Comparator.comparing(Cidr::toString));
        return Ipv6Range.withDerived(Stream.concat(ipam.range().stream(), outside), ipam.ipv6())
                .map(IpPrefix::subnet)
                .distinct()
                .limit(MAX_BRIDGED_NETWORKS)
                .filter(each -> (each.isIpv6() ? FirewallHook.FORWARD6 : FirewallHook.FORWARD4).seesBridgedPackets())
                .toList();
    }

    /** The containers' addresses in the fixed range. They are local, whichever node owns their part of the ring. */
    private static List<Cidr> inFixedRange(List<Attachment> containers, LaunchConfig.Ipam ipam) {
        if (ipam.fixedRange().isEmpty()) {
            return List.of();
        }
        return containers.stream()
                .flatMap(each -> each.addressesWithGuest().stream())
                .flatMap(each -> ipam.inFixedRange(each).stream())
                .distinct()
                .sorted(Comparator.comparingLong(Ipv4::toLong))
                .map(address -> new Cidr(address, Integer.SIZE))
                .toList();
    }

    private static RuleOptions ruleOptions(LaunchConfig config, HttpApi api) {
        DatapathOptions options = config.datapath();
        // The rule for the control API is left out where possible, because every packet for this host has to pass it.
        Optional<ListenAddress> control = api.isControlBoundToLoopback()
                ? Optional.empty()
                : config.listeners().control();
        return new RuleOptions(
                options.bridge(),
                options.hooks() == ExternalPolicyMode.ON,
                options.masqueradeLocal(),
                control.isPresent() && control.get() instanceof ListenAddress.Tcp tcp
                        ? OptionalInt.of(tcp.port())
                        : OptionalInt.empty(),
                config.mesh().port(),
                options.dockerBridge().map(name -> new RuleOptions.DockerBridge(name, addressOf(name))),
                config.role() == NetworkRole.PRIMARY,
                config.mesh().tunnelRange().isPresent());
    }

    private static Optional<Inet4Address> addressOf(String device) {
        try {
            return DeviceAddress.of(device);
        } catch (SocketException e) {
            LOG.warn("Unable to read the address of {}: {}", device, e.getMessage());
            return Optional.empty();
        }
    }
}
