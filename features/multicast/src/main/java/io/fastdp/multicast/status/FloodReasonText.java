package io.fastdp.multicast.status;

import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.multicast.group.FloodReason;
import io.fastdp.multicast.group.Subscription;
import java.util.Arrays;

/**
 * Describes to people why a node is sent all multicast groups although snooping is on. Each description suits one node
 * as well as several. Pure.
 */
public final class FloodReasonText {
    private FloodReasonText() {}

    /** Returns a clause without a final full stop. */
    public static String of(FloodReason reason) {
        return switch (reason) {
            case NOT_ANNOUNCED -> "the agent runs without --multicast-snooping, or is Weave Net";
            case AGENT_AWAY -> "the agent is not connected or does not respond";
            case OUT_OF_SYNC -> "the announced groups have not all arrived yet";
            case LEARNING -> "the agent is still learning the containers' groups";
            case QUERIER -> "a container sends IGMP or MLD queries";
            case ROUTER -> "a container is a multicast router";
            case JOINED_BRIDGE -> "another bridge or a network card is attached to the bridge";
            case TOO_MANY_GROUPS -> "the containers have joined more than " + Subscription.MAX_GROUPS + " groups";
            case TOO_MANY_CHANGES -> "the containers join and leave groups faster than the agent may announce";
            case CANNOT_SNOOP -> "the agent cannot listen to the containers' IGMP and MLD reports";
        };
    }

    /** Whether the reason is a fault of the node, rather than a choice of its operator or a passing state. */
    public static boolean isFault(FloodReason reason) {
        return reason == FloodReason.CANNOT_SNOOP || reason == FloodReason.TOO_MANY_GROUPS;
    }

    /** What the operator can do on the affected node, so that it is sent only its own groups. */
    public static String toDo(FloodReason reason) {
        return switch (reason) {
            case NOT_ANNOUNCED -> "start the agent there with --multicast-snooping (MULTICAST_SNOOPING=1)";
            case AGENT_AWAY -> "start or restart the agent there";
            case OUT_OF_SYNC, LEARNING -> "wait a minute; if this lasts, read the agent's log on that node";
            case QUERIER, ROUTER ->
                "nothing if that container must see all groups; otherwise stop its multicast routing or its querier";
            case JOINED_BRIDGE -> "nothing if the machines on that bridge need the network; otherwise detach it";
            case TOO_MANY_GROUPS ->
                "run 'ip maddr' in the containers to find the one with many groups, and spread the subscribers over"
                        + " more nodes";
            case TOO_MANY_CHANGES ->
                "wait a minute; if this lasts, find the container that keeps joining new groups with 'ip maddr'";
            case CANNOT_SNOOP ->
                "read the error in the agent's log; the agent needs a Linux bridge, CAP_NET_RAW and packet sockets";
        };
    }

    /** Like {@link #of}, for a reason's code. A code that only a newer version knows is returned as it is. */
    public static String ofCode(String code) {
        return Arrays.stream(FloodReason.values())
                .filter(reason -> reason.code().equals(code))
                .findFirst()
                .map(FloodReasonText::of)
                .orElseGet(() -> LogMessageFormatter.singleLine(code));
    }
}
