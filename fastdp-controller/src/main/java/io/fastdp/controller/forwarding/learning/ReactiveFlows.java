package io.fastdp.controller.forwarding.learning;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The set of openvswitch flows that were installed on demand after a flow table miss, and that expire later ({@link
 * ReactiveFlowMatch}). The set is bounded, because a pod could otherwise create a flow for each of 65 536 EtherTypes and
 * each of many destination addresses. Frames beyond the limits are handled in user space and counted. Immutable.
 *
 * @param refused the number of frames that got no flow because a limit was reached
 * @param offender the last local sender that was refused although it had more than a few flows
 */
public record ReactiveFlows(ImmutableMap<ReactiveFlowMatch, Origin> flows, long refused, Optional<Offender> offender) {
    /** When a flow was added, and for which sender. */
    public record Origin(Duration since, MacAddress sender) {}

    /** A local sender, and when its last frame was refused. */
    public record Offender(MacAddress mac, Duration at) {}

    /** None. */
    static final ReactiveFlows NONE = new ReactiveFlows(ImmutableMap.of(), 0, Optional.empty());

    /** After this time the next frame is a miss again. */
    static final Duration LIFETIME = Duration.ofMinutes(10);

    /** The shorter lifetime of flows that drop a forged source, since the address may in fact have moved here. */
    static final Duration FORGED_LIFETIME = Duration.ofSeconds(10);

    /** The maximum number of flows for frames from the local bridge. */
    static final int LOCAL_LIMIT = 2048;

    /** The maximum number of flows for frames with a forged source. */
    static final int FORGED_LIMIT = 64;

    /** The maximum number of flows for frames from one other peer. */
    static final int PEER_LIMIT = 256;

    /** The maximum number of flows for frames from all other peers. */
    static final int REMOTE_LIMIT = 4096;

    /** A sender with fewer flows than this may use a reserve beyond each limit, so that another one cannot lock it out. */
    static final int FEW = 16;

    /** The size of that reserve. */
    static final int RESERVE = 128;

    /** Addresses of other peers' containers whose frames from our bridge are dropped. */
    public ImmutableSet<MacAddress> forged() {
        return flows.keySet().stream()
                .filter(ReactiveFlowMatch::isForged)
                .map(flow -> flow.source().value())
                .collect(ImmutableSet.toImmutableSet());
    }

    /** Adds the flow for a frame from this sender, if there is room. */
    public ReactiveFlows with(ReactiveFlowMatch flow, MacAddress sender, Duration now) {
        if (flows.containsKey(flow)) {
            return this;
        }
        int excess = excess(flow);
        if (excess >= 0) {
            boolean hasMany = flows.values().stream()
                            .filter(each -> each.sender().equals(sender))
                            .limit(FEW)
                            .count()
                    == FEW;
            if (hasMany || excess >= RESERVE || flow.isForged()) {
                boolean offends = hasMany && flow.tunnel().isEmpty() && !flow.isForged();
                return new ReactiveFlows(
                        flows, refused + 1, offends ? Optional.of(new Offender(sender, now)) : offender);
            }
        }
        return new ReactiveFlows(
                ImmutableMap.<ReactiveFlowMatch, Origin>builderWithExpectedSize(flows.size() + 1)
                        .putAll(flows)
                        .put(flow, new Origin(now, sender))
                        .buildOrThrow(),
                refused,
                offender);
    }

    /** By how many flows the limits for this kind of flow are exceeded; negative if there is room. */
    private int excess(ReactiveFlowMatch flow) {
        Optional<PeerName> sender = flow.tunnel().map(ReactiveFlowMatch.OverlayPath::source);
        int same = 0;
        int remote = 0;
        for (ReactiveFlowMatch known : flows.keySet()) {
            if (known.tunnel().isPresent()) {
                remote++;
            }
            if (known.tunnel().map(ReactiveFlowMatch.OverlayPath::source).equals(sender)
                    && known.isForged() == flow.isForged()) {
                same++;
            }
        }
        if (sender.isPresent()) {
            return Math.max(same - PEER_LIMIT, remote - REMOTE_LIMIT);
        }
        return same - (flow.isForged() ? FORGED_LIMIT : LOCAL_LIMIT);
    }

    /** Removes expired flows. */
    public ReactiveFlows expire(Duration now) {
        Map<ReactiveFlowMatch, Origin> left = new LinkedHashMap<>(flows);
        left.entrySet().removeIf(entry -> {
            Duration life = entry.getKey().isForged() ? FORGED_LIFETIME : LIFETIME;
            return entry.getValue().since().plus(life).compareTo(now) <= 0;
        });
        return left.size() == flows.size() ? this : new ReactiveFlows(ImmutableMap.copyOf(left), refused, offender);
    }
}
