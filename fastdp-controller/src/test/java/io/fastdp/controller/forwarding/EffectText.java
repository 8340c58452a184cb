package io.fastdp.controller.forwarding;

import io.fastdp.controller.forwarding.learning.FlowLines;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** Formats effects as text, one line each. */
public final class EffectText {
    public final List<String> lines = new ArrayList<>();

    public void run(Effect any) {
        if (any instanceof Effect.SendFrame effect) {
            lines.add("frame -> " + FlowLines.actions(effect.actions()));
        } else if (any instanceof Effect.SendHeartbeat effect) {
            lines.add("heartbeat " + effect.neighbour().connectionUid() + " -> " + FlowLines.actions(effect.actions()));
        } else if (any instanceof Effect.Acknowledge effect) {
            lines.add("acknowledge " + effect.connection());
        } else if (any instanceof Effect.Establish effect) {
            lines.add("establish " + effect.connection() + " " + effect.peer().nickName());
        } else if (any instanceof Effect.OfferKey effect) {
            String first = HexFormat.of().toHexDigits(effect.offer().toArray()[0]);
            lines.add("offer key " + first + " to " + effect.connection());
        } else if (any instanceof Effect.RenewKey effect) {
            lines.add("renew key " + effect.connection());
        } else if (any instanceof Effect.Fail effect) {
            lines.add("fail " + effect.connection() + " " + effect.reason());
        } else if (any instanceof Effect.OpenVxlanPort effect) {
            lines.add("open vxlan port " + effect.udpPort());
        } else if (any instanceof Effect.CloseVxlanPort effect) {
            lines.add("close vxlan port " + effect.udpPort());
        } else if (any instanceof Effect.ReportHeartbeats effect) {
            lines.add("heard " + effect.count() + " of " + effect.connection());
        } else if (any instanceof Effect.OpenSleevePort) {
            lines.add("open sleeve port");
        } else if (any instanceof Effect.OpenBridgePort) {
            lines.add("open bridge port");
        } else if (any instanceof Effect.Announce effect) {
            lines.add("announce " + effect.local().keySet().stream().sorted().toList());
        } else if (any instanceof Effect.LogMtu effect) {
            lines.add("mtu " + effect.mtu() + " by " + effect.connection());
        } else if (any instanceof Effect.Log effect) {
            lines.add(effect.level() + " " + effect.text());
        } else {
            throw new AssertionError("not expected: " + any);
        }
    }
}
