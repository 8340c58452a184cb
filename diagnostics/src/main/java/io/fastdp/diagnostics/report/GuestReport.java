package io.fastdp.diagnostics.report;

import com.google.common.collect.Lists;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.controller.attach.GuestPort;
import java.util.List;

/**
 * The section of an agent's report on virtual machines. Immutable.
 *
 * @param ports this node's ports that a guest can migrate to or from
 * @param moves the latest moves between any nodes, with the newest one last
 */
public record GuestReport(List<Port> ports, List<Move> moves) implements JsonRecord.Capitalized {
    public static final Section<GuestReport> SECTION = new Section<>("Guests", GuestReport.class);

    /** The state is {@code standby}, {@code active} or {@code vacant}. */
    public record Port(String name, String mac, String state) implements JsonRecord.Capitalized {
        public boolean isOnStandby() {
            return state.equals(GuestPort.State.STANDBY.code());
        }
    }

    /** Both nodes are given by their nicknames. */
    public record Move(String mac, String from, String to, long secondsAgo) implements JsonRecord.Capitalized {
        public String text() {
            return mac + " moved from " + from + " to " + to + " " + secondsAgo + " s ago";
        }
    }

    /** Returns the ports and the last move of one guest. */
    public GuestReport about(String mac) {
        return new GuestReport(
                ports.stream().filter(each -> each.mac().equals(mac)).toList(),
                Lists.reverse(moves).stream()
                        .filter(each -> each.mac().equals(mac))
                        .limit(1)
                        .toList());
    }
}
