package io.fastdp.controller.datapath.openvswitch;

import io.fastdp.base.concurrent.MonotonicTime;
import io.fastdp.controller.kernel.ProgrammerCounters;
import io.fastdp.controller.kernel.ProgrammerCounters.Count;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.odp.DatapathIndex;
import io.fastdp.odp.Flow;
import io.fastdp.odp.FlowFailure;
import io.fastdp.odp.FlowMatch;
import io.fastdp.odp.FlowText;
import io.fastdp.odp.OdpClient;
import io.fastdp.odp.Ufid;
import io.fastdp.odp.Vport;
import io.fastdp.odp.VportNumber;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;

/**
 * Removes flows that other programs put into the agent's datapath, and logs each once, so that their owner can move
 * them to a datapath of their own. Confined to one thread.
 *
 * <p>All of them are removed, even those that match no traffic of containers today: the datapath has no priorities, so
 * a frame may hit either of two overlapping flows, and a foreign flow may block one that the agent needs later.
 */
final class ForeignFlowRemover {
    /**
     * The maximum number of flows that are logged, so that a program that adds flows in a loop does not fill the log.
     */
    static final int MAX_LOGGED = 50;

    private final OdpClient odp;
    private final DatapathIndex datapath;
    private final ProgrammerCounters counters;
    private final Logger log;
    private final Set<FlowMatch> logged = new HashSet<>();

    ForeignFlowRemover(OdpClient odp, DatapathIndex datapath, ProgrammerCounters counters, Logger log) {
        this.odp = odp;
        this.datapath = datapath;
        this.counters = counters;
        this.log = log;
    }

    void remove(List<Flow> flows) throws NetlinkException {
        if (flows.isEmpty()) {
            return;
        }
        log(flows);
        List<Ufid> ufids = new ArrayList<>();
        List<FlowMatch> matches = new ArrayList<>();
        for (Flow flow : flows) {
            flow.ufid().ifPresentOrElse(ufids::add, () -> matches.add(flow.match()));
        }
        List<FlowFailure> failures = new ArrayList<>();
        if (!ufids.isEmpty()) {
            failures.addAll(odp.flows().delete(datapath, ufids));
        }
        if (!matches.isEmpty()) {
            failures.addAll(odp.flows().deleteByMatch(datapath, matches));
        }
        failures.removeIf(failure -> failure.reason() == FlowFailure.Reason.ABSENT);
        for (FlowFailure failure : failures) {
            counters.add(Count.FAILED, 1);
            log.warn(
                    "Unable to remove a foreign flow from the datapath: {}",
                    failure.error().getMessage());
        }
        counters.add(Count.FOREIGN, (long) flows.size() - failures.size());
    }

    private void log(List<Flow> flows) throws NetlinkException {
        List<Flow> unlogged = flows.stream()
                .filter(flow ->
                        logged.size() < MAX_LOGGED && logged.add(flow.match().normalised()))
                .toList();
        if (unlogged.isEmpty()) {
            return;
        }
        Map<VportNumber, String> names = new HashMap<>();
        for (Vport vport : odp.vports().list(datapath)) {
            names.put(vport.number(), vport.name());
        }
        FlowText text = FlowText.brief().withPortNames(names).at(MonotonicTime.now());
        for (Flow flow : unlogged) {
            log.warn(
                    "Removing a flow that another program put into our datapath (flows of others need a datapath of"
                            + " their own): {}",
                    text.format(flow));
        }
        if (logged.size() == MAX_LOGGED) {
            log.warn("Further such flows are removed without logging; fastdp_foreign_flows_total counts them");
        }
    }
}
