package io.fastdp.controller.forwarding;

import io.fastdp.controller.forwarding.learning.FlowLines;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** Formats effects as text, one line each. */
public final class EffectText {
    public final List<String> lines = new ArrayList<>();

    public void run(Effect any) {
        switch (any) {
            case Effect.SendFrame effect -> lines.add("frame -> " + FlowLines.actions(effect.actions()));
            case Effect.SendHeartbeat effect ->
                lines.add("heartbeat " + effect.neighbour().connectionUid() + " -> "
                        + FlowLines.actions(effect.actions()));
            case Effect.Acknowledge effect -> lines.add("acknowledge " + effect.connection());
            case Effect.Establish effect ->
                lines.add(
                        "establish " + effect.connection() + " " + effect.peer().nickName());
            case Effect.OfferKey effect -> {
                String first = HexFormat.of().toHexDigits(effect.offer().toArray()[0]);
                lines.add("offer key " + first + " to " + effect.connection());
            }
            case Effect.RenewKey effect -> lines.add("renew key " + effect.connection());
            case Effect.Fail effect -> lines.add("fail " + effect.connection() + " " + effect.reason());
            case Effect.OpenVxlanPort effect -> lines.add("open vxlan port " + effect.udpPort());
            case Effect.CloseVxlanPort effect -> lines.add("close vxlan port " + effect.udpPort());
            case Effect.ReportHeartbeats effect -> lines.add("heard " + effect.count() + " of " + effect.connection());
            case Effect.OpenSleevePort _ -> lines.add("open sleeve port");
            case Effect.OpenBridgePort _ -> lines.add("open bridge port");
            case Effect.Announce effect ->
                lines.add(
                        "announce " + effect.local().keySet().stream().sorted().toList());
            case Effect.LogMtu effect -> lines.add("mtu " + effect.mtu() + " by " + effect.connection());
            case Effect.Log effect -> lines.add(effect.level() + " " + effect.text());
        }
    }
}
