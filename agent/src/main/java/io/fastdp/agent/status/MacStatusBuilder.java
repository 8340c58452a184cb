package io.fastdp.agent.status;

import com.google.common.base.Suppliers;
import com.google.common.collect.ForwardingList;
import com.google.common.collect.Lists;
import io.fastdp.agent.status.DatapathStatus.MacStatus;
import io.fastdp.agent.status.DatapathStatus.MacStatus.Origin;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.mesh.peer.PeerName;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Builds the list of known MAC addresses for {@code fastdp report}, each with the peer at which it is located. The list
 * is built and formatted lazily, since the other status pages do not read it. Pure.
 */
final class MacStatusBuilder {
    private MacStatusBuilder() {}

    /**
     * Where each address lives and, if it was learnt from frames, when the last one was seen.
     *
     * @param now uptime, the clock of the forwarding state
     * @param wallClock the same moment in wall-clock time
     */
    static List<MacStatus> of(ForwardingState state, Map<PeerName, String> nickNames, Duration now, Instant wallClock) {
        Supplier<List<MacStatus>> listed = Suppliers.memoize(() -> list(state, nickNames, now, wallClock));
        return new ForwardingList<>() {
            @Override
            protected List<MacStatus> delegate() {
                return listed.get();
            }
        };
    }

    private static List<MacStatus> list(
            ForwardingState state, Map<PeerName, String> nickNames, Duration now, Instant wallClock) {
        List<Supplier<MacStatus>> macs = new ArrayList<>();
        Function<PeerName, String> nickName = peer -> nickNames.getOrDefault(peer, "");
        PeerName self = state.self();
        state.endpoints()
                .local()
                .keySet()
                .forEach(mac -> macs.add(() -> new MacStatus(
                        mac.toString(), self.toString(), nickName.apply(self), Origin.LOCAL, Optional.empty())));
        state.endpoints()
                .remote()
                .forEach((mac, endpoint) -> macs.add(() -> new MacStatus(
                        mac.toString(),
                        endpoint.peer().toString(),
                        nickName.apply(endpoint.peer()),
                        Origin.ANNOUNCED,
                        Optional.empty())));
        state.learning()
                .macs()
                .byMac()
                .forEach((mac, entry) -> macs.add(() -> new MacStatus(
                        mac.toString(),
                        entry.location().toString(),
                        nickName.apply(entry.location()),
                        Origin.LEARNED,
                        Optional.of(wallClock.minus(now.minus(entry.lastSeen()))))));
        return Lists.transform(macs, Supplier::get);
    }
}
