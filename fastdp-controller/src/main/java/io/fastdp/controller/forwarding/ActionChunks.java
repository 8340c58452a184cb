package io.fastdp.controller.forwarding;

import io.fastdp.odp.Action;
import io.fastdp.odp.FlowKey;
import io.fastdp.odp.FlowMatch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Splits the actions of a broadcast to many peers into lists that the kernel accepts. A netlink attribute holds 64 KiB,
 * and one copy over IPv6 takes 88 bytes. Pure.
 */
public final class ActionChunks {
    /** This leaves room for an output to each local container. */
    static final int MAX_TUNNELS = 512;

    /** The distance between the recirculation ids of a chain. The marks of {@link ContainerPorts.Direct} are smaller. */
    private static final int CHAIN_STEP = 0x100;

    private ActionChunks() {}

    /**
     * Passes on the flows that run these actions for a match. That is usually one, and otherwise a chain, in which each
     * flow recirculates the frame to the next. The last one comes first, so that no frame is recirculated into a miss.
     */
    public static void forEachFlow(FlowMatch match, List<Action> actions, BiConsumer<FlowMatch, List<Action>> flows) {
        List<List<Action>> chunks = of(actions);
        if (chunks.size() == 1) {
            flows.accept(match, actions);
            return;
        }
        int first =
                match.key(FlowKey.RecircId.class).map(FlowKey.RecircId::bits).orElse(0);
        for (int i = chunks.size() - 1; i >= 0; i--) {
            int id = first + i * CHAIN_STEP;
            List<Action> link = new ArrayList<>(chunks.get(i));
            if (i + 1 < chunks.size()) {
                link.add(new Action.Recirc(id + CHAIN_STEP));
            }
            flows.accept(match.withExact(new FlowKey.RecircId(id)), link);
        }
    }

    /** Returns at least one list. Each further one begins by setting a tunnel, so it does not depend on the earlier ones. */
    public static List<List<Action>> of(List<Action> actions) {
        if (actions.size() <= MAX_TUNNELS) {
            return List.of(actions);
        }
        List<List<Action>> chunks = new ArrayList<>();
        int start = 0;
        int tunnels = 0;
        for (int i = 0; i < actions.size(); i++) {
            if (actions.get(i) instanceof Action.SetTunnel && ++tunnels > MAX_TUNNELS) {
                chunks.add(actions.subList(start, i));
                start = i;
                tunnels = 1;
            }
        }
        chunks.add(actions.subList(start, actions.size()));
        return Collections.unmodifiableList(chunks);
    }
}
