package io.fastdp.agent.status;

import com.google.common.collect.Lists;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.RouterReport.MacOwner;
import io.fastdp.diagnostics.report.RouterReport.Origin;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Builds the list of known MAC addresses for {@code fastdp report}, each with the peer at which it is located. The list
 * formats each entry only when it is read. Pure.
 */
final class MacStatusBuilder {
    private static final Optional<Origin> LOCAL = Optional.of(Origin.LOCAL);
    private static final Optional<Origin> ANNOUNCED = Optional.of(Origin.ANNOUNCED);

    private record Location(MacAddress mac, PeerName peer, Optional<Origin> origin, Duration lastSeen) {}

    private MacStatusBuilder() {}

    /**
     * Where each address lives and, if it was learnt from frames, when the last one was seen.
     *
     * @param now uptime, the clock of the forwarding state
     * @param wallClock the same moment in wall-clock time
     */
    static List<MacOwner> of(ForwardingState state, Map<PeerName, String> nickNames, Duration now, Instant wallClock) {
        List<Location> macs = new ArrayList<>();
        state.endpoints().local().keySet().forEach(mac -> macs.add(new Location(mac, state.self(), LOCAL, now)));
        state.endpoints().remote().forEach((mac, at) -> macs.add(new Location(mac, at.peer(), ANNOUNCED, now)));
        state.learning()
                .macs()
                .byMac()
                .forEach((mac, at) -> macs.add(new Location(mac, at.location(), Optional.empty(), at.lastSeen())));
        return Lists.transform(
                macs,
                each -> new MacOwner(
                        each.mac.toString(),
                        each.peer.toString(),
                        nickNames.getOrDefault(each.peer, ""),
                        each.origin.isPresent() ? AgentReport.NO_TIME : time(wallClock.minus(now.minus(each.lastSeen))),
                        each.origin));
    }

    /** RFC 3339 as Go prints it: nanoseconds without trailing zeros. */
    static String time(Instant instant) {
        return DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(instant.atOffset(ZoneOffset.UTC));
    }
}
