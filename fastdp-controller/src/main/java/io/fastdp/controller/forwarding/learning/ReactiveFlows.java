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
 * @param since when each flow was added
 * @param refused the number of frames that got no flow because a limit was reached
 */
public record ReactiveFlows(ImmutableMap<ReactiveFlowMatch, Duration> since, long refused) {
    /** None. */
    static final ReactiveFlows NONE = new ReactiveFlows(ImmutableMap.of(), 0);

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

    /** Addresses of other peers' containers whose frames from our bridge are dropped. */
    public ImmutableSet<MacAddress> forged() {
        return since.keySet().stream()
                .filter(ReactiveFlowMatch::isForged)
                .map(flow -> flow.source().value())
                .collect(ImmutableSet.toImmutableSet());
    }

    /** Adds a flow, if there is room. */
    public ReactiveFlows with(ReactiveFlowMatch flow, Duration now) {
        if (since.containsKey(flow)) {
            return this;
        }
        if (isFull(flow)) {
            return new ReactiveFlows(since, refused + 1);
        }
        return new ReactiveFlows(
                ImmutableMap.<ReactiveFlowMatch, Duration>builderWithExpectedSize(since.size() + 1)
                        .putAll(since)
                        .put(flow, now)
                        .buildOrThrow(),
                refused);
    }

    private boolean isFull(ReactiveFlowMatch flow) {
        Optional<PeerName> sender = flow.tunnel().map(ReactiveFlowMatch.OverlayPath::source);
        int same = 0;
        int remote = 0;
        for (ReactiveFlowMatch known : since.keySet()) {
            if (known.tunnel().isPresent()) {
                remote++;
            }
            if (known.tunnel().map(ReactiveFlowMatch.OverlayPath::source).equals(sender)
                    && known.isForged() == flow.isForged()) {
                same++;
            }
        }
        if (sender.isPresent()) {
            return same >= PEER_LIMIT || remote >= REMOTE_LIMIT;
        }
        return same >= (flow.isForged() ? FORGED_LIMIT : LOCAL_LIMIT);
    }

    /** Removes expired flows. */
    public ReactiveFlows expire(Duration now) {
        Map<ReactiveFlowMatch, Duration> left = new LinkedHashMap<>(since);
        left.entrySet().removeIf(entry -> {
            Duration life = entry.getKey().isForged() ? FORGED_LIFETIME : LIFETIME;
            return entry.getValue().plus(life).compareTo(now) <= 0;
        });
        return left.size() == since.size() ? this : new ReactiveFlows(ImmutableMap.copyOf(left), refused);
    }
}
