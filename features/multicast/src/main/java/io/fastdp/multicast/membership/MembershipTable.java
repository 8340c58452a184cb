package io.fastdp.multicast.membership;

import com.google.common.collect.ImmutableSetMultimap;
import io.fastdp.multicast.group.FloodReason;
import io.fastdp.multicast.group.Group;
import io.fastdp.multicast.group.LocalMembers;
import io.fastdp.multicast.group.Subscription;
import io.fastdp.multicast.membership.Message.GroupRecord;
import io.fastdp.multicast.membership.Message.QuerierSeen;
import io.fastdp.multicast.membership.Message.Report;
import io.fastdp.multicast.membership.Message.State;
import io.fastdp.multicast.membership.Message.Version;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.LinkIndex;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Tracks which hosts on this node's bridge have joined which groups, and decides which queries to send. A membership
 * begins with the first report. It ends only when the host has left, its port is gone, or it has stopped answering
 * queries that no other report can have suppressed. Not thread-safe.
 *
 * <p>The caller passes in all messages that have arrived, then calls {@link #advance} and sends the queries. In that
 * order, a delay of the caller cannot make a host look silent. Times count from any fixed moment in the past.
 */
public final class MembershipTable {
    /** Stands for the host's own interface on the bridge, which is always among the ports. */
    public static final LinkIndex HOST = LinkIndex.NONE;

    /** The most pairs of a group and a subscriber. */
    static final int MAX_MEMBERSHIPS = 16 * Subscription.MAX_GROUPS;

    /** Bounds the groups without subscribers, which the reports of other nodes bring into the table. */
    private static final int MAX_TRACKED_GROUPS = 2 * Subscription.MAX_GROUPS;

    /** The timers run at most this often, in milliseconds, since each run visits the whole table. */
    private static final long RESOLUTION = 20;

    /** The most containers that one audit lists, since no reports are read meanwhile. */
    private static final int AUDITED_PORTS = 16;

    private final Map<LinkIndex, Port> ports = new LinkedHashMap<>();
    private final Map<Group, GroupState> groups = new HashMap<>();
    private int joinedGroups;
    private int memberships;
    private boolean foreignPort;

    /** Whether a port's general queries are still looking for memberships that the table may have missed. */
    private boolean learning;

    private boolean unknownGroup;

    /** When to ask again for the memberships that did not fit; {@link Timers#NEVER} if all did. */
    private long recountAt = Timers.NEVER;

    private long earliestRecount;
    private boolean recounting;

    private long earliestListing;
    private long nextAudit = Timers.AUDIT;
    private long earliestRun;
    private long nextRun;
    private boolean membersChanged;
    private LocalMembers published = LocalMembers.UNKNOWN;

    /** Creates a table that knows only the host, and has yet to ask it. */
    public MembershipTable() {
        ports.put(HOST, new Port(HOST));
        learn();
    }

    /**
     * Replaces the list of the bridge's ports.
     *
     * @param containers the ports of containers that can pass frames
     * @param foreign whether the bridge has a port that leads neither to a container nor to other nodes
     */
    public void setPorts(Set<LinkIndex> containers, boolean foreign) {
        foreignPort = foreign;
        for (Iterator<Port> each = ports.values().iterator(); each.hasNext(); ) {
            Port port = each.next();
            if (!port.index.equals(HOST) && !containers.contains(port.index)) {
                each.remove();
                groups.values().forEach(group -> group.onPortRemoved(port));
                runSoon();
            }
        }
        for (LinkIndex index : containers) {
            if (!ports.containsKey(index)) {
                ports.put(index, new Port(index));
                runSoon();
            }
        }
    }

    /** Messages may have been missed. The node needs all groups until every port has been asked again. */
    public void onLoss(Duration now) {
        long reportBy = now.toMillis() + Timers.ATTEMPTS * (Timers.ANSWER + Timers.PAUSE);
        groups.values().forEach(group -> group.onLoss(reportBy));
        learn();
    }

    /** A MAC address has appeared behind a port. Its host may have joined groups elsewhere. */
    public void onNewHost(LinkIndex behind) {
        Port port = ports.get(behind);
        if (port != null) {
            port.askAll();
            runSoon();
        }
    }

    private void learn() {
        learning = true;
        ports.values().forEach(Port::learn);
        runSoon();
    }

    /** A message has arrived from a container or from the host. One from an unlisted port counts as foreign. */
    public void onLocal(LinkIndex from, MacAddress sender, Message message, Duration time) {
        Port port = ports.get(from);
        if (port == null) {
            onForeign(message, time);
            return;
        }
        long now = time.toMillis();
        runSoon();
        switch (message) {
            case Report report -> {
                report.records().forEach(each -> onRecord(port, sender, report.version(), each, now));
                port.routerUntil = report.fromRouter() ? now + Timers.ROUTER : port.routerUntil;
            }
            case QuerierSeen query -> {
                port.querierUntil = now + Timers.ROUTER;
                onQuery(query);
            }
            case Message.GuestArrived _ -> {
                // The guest was receiving a moment ago, so the node needs all groups until it has answered.
                learning = true;
                port.learn();
            }
            case Message.RouterSeen _ -> port.routerUntil = now + Timers.ROUTER;
        }
    }

    /**
     * The containers whose groups the caller should now read without queries and pass to {@link #onListed}, if it can.
     * The table asks for that shortly before the learning ends, when a subscriber falls silent, and periodically.
     */
    public Set<LinkIndex> takeListingRequests(Duration now) {
        Set<LinkIndex> requests = new HashSet<>();
        for (Port port : ports.values()) {
            if (port.wantsListing && (port.isLearning() || now.toMillis() >= earliestListing)) {
                port.wantsListing = false;
                requests.add(port.index);
            }
        }
        requests.remove(HOST);
        earliestListing = requests.isEmpty() ? earliestListing : now.toMillis() + Timers.LISTING;
        return requests;
    }

    /** These are all the addresses that a container's interface has joined, whether or not it answers queries. */
    public void onListed(LinkIndex from, MacAddress member, List<InetAddress> addresses, Duration now) {
        Port port = ports.get(from);
        if (port == null) {
            return;
        }
        Report all = Report.ofCurrent(addresses);
        Set<Group> joined = all.records().stream().map(GroupRecord::group).collect(Collectors.toSet());
        groups.forEach((group, state) -> {
            if (!joined.contains(group)) {
                state.onUnlisted(port, member);
            }
        });
        joined.stream()
                .filter(group ->
                        !groups.containsKey(group) || !groups.get(group).isAnswering(port, member))
                .forEach(group -> port.onUnreported(member, group));
        List<GroupRecord> unknown = joined.stream()
                .filter(group -> !isMember(group, port, member))
                .map(group -> new GroupRecord(group, State.JOINED))
                .toList();
        // The container's version is unknown, so the table does not count on a leave.
        onLocal(from, member, new Report(Version.IGMP_V2_MLD_V1, unknown, all.fromRouter()), now);
    }

    private void onRecord(Port port, MacAddress sender, Version version, GroupRecord record, long now) {
        GroupState group = groups.get(record.group());
        if (record.state() == State.LEFT || record.state() == State.BLOCKED) {
            if (group != null) {
                group.onLeaving(port, sender, record.state() == State.LEFT);
            }
            onRoomPossible();
            return;
        }
        if (!isMember(record.group(), port, sender)) {
            boolean first = group == null || group.size() == 0;
            if (memberships >= MAX_MEMBERSHIPS || (first && joinedGroups >= Subscription.MAX_GROUPS)) {
                recountAt = Math.min(recountAt, now + Timers.REFRESH);
                return;
            }
            joinedGroups += first ? 1 : 0;
            memberships++;
            membersChanged = true;
        }
        groups.computeIfAbsent(record.group(), GroupState::new).onJoined(port, sender, version, record.state(), now);
    }

    private boolean isMember(Group group, Port port, MacAddress mac) {
        GroupState state = groups.get(group);
        return state != null && state.has(port, mac);
    }

    private void onRoomPossible() {
        if (recountAt != Timers.NEVER) {
            recountAt = earliestRecount;
        }
    }

    /** A message has arrived from another node or through a foreign port. The containers have heard it too. */
    public void onForeign(Message message, Duration now) {
        if (message instanceof QuerierSeen query) {
            onQuery(query);
        } else if (message instanceof Report report && report.version().suppressesReports()) {
            for (GroupRecord record : report.records()) {
                if (record.state() == State.JOINED) {
                    onForeignReport(record.group(), now);
                }
            }
        }
    }

    private void onForeignReport(Group group, Duration now) {
        if (groups.size() >= MAX_TRACKED_GROUPS && !groups.containsKey(group)) {
            onLoss(now);
            return;
        }
        GroupState state = groups.computeIfAbsent(group, GroupState::new);
        state.onForeignReport(learning);
        if (state.size() == 0) {
            runSoon();
        }
    }

    private void onQuery(QuerierSeen query) {
        if (query.version().suppressesReports()) {
            groups.forEach((group, state) -> {
                if (group.isIpv4() == query.ipv4()) {
                    state.onFallback(query.version());
                }
            });
            runSoon();
        }
    }

    /** The kernel has not delivered a query, so the lack of an answer means nothing. */
    public void onUnsent(Query query) {
        Port port = ports.get(query.port());
        if (port != null) {
            groups.values().forEach(group -> group.onUnsent(port));
        }
    }

    /** The queries that {@link #advance} returned have left. If that took long, the timers wait for their answers. */
    public void onSent(Duration now) {
        if (now.toMillis() > earliestRun + Timers.SENDING) {
            earliestRun = now.toMillis() + Timers.ANSWER;
            nextRun = Math.max(nextRun, earliestRun);
        }
    }

    private void runSoon() {
        nextRun = earliestRun;
    }

    /** When {@link #advance} has work to do, unless a message arrives before. */
    public Duration nextTimer() {
        return Duration.ofMillis(nextRun);
    }

    /** Runs the timers that are due, and returns the queries to send now. */
    public List<Query> advance(Duration time) {
        long now = time.toMillis();
        if (now < nextRun) {
            return List.of();
        }
        long next = advanceGroups(now);
        if (now >= recountAt) {
            recountAt = Timers.NEVER;
            earliestRecount = now + Timers.RECOUNT;
            recounting = true;
            learn();
        }
        if (now >= nextAudit) {
            audit(now);
        }
        List<Query> queries = new ArrayList<>();
        learning = false;
        for (Port port : ports.values()) {
            next = Math.min(next, port.advance(now, queries));
            learning |= port.isLearning();
        }
        recounting &= learning;
        earliestRun = now + RESOLUTION;
        nextRun = Math.max(earliestRun, Math.min(next, Math.min(recountAt, nextAudit)));
        return Collections.unmodifiableList(queries);
    }

    /** Has the host's groups read from the kernel, and those of the containers whose turn it is. */
    private void audit(long now) {
        nextAudit = now + Timers.AUDIT;
        Objects.requireNonNull(ports.get(HOST)).refreshBy(now);
        ports.values().stream()
                .filter(port -> !port.index.equals(HOST))
                .sorted(Comparator.comparingLong(port -> port.audited))
                .limit(AUDITED_PORTS)
                .forEach(port -> {
                    port.audited = now;
                    port.wantsListing = true;
                });
    }

    private long advanceGroups(long now) {
        long next = Timers.NEVER;
        int before = memberships;
        memberships = 0;
        joinedGroups = 0;
        unknownGroup = false;
        for (Iterator<GroupState> each = groups.values().iterator(); each.hasNext(); ) {
            GroupState group = each.next();
            next = Math.min(next, group.advance(now, ports.values()));
            memberships += group.size();
            joinedGroups += group.size() > 0 ? 1 : 0;
            unknownGroup |= group.isUnknown();
            if (group.isIdle()) {
                each.remove();
            }
        }
        if (memberships < before) {
            membersChanged = true;
            onRoomPossible();
        }
        return next;
    }

    /** The current memberships. The same object is returned until they change. */
    public LocalMembers members() {
        Optional<FloodReason> flood = floodReason();
        if (membersChanged) {
            ImmutableSetMultimap.Builder<Group, MacAddress> members = ImmutableSetMultimap.builder();
            groups.forEach((group, state) -> members.putAll(group, state.subscribers()));
            published = new LocalMembers(members.orderKeysBy(Group::compareTo).build(), flood);
            membersChanged = false;
        } else if (!flood.equals(published.flood())) {
            published = new LocalMembers(published.members(), flood);
        }
        return published;
    }

    /** Of several reasons, the most lasting one. */
    private Optional<FloodReason> floodReason() {
        if (foreignPort) {
            return Optional.of(FloodReason.JOINED_BRIDGE);
        }
        if (ports.values().stream().anyMatch(port -> port.routerUntil > 0)) {
            return Optional.of(FloodReason.ROUTER);
        }
        if (ports.values().stream().anyMatch(port -> port.querierUntil > 0)) {
            return Optional.of(FloodReason.QUERIER);
        }
        if (recountAt != Timers.NEVER || recounting) {
            return Optional.of(FloodReason.TOO_MANY_GROUPS);
        }
        return learning || unknownGroup ? Optional.of(FloodReason.LEARNING) : Optional.empty();
    }
}
