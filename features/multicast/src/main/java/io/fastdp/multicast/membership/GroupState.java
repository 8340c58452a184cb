package io.fastdp.multicast.membership;

import io.fastdp.multicast.group.Group;
import io.fastdp.multicast.membership.Message.State;
import io.fastdp.multicast.membership.Message.Version;
import io.fastdp.netlink.MacAddress;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The local subscribers of one group, and the queries that check them. Times are milliseconds.
 *
 * <p>An <i>attempt</i> is one query and the wait for its answers. It is <i>contested</i> if an IGMPv1, IGMPv2 or MLDv1
 * report is heard meanwhile, because that report may have suppressed the answers. A contested attempt proves nothing,
 * and is repeated.
 *
 * <p>A subscriber whose first report was suppressed is unknown. A <i>search</i> therefore asks all ports: before the
 * last known subscriber is removed, and when such a report is heard for a group without subscribers.
 */
final class GroupState {
    /** The uncontested searches that precede the removal of the last subscriber. */
    private static final int SEARCHES = 2;

    /** An old-version host also repeats its first report once unasked, so one timely report is no proof of an answer. */
    private static final int TIMELY_REPORTS = 2;

    private final Group group;
    private final Map<Key, Member> members = new LinkedHashMap<>();

    /** When the current attempt ends; {@link Timers#NEVER} between attempts. */
    private long attemptEnd = Timers.NEVER;

    private long earliestAttempt;
    private boolean contested;
    private boolean searching;
    private int searchesDone;
    private int contestedInARow;
    private long nextPoll;

    /** Whether the group has no known subscriber, but a report may have suppressed one. */
    private boolean doubted;

    /** Whether that subscriber could be older than what the table knows, and so already be receiving. */
    private boolean doubtedWhileLearning;

    private record Key(Port port, MacAddress mac) {}

    private static final class Member {
        final Port port;
        final MacAddress mac;
        Version version = Version.IGMP_V3_MLD_V2;
        long lastReport;
        long expiry;
        /** Whether the attempts ask this member. */
        boolean suspect;
        /** Whether the current attempt has asked it. */
        boolean asked;

        boolean left;
        /** Whether it has ignored all queries, as a host behind a firewall does. It stays until it leaves. */
        boolean deaf;

        int unanswered;
        int timelyReports;

        Member(Key key) {
            port = key.port();
            mac = key.mac();
        }

        /** Whether it may leave without a message. The version of the host's own stack is unknown. */
        boolean isPolled() {
            return !deaf && (version.suppressesReports() || port.index.equals(MembershipTable.HOST));
        }

        boolean isGone() {
            return left || unanswered >= Timers.ATTEMPTS;
        }

        void trust(long now) {
            suspect = false;
            asked = false;
            left = false;
            unanswered = 0;
            expiry = now + Timers.MEMBERSHIP;
        }
    }

    GroupState(Group group) {
        this.group = group;
    }

    int size() {
        return members.size();
    }

    boolean has(Port port, MacAddress mac) {
        return members.containsKey(new Key(port, mac));
    }

    List<MacAddress> subscribers() {
        return members.keySet().stream().map(Key::mac).sorted().toList();
    }

    /** Whether the state can be forgotten. */
    boolean isIdle() {
        return members.isEmpty() && !doubted;
    }

    /** Whether the group may have an unknown subscriber that cannot wait for the next search. */
    boolean isUnknown() {
        return doubted && (doubtedWhileLearning || contestedInARow >= Timers.ATTEMPTS);
    }

    /** A local host has reported that it is a member. */
    void onJoined(Port port, MacAddress mac, Version version, State state, long now) {
        Member member = members.computeIfAbsent(new Key(port, mac), Member::new);
        port.onReported(group);
        boolean timely = member.asked && version.suppressesReports();
        if (timely) {
            member.timelyReports++;
        }
        if (state == State.CONFIRMED || member.timelyReports >= TIMELY_REPORTS) {
            port.onAnswer(mac, group);
            member.deaf = false;
        }
        member.version = version;
        member.lastReport = now;
        member.trust(now);
        if (!member.deaf
                && !port.answers(mac, group)
                && state != State.CONFIRMED
                && member.timelyReports < TIMELY_REPORTS) {
            // Finds out whether the host answers queries, while it is certain to be a member.
            member.suspect = true;
            if (timely) {
                attemptEnd = Timers.NEVER;
                earliestAttempt = now;
            }
        }
        contested |= version.suppressesReports();
        doubted = false;
        doubtedWhileLearning = false;
        searching = false;
        searchesDone = 0;
        // All groups are polled at the same moments, so that a port's queries can be merged.
        nextPoll = (now / Timers.POLL + 1) * Timers.POLL;
    }

    /** A local host has left, or has blocked sources. */
    void onLeaving(Port port, MacAddress mac, boolean certain) {
        Member member = members.get(new Key(port, mac));
        if (member != null) {
            member.suspect = true;
            member.left |= certain;
        }
    }

    /** Whether a host is a known subscriber that has answered its latest query. */
    boolean isAnswering(Port port, MacAddress mac) {
        Member member = members.get(new Key(port, mac));
        return member != null && member.unanswered == 0;
    }

    /** A listing of a host's groups lacks this one. That is trusted only where queries and reports cannot tell. */
    void onUnlisted(Port port, MacAddress mac) {
        Member member = members.get(new Key(port, mac));
        if (member != null && member.deaf && member.version.suppressesReports()) {
            onLeaving(port, mac, true);
        }
    }

    /** A host that is not a local subscriber has sent a report that suppresses others. */
    void onForeignReport(boolean learning) {
        contested = true;
        if (members.isEmpty()) {
            doubted = true;
            doubtedWhileLearning |= learning;
        }
    }

    /** A querier has made the hosts fall back to an old version. */
    void onFallback(Version version) {
        for (Member member : members.values()) {
            member.version = member.version == Version.IGMP_V1 ? member.version : version;
        }
    }

    void onPortRemoved(Port port) {
        for (Member member : members.values()) {
            if (member.port.equals(port)) {
                member.suspect = true;
                member.left = true;
            }
        }
    }

    /** The current attempt's query has not reached a port. */
    void onUnsent(Port port) {
        members.values().stream().filter(member -> member.port.equals(port)).forEach(member -> member.asked = false);
    }

    /** Messages were lost. Members that do not report by the given time are checked. */
    void onLoss(long reportBy) {
        contested = true;
        members.values().forEach(member -> member.expiry = Math.min(member.expiry, reportBy));
    }

    /** Runs the timers, has ports ask for the group, and returns the time of the next timer. */
    long advance(long now, Collection<Port> ports) {
        if (now >= attemptEnd) {
            endAttempt(now);
        }
        long next = Timers.NEVER;
        boolean checking = doubted;
        boolean polled = false;
        for (Member member : members.values()) {
            member.suspect |= now >= member.expiry;
            checking |= member.suspect;
            polled |= member.isPolled();
            next = Math.min(next, member.expiry);
        }
        if (!checking && polled && now >= nextPoll) {
            // One member at a time, since the answers of several would suppress each other.
            members.values().stream()
                    .filter(Member::isPolled)
                    .min(Comparator.comparingLong(member -> member.lastReport))
                    .ifPresent(member -> member.suspect = true);
            checking = true;
        }
        if (checking && attemptEnd == Timers.NEVER && now >= earliestAttempt) {
            beginAttempt(now, ports);
        }
        if (attemptEnd != Timers.NEVER) {
            return attemptEnd;
        }
        return checking ? earliestAttempt : Math.min(next, polled ? nextPoll : Timers.NEVER);
    }

    private void beginAttempt(long now, Collection<Port> ports) {
        contested = false;
        searching = members.values().stream().allMatch(member -> member.left || member.unanswered > 0);
        if (searching) {
            ports.forEach(port -> port.ask(group));
        }
        long wait = Timers.ANSWER;
        for (Member member : members.values()) {
            member.asked = member.suspect;
            if (member.suspect) {
                member.port.ask(group);
                wait = member.version == Version.IGMP_V1 ? Timers.IGMP_V1_ANSWER : wait;
            }
        }
        attemptEnd = now + wait;
    }

    private void endAttempt(long now) {
        attemptEnd = Timers.NEVER;
        earliestAttempt = now + Timers.PAUSE;
        contestedInARow = contested && searching ? contestedInARow + 1 : 0;
        if (!contested && searching) {
            searchesDone++;
            doubted = false;
            doubtedWhileLearning = false;
        }
        boolean fellSilent = false;
        for (Member member : members.values()) {
            if (member.asked && !contested) {
                member.unanswered++;
                member.port.wantsListing |= member.unanswered == 1 && !member.left;
                fellSilent |= member.unanswered == 1 && member.isPolled();
            }
            member.asked = false;
            if (member.isGone() && !member.left && !member.port.answers(member.mac, group)) {
                member.deaf = true;
                // It may instead have left without a message, after other hosts had suppressed all of its answers.
                member.port.wantsListing |= member.version.suppressesReports();
                searchesDone = 0;
                member.trust(now);
            }
        }
        if (fellSilent) {
            // The others may have left as well, and their turns to be polled could be far off.
            members.values().forEach(member -> member.suspect |= member.isPolled());
        }
        removeGone(now);
    }

    private void removeGone(long now) {
        if ((contested || searchesDone < SEARCHES) && members.values().stream().allMatch(Member::isGone)) {
            return;
        }
        for (Member member : members.values()) {
            if (member.isGone() && !member.left) {
                member.port.onSilent(group, now);
            }
        }
        members.values().removeIf(Member::isGone);
    }
}
