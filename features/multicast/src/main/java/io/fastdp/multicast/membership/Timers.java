package io.fastdp.multicast.membership;

/** The intervals of the membership table, in milliseconds, and how often it repeats a query. */
final class Timers {
    static final long NEVER = Long.MAX_VALUE;

    /** How long the table waits for the answer to a query. */
    static final long ANSWER = Query.RESPONSE_MILLIS + 150;

    /** How much of that time the caller may use up before the query leaves. */
    static final long SENDING = 50;

    /** The wait for the answer of an IGMPv1 host, which ignores the response time in a query. */
    static final long IGMP_V1_ANSWER = 10_000 + ANSWER;

    /** The pause between the end of that wait and the next query. */
    static final long PAUSE = 500;

    /** The number of unanswered queries after which a host counts as having no membership. */
    static final int ATTEMPTS = 3;

    /** The interval of the queries for a group whose subscribers may leave without a message. */
    static final long POLL = 2_000;

    /**
     * The interval of a port's general queries. They only repair lost reports, and are rare because the answers are
     * flooded to all nodes.
     */
    static final long REFRESH = 240_000;

    /** How long a membership lasts without a report before it is checked. */
    static final long MEMBERSHIP = REFRESH + 5_000;

    /** The interval of the queries for the groups of a host that has fallen silent. */
    static final long SILENT_POLL = 5_000;

    /** How long a querier or router counts as present: RFC 3376's group membership interval. */
    static final long ROUTER = 260_000;

    /** The least time between two attempts to fit all groups into the table. */
    static final long RECOUNT = 5_000;

    /** The least time between two listings of containers' groups, outside the learning. */
    static final long LISTING = 2_000;

    /** The interval of the listings that find subscribers whose reports a firewall drops. */
    static final long AUDIT = 10_000;

    private Timers() {}
}
