package io.fastdp.odp;

import static io.fastdp.odp.uapi.OvsActionAttr.*;

import io.fastdp.netlink.MacAddress;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** Formats lists of flow actions in the text syntax of {@code ovs-dpctl}. Immutable. */
final class ActionFormatter {
    private static final int TPID_VLAN = 0x8100;
    private static final int VLAN_PRESENT = 0x1000;
    private static final double SAMPLE_ALL = 0xffff_ffffL;

    private final PortNames ports;
    private final KeyFormatter keys;

    ActionFormatter(PortNames ports) {
        this.ports = ports;
        keys = new KeyFormatter(false, ports);
    }

    /** The list, or {@code drop} for the empty one. */
    String format(List<Action> actions) {
        return actions.isEmpty() ? "drop" : actions.stream().map(this::format).collect(Collectors.joining(","));
    }

    private String format(Action action) {
        return switch (action) {
            case Action.Output(VportNumber port) -> ports.format(port);
            case Action.SetTunnel(TunnelKey tunnel) ->
                "set(tunnel(" + new TunnelText(true).format(tunnel, Optional.empty()) + "))";
            case Action.Set(FlowKey key) -> "set(" + keys.format(key) + ")";
            case Action.SetMasked(FlowKey key, FlowKey mask) -> "set(" + keys.format(key, mask) + ")";
            case Action.Userspace userspace -> userspace(userspace);
            case Action.Ct(Conntrack ct) -> ConntrackText.format(ct);
            case Action.CtClear _ -> "ct_clear";
            case Action.Sample sample -> sample(sample);
            case Action.Clone clone -> "clone(" + format(clone.actions()) + ")";
            case Action.CheckPacketLength check ->
                "check_pkt_len(size=" + check.length() + ",gt(" + format(check.ifGreater()) + "),le("
                        + format(check.otherwise()) + "))";
            case Action.DecTtl dec -> "dec_ttl(le_1(" + format(dec.ifExpired()) + "))";
            case Action.PushVlan push -> pushVlan(push);
            case Action.PopVlan _ -> "pop_vlan";
            case Action.Recirc(int id) -> "recirc(" + KeyField.hex(Integer.toUnsignedLong(id)) + ")";
            case Action.Hash hash -> hash(hash);
            case Action.PushMpls(int entry, int etherType) -> "push_mpls(" + mpls(entry, etherType) + ")";
            case Action.PopMpls(int etherType) -> "pop_mpls(eth_type=0x" + Integer.toHexString(etherType) + ")";
            case Action.AddMpls(int entry, int etherType, int flags) ->
                "add_mpls(" + mpls(entry, etherType) + (flags == 0 ? "" : ",flags=0x" + Integer.toHexString(flags))
                        + ")";
            case Action.Trunc(int maxLength) -> "trunc(" + Integer.toUnsignedString(maxLength) + ")";
            case Action.Meter(int id) -> "meter(" + Integer.toUnsignedString(id) + ")";
            case Action.ExplicitDrop(int reason) -> "drop(reason=" + Integer.toUnsignedString(reason) + ")";
            case Action.PushEth(MacAddress src, MacAddress dst) -> "push_eth(src=" + src + ",dst=" + dst + ")";
            case Action.PopEth _ -> "pop_eth";
            case Action.PushNsh(FlowKey.Nsh header) -> "push_nsh(0x" + header.attributes() + ")";
            case Action.PopNsh _ -> "pop_nsh";
            case Action.Psample(int group, HexBytes cookie) ->
                "psample(group=" + Integer.toUnsignedString(group) + (cookie.isEmpty() ? "" : ",cookie=0x" + cookie)
                        + ")";
            case Action.Unknown(int attribute, HexBytes payload) -> "action" + attribute + "(0x" + payload + ")";
        };
    }

    private String userspace(Action.Userspace action) {
        StringBuilder text = new StringBuilder("userspace(pid=").append(Integer.toUnsignedString(action.portId()));
        if (!action.userData().isEmpty()) {
            text.append(",userdata(").append(action.userData()).append(')');
        }
        if (action.withActions()) {
            text.append(",actions");
        }
        action.egressTunnelPort()
                .ifPresent(port -> text.append(",tunnel_out_port=").append(ports.format(port)));
        return text.append(')').toString();
    }

    private String sample(Action.Sample sample) {
        double percent = 100.0 * Integer.toUnsignedLong(sample.probability()) / SAMPLE_ALL;
        return String.format(Locale.ROOT, "sample(sample=%.1f%%,actions(%s))", percent, format(sample.actions()));
    }

    private static String mpls(int entry, int etherType) {
        return MplsText.format(entry, -1) + ",eth_type=0x" + Integer.toHexString(etherType);
    }

    private static String pushVlan(Action.PushVlan push) {
        String tpid = push.tpid() == TPID_VLAN ? "" : String.format("tpid=0x%04x,", push.tpid());
        String cfi = (push.tci() & VLAN_PRESENT) != 0 ? "" : ",cfi=0";
        return "push_vlan(" + tpid + "vid=" + (push.tci() & 0xfff) + ",pcp=" + (push.tci() >>> 13 & 7) + cfi + ")";
    }

    private static String hash(Action.Hash hash) {
        String basis = Integer.toUnsignedString(hash.basis());
        return switch (hash.algorithm()) {
            case OVS_HASH_ALG_L4 -> "hash(l4(" + basis + "))";
            case OVS_HASH_ALG_SYM_L4 -> "hash(sym_l4(" + basis + "))";
            default -> "hash(alg" + Integer.toUnsignedString(hash.algorithm()) + "(" + basis + "))";
        };
    }
}
