package io.fastdp.firewall.table;

import static io.fastdp.netlink.nft.NftHook.FORWARD;
import static io.fastdp.netlink.nft.NftHook.INPUT;
import static io.fastdp.netlink.nft.NftHook.OUTPUT;
import static io.fastdp.netlink.nft.NftHook.POSTROUTING;
import static io.fastdp.netlink.nft.NftHook.PREROUTING;

import com.google.common.base.Preconditions;
import com.google.common.collect.ImmutableSet;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftChange;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.TableChanges;
import java.util.Locale;

/**
 * The registry of the priorities of the agent's base chains. The chains of one hook run from the lowest priority to the
 * highest, and in an undefined order if their priorities are equal. The entries of each layer are in that order.
 */
public enum HookPriority {
    /** Before any chain that may forward a packet. */
    OFFLOAD(AgentTable.OFFLOAD, Layer.DEVICE_INGRESS, -20_000),
    /** Before the ingress filters of firewalls, which tunnelled packets do not meet either. */
    DIRECT_INGRESS(AgentTable.DIRECT, Layer.DEVICE_INGRESS, -10_000),
    SOURCES_ON_PORT(AgentTable.SOURCES, Layer.DEVICE_INGRESS, 0),
    DIRECT_EGRESS(AgentTable.DIRECT, Layer.DEVICE_EGRESS, 0),
    PROBE_REPLIES(AgentTable.PROBES, Layer.DEVICE_EGRESS, 0),

    SECONDARY_FRAMES(AgentTable.SECONDARY, Layer.BRIDGE, -500, INPUT),
    /** Before the source guard. */
    DIRECT_RENEWALS(AgentTable.DIRECT_ON_BRIDGE, Layer.BRIDGE, -500, PREROUTING),
    /** Before the bridge's own conntrack (-200) and br_netfilter (0). */
    DIRECT_UPLINK(AgentTable.DIRECT_ON_BRIDGE, Layer.BRIDGE, -450, PREROUTING),
    /** Before the chains that note a frame's addresses. */
    SHARES(AgentTable.SHARES, Layer.BRIDGE, -430, PREROUTING),
    /** Before the chains that would report the port's frames as forged. */
    STANDBY(AgentTable.STANDBY, Layer.BRIDGE, -420, PREROUTING),
    /** Before br_netfilter, so that conntrack never sees a refused frame. */
    SUBNETS(AgentTable.SUBNETS, Layer.BRIDGE, -410, PREROUTING, INPUT, POSTROUTING),
    /** Before the table of network policies. The bridge learns a source address after all chains. */
    SOURCES(AgentTable.SOURCES, Layer.BRIDGE, -400, PREROUTING, INPUT),
    POLICY_SOURCES(AgentTable.POLICY, Layer.BRIDGE, -300, PREROUTING),
    GUEST_MTU(AgentTable.GUEST_MTU, Layer.BRIDGE, -260, PREROUTING),
    /** After the checks of the source, and before br_netfilter. */
    GATEWAY(AgentTable.GATEWAY, Layer.BRIDGE, -250, PREROUTING),
    /** The usual priority of a bridge's filter. At 0, a chain gets no packets if br_netfilter is loaded. */
    POLICY_UNROUTED(AgentTable.POLICY, Layer.BRIDGE, -200, FORWARD),
    REFLECTED(AgentTable.REFLECTED, Layer.BRIDGE, -200, FORWARD),
    FLOWS_ON_BRIDGE(AgentTable.FLOWS, Layer.BRIDGE, 190, FORWARD),
    EBPF_ON_BRIDGE(AgentTable.EBPF_ON_BRIDGE, Layer.BRIDGE, 200, FORWARD),
    /** After the rules of other programs, and before br_netfilter, which ends the hook. */
    DIRECT_EXIT(AgentTable.DIRECT_ON_BRIDGE, Layer.BRIDGE, Integer.MAX_VALUE - 1, POSTROUTING),

    /** Before reassembly (-400), conntrack (-200) and the rules of other programs. */
    SECONDARY_FIRST(AgentTable.SECONDARY, Layer.IP, -500, PREROUTING, INPUT, FORWARD),
    /** Before reassembly, the raw table (-300) and conntrack, so that a dropped copy costs little. */
    MULTICAST(AgentTable.MULTICAST, Layer.IP, -450, OUTPUT),
    /** After reassembly, and before conntrack and NAT. */
    WIREGUARD(AgentTable.WIREGUARD, Layer.IP, -350, PREROUTING),
    /** After reassembly, and before conntrack. */
    IPSEC_SOURCES(AgentTable.IPSEC, Layer.IP, -340, PREROUTING),
    /** Before conntrack. */
    JOINED(AgentTable.JOINED, Layer.IP, -310, PREROUTING),
    /** Before conntrack. */
    ROUTED_RANGE_TRANSIT(AgentTable.ROUTED_RANGE, Layer.IP, -300, PREROUTING),
    /** The earliest priority that the kernel accepts for a NAT chain. */
    IPSEC_NAT(AgentTable.IPSEC, Layer.IP, -199, PREROUTING, INPUT, OUTPUT, POSTROUTING),
    /** Before the NAT chains of other programs, because the first translation skips the remaining ones. */
    FLOWS_PASSED(AgentTable.FLOWS, Layer.IP, -198, POSTROUTING),
    /** After conntrack, and before the mangle table (-150), whose rules may change the mark. */
    EBPF_COPIES(AgentTable.EBPF, Layer.IP, -195, PREROUTING),
    /** After conntrack, and before NAT. */
    CONNTRACK(AgentTable.CONNTRACK, Layer.IP, -190, PREROUTING),
    /** After the DNAT of other programs (-100). */
    GATEWAY_NAT(AgentTable.GATEWAY, Layer.IP, -90, PREROUTING),
    /** After DNAT, and before all filters. */
    FLOWS_TRIED(AgentTable.FLOWS, Layer.IP, -20, FORWARD, OUTPUT),
    HOST_ONLY(AgentTable.HOST_ONLY, Layer.IP, -10, FORWARD),
    /** After DNAT (-100), and before the host's own filter (0). */
    POLICY_EGRESS(AgentTable.POLICY, Layer.IP, -10, FORWARD, OUTPUT),
    /** After DNAT, and before the policies, so that a refused source is not reported as a blocked one. */
    ROUTED(AgentTable.ROUTED, Layer.IP, -8, FORWARD),
    POLICY_INGRESS(AgentTable.POLICY, Layer.IP, -5, FORWARD, OUTPUT),
    HOST_FILTER(AgentTable.HOST_RULES, Layer.IP, 0, INPUT, FORWARD),
    /** After DNAT, and before source NAT. The forward hook serves only kernels before Linux 5.5. */
    PORTS_OUT(AgentTable.PORTS, Layer.IP, 90, FORWARD, POSTROUTING),
    /** Before masquerading. */
    ROUTED_RANGE_NAT(AgentTable.ROUTED_RANGE, Layer.IP, NftChain.SOURCE_NAT - 1, POSTROUTING),
    HOST_NAT(AgentTable.HOST_RULES, Layer.IP, NftChain.SOURCE_NAT, POSTROUTING),
    /** After IPVS, so that the addresses of Services do not count as the node's. */
    POLICY_TO_NODE(AgentTable.POLICY, Layer.IP, 110, INPUT),
    /** After IPVS, so that a Service may have the number of a guarded port. */
    PORTS_IN(AgentTable.PORTS, Layer.IP, 120, INPUT),
    /** After the filters and IPVS. */
    FLOWS_TO_NODE(AgentTable.FLOWS, Layer.IP, 190, INPUT),
    /** After the host's filter and source NAT, so that the chain sees what the VXLAN socket would get. */
    VXLAN_SENDERS(AgentTable.VXLAN, Layer.IP, 200, INPUT),
    /** After the filters. A packet that a later chain drops never reaches the eBPF programs. */
    EBPF(AgentTable.EBPF, Layer.IP, 200, FORWARD),
    /** After the check of the sender. */
    SPLIT_HORIZON(AgentTable.SPLIT_HORIZON, Layer.IP, 210, INPUT),
    /** After the rules of other programs. */
    SECONDARY_LAST(AgentTable.SECONDARY, Layer.IP, 10_000, PREROUTING, FORWARD),
    /** After all rules that translate or reroute a packet in these hooks. */
    CLEARTEXT(AgentTable.IPSEC, Layer.IP, Integer.MAX_VALUE, INPUT, FORWARD, OUTPUT);

    /** The temporary tables of {@code fastdp drops} precede all usual chains in every layer, including reassembly. */
    public static final int SAMPLING = -1000;

    /** A set of hooks. The families {@code ip}, {@code ip6} and {@code inet} share theirs. */
    enum Layer {
        DEVICE_INGRESS,
        DEVICE_EGRESS,
        BRIDGE,
        IP
    }

    final AgentTable table;
    final Layer layer;
    final int priority;

    /** Empty for a device's layer, which has only one. */
    final ImmutableSet<NftHook> hooks;

    HookPriority(AgentTable table, Layer layer, int priority, NftHook... hooks) {
        this.table = table;
        this.layer = layer;
        this.priority = priority;
        this.hooks = ImmutableSet.copyOf(hooks);
    }

    /** A base chain that is named after its hook. */
    public NftChain chain(NftHook hook) {
        return chain(hook, hook.name().toLowerCase(Locale.ROOT));
    }

    /** A base chain that accepts by default. The hook must be registered here. */
    public NftChain chain(NftHook hook, String name) {
        Preconditions.checkArgument(hooks.contains(hook), "%s is not registered for the hook %s", this, hook);
        return NftChain.accepting(hook, priority, name);
    }

    /** Adds a base chain on a device. */
    public NftChange addDeviceChain(TableChanges to, String name, String device) {
        return switch (layer) {
            case DEVICE_INGRESS -> to.addIngressChain(name, device, priority);
            case DEVICE_EGRESS -> to.addEgressChain(name, device, priority);
            case BRIDGE, IP -> throw new IllegalStateException(this + " is not registered for a device");
        };
    }
}
