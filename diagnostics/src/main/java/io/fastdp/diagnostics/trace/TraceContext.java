package io.fastdp.diagnostics.trace;

import com.google.common.collect.Sets;
import io.fastdp.controller.attach.ContainerDevice;
import io.fastdp.controller.config.IsolatedSubnets;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.diagnostics.doctor.reading.NodeTrafficBlockFinder;
import io.fastdp.diagnostics.packetpath.FirewallSimulator;
import io.fastdp.diagnostics.packetpath.HostFault;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * A snapshot of the node's state that determines the path of one connection: devices, routes, firewall rules, peers and
 * network policies. {@code fastdp trace} predicts the path from it. Immutable.
 *
 * @param source the endpoint that opens the connection
 * @param target the destination after service translation; the requested destination if it is not a service
 * @param pods all pods on this node
 * @param host the host's devices and tables
 * @param rules the host's firewall
 * @param traffic finds the firewall rules that drop traffic between nodes
 * @param agent what the agent reports
 * @param policies the verdict of network policies on the connection
 * @param direct what direct routing does with the packet
 */
record TraceContext(
        TracedConnection question,
        Source source,
        Target target,
        List<ContainerDevice> pods,
        Host host,
        FirewallSimulator rules,
        NodeTrafficBlockFinder traffic,
        Agent agent,
        Policies policies,
        DirectRoute direct) {

    /** Returns a copy without the remote policy verdict, for when the destination node reports that itself. */
    TraceContext withoutRemotePolicies() {
        Policies here = new Policies(
                policies.known(),
                policies.blockedHere(),
                Optional.empty(),
                policies.summary(),
                policies.dnsBlocked(),
                policies.failure());
        return new TraceContext(question, source, target, pods, host, rules, traffic, agent, here, direct);
    }

    /** Whether this is a node of Kubernetes, by the rules of kube-proxy or by a verdict of the policies. */
    boolean isKubernetes() {
        return rules.hasServices() || policies.known();
    }

    TraceContext with(Host other) {
        return new TraceContext(question, source, target, pods, other, rules, traffic, agent, policies, direct);
    }

    TraceContext with(DirectRoute other) {
        return new TraceContext(question, source, target, pods, host, rules, traffic, agent, policies, other);
    }

    boolean isForService() {
        return !target.service().isEmpty();
    }

    /** Returns whether the requested destination is a service without endpoints. */
    boolean isForServiceWithoutEndpoints() {
        return isForService() && target.backends().isEmpty() && target.ip().equals(question.destination());
    }

    /** Returns the local pods at which the packet may arrive. A service chooses one for each connection. */
    List<ContainerDevice> destinationPods() {
        return pods.stream()
                .filter(pod -> target.pod().equals(Optional.of(pod))
                        || target.backends().stream()
                                .anyMatch(backend -> pod.addresses().contains(backend.getAddress())))
                .toList();
    }

    /**
     * The endpoint that opens the connection.
     *
     * @param name the name to display
     * @param pod empty if the source is this host or outside it
     * @param hop the source's next hop; empty if it has no route
     */
    record Source(String name, Optional<ContainerDevice> pod, Optional<Hop> hop, Optional<OutsideClient> outside) {
        /** Whether the observation is of a packet that the source gets. */
        boolean receives(ObservedPath.Observation seen) {
            if (outside.isPresent()) {
                return outside.get().receives(seen);
            }
            return seen.place().site() == (pod.isPresent() ? CapturePoint.Site.SOURCE : CapturePoint.Site.NODE)
                    && !seen.place().outgoing();
        }
    }

    /**
     * The next hop of a packet.
     *
     * @param device the output device
     * @param isRunning whether that device is up and has a carrier
     * @param address the address of the next hop
     * @param mac its MAC address, if the neighbour table has a valid entry
     * @param source the source address that the route selects
     */
    record Hop(
            String device,
            boolean isRunning,
            InetAddress address,
            Optional<MacAddress> mac,
            Optional<InetAddress> source) {
        Hop withoutMac() {
            return new Hop(device, isRunning, address, Optional.empty(), source);
        }
    }

    /**
     * The actual destination of the connection.
     *
     * @param service what translates the requested address, such as {@code iptables}; blank if it is not a service
     * @param rule the iptables rule that translates it; blank if there is none
     * @param backends all backends of the service; empty if it is not a service
     * @param pod the destination pod, if it is on this node
     * @param returnHop that pod's next hop towards the source
     */
    record Target(
            InetSocketAddress address,
            String name,
            String service,
            String rule,
            List<InetSocketAddress> backends,
            Optional<ContainerDevice> pod,
            Optional<Hop> returnHop) {
        InetAddress ip() {
            return address.getAddress();
        }
    }

    /**
     * The state of this host.
     *
     * @param bridge the name of the container bridge
     * @param own the host's addresses
     * @param ports the bridge's port for the MAC addresses of the packet's ends and next hops
     * @param neighbours the bridge's neighbour entries for those ends and next hops
     * @param hop the next hop towards the target
     * @param refusal why the host does not route the packet to the target
     * @param replyFault why the host does not route the reply, if the packet leaves the pod network
     * @param filtersBridge whether the IP firewall sees bridged packets (br_netfilter)
     * @param flow the datapath flow that matches the frame; empty without a datapath
     * @param hasDatapath whether frames for other nodes pass through a datapath
     */
    record Host(
            String name,
            String bridge,
            List<Link> links,
            Set<InetAddress> own,
            Map<MacAddress, String> ports,
            Map<InetAddress, MacAddress> neighbours,
            Optional<Hop> hop,
            Optional<HostFault> refusal,
            Optional<HostFault> replyFault,
            boolean filtersBridge,
            Optional<MatchingFlow> flow,
            boolean hasDatapath) {

        Host withReplyFault(Optional<HostFault> fault) {
            return new Host(
                    name, bridge, links, own, ports, neighbours, hop, refusal, fault, filtersBridge, flow, hasDatapath);
        }

        /** Returns a copy that also counts these addresses as its own. */
        Host answeringAt(Set<InetAddress> more) {
            Set<InetAddress> all = Set.copyOf(Sets.union(own, more));
            return new Host(
                    name,
                    bridge,
                    links,
                    all,
                    ports,
                    neighbours,
                    hop,
                    refusal,
                    replyFault,
                    filtersBridge,
                    flow,
                    hasDatapath);
        }

        /** Returns whether the datapath itself serves as the bridge. */
        boolean isDatapathTheBridge() {
            return link(bridge).filter(link -> link.isOfKind("openvswitch")).isPresent();
        }

        /** Returns the bridge port for a remote MAC address: its node's tunnel device, or the router port. */
        String portTo(MacAddress mac) {
            return Optional.ofNullable(ports.get(mac))
                    .filter(DeviceNames::isTunnel)
                    .orElse(DeviceNames.ROUTER_PORT);
        }

        /** Returns the bridge port for a remote IP address. */
        String portTo(InetAddress address) {
            return Optional.ofNullable(neighbours.get(address))
                    .map(this::portTo)
                    .orElse(DeviceNames.ROUTER_PORT);
        }

        /**
         * Returns the port on which frames from a remote address arrive, or empty if it is an unknown tunnel device.
         */
        Optional<String> portFrom(InetAddress address, boolean fast) {
            return fast && link(DeviceNames.TUNNEL_PARENT).isPresent()
                    ? Optional.of(portTo(address)).filter(DeviceNames::isTunnel)
                    : Optional.of(DeviceNames.ROUTER_PORT);
        }

        /** Returns whether a device is running and is a port of the bridge. */
        boolean forwardsBy(String port) {
            Optional<LinkIndex> master = link(port).filter(Link::isRunning).flatMap(Link::master);
            return master.isPresent() && master.equals(link(bridge).map(Link::index));
        }

        Optional<Link> link(String device) {
            return links.stream().filter(link -> link.name().equals(device)).findFirst();
        }
    }

    /**
     * A datapath flow that matches the packet.
     *
     * @param identity the flow's id in the datapath
     * @param outputs the names of its output vports
     */
    record MatchingFlow(String identity, List<String> outputs) {}

    /**
     * What the agent reports about the target.
     *
     * @param trouble why the agent could not be queried; empty if it responded
     * @param owner the node that has the target; empty if it is this node or unknown
     * @param connection the connection over which that node is reached
     * @param relays the nodes between this one and the owner, in order
     */
    record Agent(
            Optional<Trouble> trouble,
            Optional<Owner> owner,
            Optional<PathToPeer> connection,
            List<Relay> relays,
            IsolatedSubnets isolation) {
        /** The owner's name to display; blank if it is unknown. */
        String ownerName() {
            return owner.map(Owner::nickname).orElse("");
        }

        /** The address of the next node. */
        Optional<InetAddress> peer() {
            return connection.map(PathToPeer::address);
        }
    }

    /**
     * Why a query to the agent failed.
     *
     * @param isAbsent whether no agent is running, as opposed to one that is slow or has responded with an error
     */
    record Trouble(String what, boolean isAbsent) {}

    /**
     * Another node.
     *
     * @param name its peer name in the mesh
     * @param nickname the name to display
     */
    record Owner(String name, String nickname) {}

    /**
     * A connection to another node.
     *
     * @param peer the directly connected peer, which relays frames for other nodes
     * @param address that peer's underlay address
     * @param port its mesh port, if this node opened the connection
     * @param own this host's address as that peer sees it
     * @param overlay {@code fastdp} or {@code sleeve}; blank if it is unknown
     * @param device the local device through which the peer is reached
     * @param wireGuard the peer's {@code host:port} outside the tunnel, if the connection runs inside WireGuard
     * @param whyNoTunnel why NAT traversal has not connected this node to the destination's, if it is trying
     */
    record PathToPeer(
            String peer,
            InetAddress address,
            OptionalInt port,
            Optional<InetAddress> own,
            boolean established,
            String overlay,
            boolean encrypted,
            String device,
            Optional<String> wireGuard,
            Optional<String> whyNoTunnel) {
        /** The name of the overlay that uses VXLAN. */
        static final String FAST = "fastdp";

        boolean isFast() {
            return overlay.equals(FAST);
        }

        boolean isInWireGuard() {
            return device.equals(DeviceNames.WIREGUARD);
        }
    }

    /**
     * The verdict of network policies.
     *
     * @param known whether the agent evaluates policies
     * @param blockedHere the reason, if this node drops the packet
     * @param blockedThere the reason, if the destination node drops the packet
     * @param summary why this node lets the packet pass
     * @param dnsBlocked says that policies keep the source from the cluster's DNS server, if they do
     * @param failure why the agent gave no verdict, although this node may enforce policies
     */
    record Policies(
            boolean known,
            Optional<String> blockedHere,
            Optional<String> blockedThere,
            String summary,
            Optional<String> dnsBlocked,
            Optional<String> failure) {
        static Policies withoutVerdict(Optional<String> failure) {
            return new Policies(false, Optional.empty(), Optional.empty(), "", Optional.empty(), failure);
        }

        /** A verdict of which only the reason for a drop on this node is known. */
        static Policies blocking(Optional<String> reason) {
            return new Policies(reason.isPresent(), reason, Optional.empty(), "", Optional.empty(), Optional.empty());
        }
    }

    Optional<MacAddress> destinationMac() {
        return Optional.ofNullable(host.neighbours().get(target.ip()));
    }
}
