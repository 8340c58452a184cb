package io.fastdp.multicast.membership;

import io.fastdp.multicast.group.Group;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.LinkIndex;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;

/** The membership table's state of one container's bridge port, or of the host itself. Times are milliseconds. */
final class Port {
    /** Above this number, one general query replaces those for single groups. Linux queues only 32 MLD queries. */
    private static final int MAX_SPECIFIC_QUERIES = 8;

    private static final int MAX_ANSWERING = 64;
    private static final int MAX_SILENT_GROUPS = 64;

    final LinkIndex index;

    /** Until when a querier counts as present behind the port. */
    long querierUntil;

    /** The same for a multicast router. */
    long routerUntil;

    /** Whether the container's groups should be read from its kernel. */
    boolean wantsListing;

    /** When the periodic audit last chose this port. */
    long audited;

    /** The groups whose subscribers fell silent without a leave, in the order in which they are next asked for. */
    private final SequencedSet<Group> silent = new LinkedHashSet<>();

    private long nextSilentPoll;

    private final Set<Stack> answering = new HashSet<>();
    private final Set<Group> askedIpv4 = new LinkedHashSet<>();
    private final Set<Group> askedIpv6 = new LinkedHashSet<>();
    private int generalQueriesLeft = Timers.ATTEMPTS;
    private long nextGeneralQuery;
    private long earliestGeneralQuery;
    private boolean learning;

    /** The IPv4 or IPv6 stack of one host. A firewall may admit the queries of only one of them. */
    private record Stack(MacAddress mac, boolean ipv4) {}

    /** A new port is asked at once, since a container may bring memberships with it. */
    Port(LinkIndex index) {
        this.index = index;
    }

    /** Asks for all memberships, which count as unknown until the answers are due. */
    void learn() {
        learning = true;
        askAll();
    }

    /** Starts a series of general queries. */
    void askAll() {
        generalQueriesLeft = Timers.ATTEMPTS;
        nextGeneralQuery = earliestGeneralQuery;
    }

    boolean isLearning() {
        return learning;
    }

    /** Brings the next general query forward. */
    void refreshBy(long time) {
        nextGeneralQuery = Math.min(nextGeneralQuery, time);
    }

    /** Whether a host has ever answered a query of the group's IP version, so that its silence has a meaning. */
    boolean answers(MacAddress mac, Group group) {
        return answering.contains(new Stack(mac, group.isIpv4()));
    }

    void onAnswer(MacAddress mac, Group group) {
        if (answering.size() < MAX_ANSWERING) {
            answering.add(new Stack(mac, group.isIpv4()));
        }
    }

    /** A host has joined a group that it does not report, so its silence no longer has a meaning. */
    void onUnreported(MacAddress mac, Group group) {
        answering.remove(new Stack(mac, group.isIpv4()));
    }

    /**
     * A subscriber was removed for its silence. It may be a paused guest, which resumes without a report, so the port
     * is asked for the group until it answers. Unanswered queries cause no traffic between nodes.
     */
    void onSilent(Group group, long now) {
        if (silent.isEmpty()) {
            nextSilentPoll = now + Timers.SILENT_POLL;
        }
        if (silent.add(group) && silent.size() > MAX_SILENT_GROUPS) {
            silent.removeFirst();
        }
    }

    /** A host has reported a group. If that ends a silence, its other groups are back too. */
    void onReported(Group group) {
        if (silent.remove(group)) {
            askAll();
        }
    }

    /** Asks for one group only, since any answer leads to a general query. */
    private void pollSilent(long now) {
        Group group = silent.getFirst();
        silent.addLast(group);
        ask(group);
        nextSilentPoll = now + Timers.SILENT_POLL;
    }

    /** Has the next call of {@link #advance} ask for a group. */
    void ask(Group group) {
        Set<Group> asked = group.isIpv4() ? askedIpv4 : askedIpv6;
        if (asked.size() <= MAX_SPECIFIC_QUERIES) {
            asked.add(group);
        }
    }

    /** Adds the queries that are due to a list, and returns the time of the next timer. */
    long advance(long now, List<Query> queries) {
        if (!silent.isEmpty() && now >= nextSilentPoll) {
            pollSilent(now);
        }
        boolean general = now >= nextGeneralQuery && isGeneralQueryDue(now);
        flush(true, askedIpv4, general, queries);
        flush(false, askedIpv6, general, queries);
        querierUntil = querierUntil > now ? querierUntil : 0;
        routerUntil = routerUntil > now ? routerUntil : 0;
        long expiry =
                Math.min(querierUntil > 0 ? querierUntil : Timers.NEVER, routerUntil > 0 ? routerUntil : Timers.NEVER);
        return Math.min(Math.min(nextGeneralQuery, expiry), silent.isEmpty() ? Timers.NEVER : nextSilentPoll);
    }

    private boolean isGeneralQueryDue(long now) {
        if (generalQueriesLeft == 0) {
            // The answers to a series of queries are in. The offset keeps the ports from being refreshed all at once.
            learning = false;
            generalQueriesLeft = 1;
            nextGeneralQuery = now + Timers.REFRESH - Timers.POLL - Math.floorMod(index.value() * 7_919L, 30_000);
            return false;
        }
        generalQueriesLeft--;
        // Late in the learning, so that continual losses do not cause continual listings.
        wantsListing |= learning && generalQueriesLeft == 0;
        earliestGeneralQuery = now + Timers.ANSWER + Timers.PAUSE;
        nextGeneralQuery = earliestGeneralQuery;
        return true;
    }

    private void flush(boolean ipv4, Set<Group> asked, boolean general, List<Query> queries) {
        if (general || asked.size() > MAX_SPECIFIC_QUERIES) {
            queries.add(new Query(index, ipv4, Optional.empty()));
        } else {
            asked.forEach(group -> queries.add(new Query(index, ipv4, Optional.of(group))));
        }
        asked.clear();
    }
}
