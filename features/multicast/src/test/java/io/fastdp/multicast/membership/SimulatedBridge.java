package io.fastdp.multicast.membership;

import io.fastdp.multicast.group.Group;
import io.fastdp.multicast.group.LocalMembers;
import io.fastdp.multicast.membership.Message.GroupRecord;
import io.fastdp.multicast.membership.Message.Report;
import io.fastdp.multicast.membership.Message.State;
import io.fastdp.multicast.membership.Message.Version;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.LinkIndex;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/** A membership table with containers that answer, suppress and leave as Linux does, on a virtual clock. */
final class SimulatedBridge {
    private static final long STEP = 10;

    final MembershipTable table = new MembershipTable();
    final List<Query> queries = new ArrayList<>();
    long now;
    /** Whether the table misses all messages. */
    boolean losing;
    /** Whether the containers' namespaces can be found. */
    boolean lists;
    /** Runs after each step. */
    Runnable invariant = () -> {};

    private final Map<LinkIndex, Container> containers = new LinkedHashMap<>();
    private final Random random;
    private int ports;

    SimulatedBridge(long seed) {
        random = new Random(seed);
    }

    Container container(Version version) {
        Container container = new Container(new LinkIndex(++ports), version);
        containers.put(container.port, container);
        table.setPorts(containers.keySet(), false);
        return container;
    }

    /** Begins as the snooper does when it has opened its socket. */
    void start() {
        losing = false;
        table.onLoss(Duration.ofMillis(now));
    }

    void remoteReport(Group group) {
        containers.values().forEach(container -> container.hear(group));
        table.onForeign(report(Version.IGMP_V2_MLD_V1, group, State.JOINED), Duration.ofMillis(now));
    }

    LocalMembers run(long millis) {
        for (long end = now + millis; now < end; now += STEP) {
            containers.values().forEach(Container::sendDue);
            for (Query query : table.advance(Duration.ofMillis(now))) {
                queries.add(query);
                if (containers.containsKey(query.port())) {
                    containers.get(query.port()).onQuery(query);
                }
            }
            for (LinkIndex port : lists ? table.takeListingRequests(Duration.ofMillis(now)) : Set.<LinkIndex>of()) {
                Container container = containers.get(port);
                List<InetAddress> joined =
                        container.joined.stream().map(Group::address).toList();
                table.onListed(port, container.mac, joined, Duration.ofMillis(now));
            }
            invariant.run();
        }
        return table.members();
    }

    private static Report report(Version version, Group group, State state) {
        return new Report(version, List.of(new GroupRecord(group, state)), false);
    }

    final class Container {
        final LinkIndex port;
        final MacAddress mac;
        final Set<Group> joined = new LinkedHashSet<>();
        Version version;
        boolean firewall;

        /** Whether a firewall drops the container's reports. */
        boolean mute;

        private final Map<Group, Long> due = new LinkedHashMap<>();
        private final Set<Group> lastReporter = new HashSet<>();

        private Container(LinkIndex port, Version version) {
            this.port = port;
            this.mac = MacAddress.of(port.value());
            this.version = version;
        }

        Container join(Group group) {
            joined.add(group);
            if (version.suppressesReports()) {
                due.put(group, now + STEP);
            } else {
                send(report(version, group, State.JOINED));
            }
            return this;
        }

        void leave(Group group) {
            joined.remove(group);
            due.remove(group);
            if (version == Version.IGMP_V3_MLD_V2 || (lastReporter.remove(group) && version != Version.IGMP_V1)) {
                send(report(version, group, State.LEFT));
            }
        }

        void blockSources(Group group) {
            send(report(version, group, State.BLOCKED));
        }

        void remove() {
            joined.clear();
            containers.remove(port);
            table.setPorts(containers.keySet(), false);
        }

        void send(Message message) {
            if (!losing && !mute) {
                table.onLocal(port, mac, message, Duration.ofMillis(now));
            }
        }

        private void onQuery(Query query) {
            for (Group group : firewall ? Set.<Group>of() : joined) {
                if (group.isIpv4() == query.ipv4()
                        && query.group().orElse(group).equals(group)) {
                    int limit = version == Version.IGMP_V1 ? 10_000 : Query.RESPONSE_MILLIS;
                    due.putIfAbsent(group, now + STEP + random.nextInt(limit));
                }
            }
        }

        private void hear(Group group) {
            if (!firewall && version.suppressesReports()) {
                due.remove(group);
                lastReporter.remove(group);
            }
        }

        private void sendDue() {
            if (due.isEmpty()) {
                return;
            }
            for (Group group : List.copyOf(due.keySet())) {
                if (due.get(group) <= now) {
                    due.remove(group);
                    if (version.suppressesReports()) {
                        containers.values().forEach(other -> other.hear(group));
                        lastReporter.add(group);
                    }
                    send(report(version, group, version.suppressesReports() ? State.JOINED : State.CONFIRMED));
                }
            }
        }
    }
}
