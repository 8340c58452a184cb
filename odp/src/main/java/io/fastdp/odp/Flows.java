package io.fastdp.odp;

import static io.fastdp.odp.uapi.OvsUapi.*;

import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.generic.GenericNetlink;
import io.fastdp.netlink.generic.GenericRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Installs, dumps and deletes the flows of Open vSwitch datapaths (family {@code ovs_flow}). Thread-safe.
 *
 * <p>Changes are sent to the kernel in batches. A refused change does not stop the others, and is returned as a
 * {@link FlowFailure}. An exception means that the outcome of some changes is unknown; all of them may be retried.
 */
public final class Flows {
    private static final int OMIT_ALL = OVS_UFID_F_OMIT_KEY | OVS_UFID_F_OMIT_MASK | OVS_UFID_F_OMIT_ACTIONS;

    private final GenericNetlink netlink;

    Flows(GenericNetlink netlink) {
        this.netlink = netlink;
    }

    /**
     * Installs flows. One that has the identity of an installed flow replaces its actions atomically and keeps its counters.
     *
     * @return those refused; {@link FlowFailure.Reason#OVERLAP} if another flow matches the key
     */
    public List<FlowFailure> put(DatapathIndex dp, List<FlowPut> flows) throws NetlinkException {
        // No CREATE flag: to this family it means "must not exist".
        List<FlowFailure> failures = FlowFailure.of(
                netlink.batch("install flows in datapath " + dp, requests(OVS_CMD_NEW, dp, flows)),
                FlowFailure.Reason.OVERLAP);
        return failures.isEmpty() ? failures : withoutReplaced(dp, flows, failures);
    }

    /**
     * Newer kernels (6.1.2 and later) treat a NEW for a flow with the same UFID as an overlap unless its match covers
     * the EtherType, because they compare the key as sent with the masked one. SET compares only the UFID.
     */
    private List<FlowFailure> withoutReplaced(DatapathIndex dp, List<FlowPut> flows, List<FlowFailure> failures)
            throws NetlinkException {
        List<FlowFailure> doubtful = failures.stream()
                .filter(failure -> failure.reason() == FlowFailure.Reason.OVERLAP
                        && flows.get(failure.index()).ufid().isPresent())
                .toList();
        List<FlowFailure> refused = replace(
                dp, doubtful.stream().map(failure -> flows.get(failure.index())).toList());
        Set<Integer> replaced = new HashSet<>();
        doubtful.forEach(failure -> replaced.add(failure.index()));
        refused.forEach(failure -> replaced.remove(doubtful.get(failure.index()).index()));
        return failures.stream()
                .filter(failure -> !replaced.contains(failure.index()))
                .toList();
    }

    /**
     * Replaces the actions of flows that are installed, atomically and keeping their counters. Faster than {@link #put} for
     * flows that are known to be there.
     *
     * @param flows identified by their UFID, or without one by the key of the match. The match of a flow with a UFID is
     *     ignored, so a UFID must never be used for two matches
     * @return those refused; {@link FlowFailure.Reason#ABSENT} if there is no such flow
     */
    public List<FlowFailure> replace(DatapathIndex dp, List<FlowPut> flows) throws NetlinkException {
        return FlowFailure.of(
                netlink.batch("replace actions of flows in datapath " + dp, requests(OVS_CMD_SET, dp, flows)),
                FlowFailure.Reason.ABSENT);
    }

    private static List<GenericRequest> requests(int command, DatapathIndex dp, List<FlowPut> flows) {
        return flows.stream().map(flow -> request(command, dp, flow)).toList();
    }

    private static GenericRequest request(int command, DatapathIndex dp, FlowPut flow) {
        return OvsRequests.flow(command, 0, dp, attributes -> FlowCodec.put(flow, attributes));
    }

    private static GenericRequest byUfid(int command, DatapathIndex dp, Ufid ufid) {
        return OvsRequests.flow(command, 0, dp, attributes -> FlowCodec.putUfid(ufid, attributes));
    }

    private static GenericRequest byKey(int command, DatapathIndex dp, FlowMatch match) {
        return OvsRequests.flow(command, 0, dp, attributes -> attributes.nest(OVS_FLOW_ATTR_KEY, match::writeKey));
    }

    /**
     * Deletes flows that have a UFID.
     *
     * @return those refused; {@link FlowFailure.Reason#ABSENT} if there is no such flow
     */
    public List<FlowFailure> delete(DatapathIndex dp, List<Ufid> ufids) throws NetlinkException {
        return deleteAll(dp, ufids.stream().map(ufid -> byUfid(OVS_CMD_DEL, dp, ufid)));
    }

    private List<FlowFailure> deleteAll(DatapathIndex dp, Stream<GenericRequest> requests) throws NetlinkException {
        return FlowFailure.of(
                netlink.batch("delete flows of datapath " + dp, requests.toList()), FlowFailure.Reason.ABSENT);
    }

    /**
     * Deletes flows that have no UFID. Their identity is the key exactly as it was sent when they were installed.
     *
     * @return those refused; {@link FlowFailure.Reason#ABSENT} if there is no such flow
     */
    public List<FlowFailure> deleteByMatch(DatapathIndex dp, List<FlowMatch> matches) throws NetlinkException {
        return deleteAll(dp, matches.stream().map(match -> byKey(OVS_CMD_DEL, dp, match)));
    }

    /**
     * Changes the identity of installed flows. The kernel has no command for that, so each flow is absent for some
     * microseconds.
     *
     * @param flows of a dump; one that has gone meanwhile is installed again
     * @param identity the new UFID of each, asked for once and in order; absent: the key of its match
     * @return those that the kernel refused, which are then not installed
     */
    public List<FlowFailure> identify(DatapathIndex dp, List<Flow> flows, Function<Flow, Optional<Ufid>> identity)
            throws NetlinkException {
        List<GenericRequest> requests = new ArrayList<>(2 * flows.size());
        for (Flow flow : flows) {
            FlowPut put = new FlowPut(flow.match().installable(), flow.actions(), identity.apply(flow));
            Optional<Ufid> old = flow.ufid();
            requests.add(old.isPresent() ? byUfid(OVS_CMD_DEL, dp, old.get()) : byKey(OVS_CMD_DEL, dp, flow.match()));
            requests.add(request(OVS_CMD_NEW, dp, put));
        }
        return FlowFailure.of(netlink.batch("identify flows of datapath " + dp, requests), FlowFailure.Reason.OVERLAP)
                .stream()
                .filter(failure -> failure.index() % 2 == 1)
                .map(failure -> new FlowFailure(failure.index() / 2, failure.reason(), failure.error()))
                .toList();
    }

    /** Deletes all flows. Every packet is a miss afterwards; to change flows, {@link #put} over them instead. */
    public void flush(DatapathIndex dp) throws NetlinkException {
        netlink.request("flush flows of datapath " + dp, OvsRequests.flow(OVS_CMD_DEL, 0, dp, attributes -> {}));
    }

    /** All flows with everything about them. While flows are being installed one can be missed or seen twice. */
    public List<Flow> dump(DatapathIndex dp) throws NetlinkException {
        String operation = "dump flows of datapath " + dp;
        SharedParts shared = new SharedParts();
        List<FlowCodec.Entry> entries = OvsRequests.decode(
                operation,
                netlink.dump(operation, OvsRequests.flow(OVS_CMD_GET, 0, dp, attributes -> {})),
                message -> shared.of(FlowCodec.read(message)));
        List<Flow> flows = new ArrayList<>(entries.size());
        for (FlowCodec.Entry entry : entries) {
            if (entry.complete()) {
                flows.add(entry.flow());
            } else {
                // Its actions did not fit into the dump's buffer, so it is read again, unless it is deleted by now.
                again(dp, entry.flow()).ifPresent(flows::add);
            }
        }
        return flows;
    }

    /** Lets the flows of one dump share equal actions and fields. Most differ only in their Ethernet addresses. */
    private static final class SharedParts {
        private final Map<List<Action>, List<Action>> actions = new HashMap<>();
        private final Map<FlowMatch.Field, FlowMatch.Field> fields = new HashMap<>();

        FlowCodec.Entry of(FlowCodec.Entry entry) {
            Flow flow = entry.flow();
            List<FlowMatch.Field> match = new ArrayList<>(flow.match().fields());
            match.replaceAll(field -> field.key() instanceof FlowKey.Ethernet ? field : first(fields, field));
            return new FlowCodec.Entry(
                    new Flow(new FlowMatch(match), first(actions, flow.actions()), flow.ufid(), flow.stats()),
                    entry.complete());
        }

        private static <T> T first(Map<T, T> seen, T value) {
            return seen.computeIfAbsent(value, Function.identity());
        }
    }

    private Optional<Flow> again(DatapathIndex dp, Flow flow) throws NetlinkException {
        Optional<Ufid> ufid = flow.ufid();
        return ufid.isPresent() ? get(dp, ufid.get()) : get(dp, flow.match());
    }

    /** Identity and counters of all flows: a fifth of the data, and much faster. */
    public List<FlowSummary> dumpTerse(DatapathIndex dp) throws NetlinkException {
        String operation = "dump flow counters of datapath " + dp;
        return OvsRequests.decode(operation, netlink.dump(operation, terse(dp)), FlowCodec::readTerse);
    }

    /**
     * Like {@link #dumpTerse}, without holding all flows in memory. A flawed dump fails instead of being retried.
     *
     * @param flows gets each as it arrives, and must not use this client
     */
    public void forEachTerse(DatapathIndex dp, Consumer<FlowSummary> flows) throws NetlinkException {
        netlink.stream(
                "dump flow counters of datapath " + dp, terse(dp), reply -> flows.accept(FlowCodec.readTerse(reply)));
    }

    private static GenericRequest terse(DatapathIndex dp) {
        return OvsRequests.flow(OVS_CMD_GET, 0, dp, attributes -> attributes.u32(OVS_FLOW_ATTR_UFID_FLAGS, OMIT_ALL));
    }

    /** The flow with this UFID, if there is one. */
    public Optional<Flow> get(DatapathIndex dp, Ufid ufid) throws NetlinkException {
        return get("get flow " + ufid + " of datapath " + dp, byUfid(OVS_CMD_GET, dp, ufid));
    }

    /** The flow without UFID that was installed with exactly this key, if there is one. */
    public Optional<Flow> get(DatapathIndex dp, FlowMatch match) throws NetlinkException {
        return get("get flow " + match + " of datapath " + dp, byKey(OVS_CMD_GET, dp, match));
    }

    private Optional<Flow> get(String operation, GenericRequest request) throws NetlinkException {
        return NetlinkCalls.ifPresent(
                () -> OvsRequests.one(operation, netlink.query(operation, request), FlowCodec::read)
                        .flow(),
                Errno.ENOENT);
    }
}
