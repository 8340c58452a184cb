package io.fastdp.controller.device;

import io.fastdp.base.json.JsonCode;
import io.fastdp.base.json.JsonRecord;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Why a node does not use one of the kernel data paths, openvswitch or VXLAN devices. Immutable.
 *
 * @param code for programs
 * @param text for the operator
 */
public record SkipReason(@JsonCode Code code, String text) implements JsonRecord.Capitalized {

    /** The causes, in the order in which they are checked. */
    public enum Code {
        /** {@code --no-fastdp} rules out both kernel data paths. */
        NO_FASTDP_FLAG,
        /** {@code --no-openvswitch} was given. */
        NO_OPENVSWITCH_FLAG,
        /** The kernel has no openvswitch module. The agent restarts when the module is loaded. */
        OPENVSWITCH_MISSING,
        /** The kernel has openvswitch, but no VXLAN for its vports. */
        OPENVSWITCH_LACKS_VXLAN,
        /** The datapath could not be created on a node that ran without one before. */
        OPENVSWITCH_SETUP_FAILED,
        /** weave-npc filters this node's packets, and would drop those of VXLAN devices. */
        WEAVE_NPC_ACTIVE,
        /** The firewall rules that show whether weave-npc is active could not be read. */
        WEAVE_NPC_UNKNOWN,
        /** Another program has bound the UDP port of the VXLAN devices. */
        VXLAN_PORT_IN_USE,
        /** The kernel cannot create VXLAN devices. */
        VXLAN_MISSING,
        /** The kernel lacks the tc modules with which VXLAN devices relay frames. */
        TC_REDIRECT_MISSING,
        /** The kernel lacks XFRM, with which VXLAN devices reject unknown senders. */
        XFRM_MISSING
    }

    /** The texts of these reasons as one line. */
    public static String describe(List<SkipReason> reasons) {
        return reasons.stream().map(SkipReason::text).collect(Collectors.joining("; "));
    }
}
