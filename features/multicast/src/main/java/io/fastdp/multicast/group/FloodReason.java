package io.fastdp.multicast.group;

import java.util.Locale;

/** Why a node is sent the frames of all groups. */
public enum FloodReason {
    /** Its running agent has announced nothing: it lacks the flag, or is Weave Net's. */
    NOT_ANNOUNCED,
    /** Its agent is not connected to the mesh, or does not respond. */
    AGENT_AWAY,
    /** A part of its announcement has not arrived here. */
    OUT_OF_SYNC,
    /** Its agent has not heard all of its containers yet, or has lost some of their reports. */
    LEARNING,
    /** One of its containers sends IGMP or MLD queries. */
    QUERIER,
    /** One of its containers is a multicast router. */
    ROUTER,
    /** Another bridge or a network card is connected to its bridge. */
    JOINED_BRIDGE,
    /** Its containers have joined more groups than the limit. */
    TOO_MANY_GROUPS,
    /** Its containers join and leave groups faster than it may announce. */
    TOO_MANY_CHANGES,
    /** Its agent cannot listen to its containers' reports. */
    CANNOT_SNOOP;

    /** The name in the report and in metrics. */
    public String code() {
        return name().toLowerCase(Locale.ROOT);
    }
}
