package io.fastdp.multicast.membership;

import com.google.common.net.InetAddresses;
import io.fastdp.multicast.group.Group;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a frame of IGMP, MLD, RARP or a multicast routing protocol says about its sender. Immutable. */
public sealed interface Message {
    /** The versions of IGMP and MLD, grouped by how their hosts behave. */
    enum Version {
        /** Like {@link #IGMP_V2_MLD_V1}, but a host takes up to 10 s to answer any query, and sends no leave. */
        IGMP_V1,
        /** A host that hears the report of another host cancels its own, and then sends no leave either. */
        IGMP_V2_MLD_V1,
        /** Each host reports each of its changes. */
        IGMP_V3_MLD_V2;

        boolean suppressesReports() {
            return this != IGMP_V3_MLD_V2;
        }
    }

    /** What a report says about one group. */
    enum State {
        /** The host wants the group, from some or all sources. */
        JOINED,
        /** Like {@link #JOINED}, in a kind of record that a host sends only in answer to a query. */
        CONFIRMED,
        /** The host has blocked sources, which may have been its last ones. */
        BLOCKED,
        /** The host has left the group. */
        LEFT
    }

    /** One group of a report. */
    record GroupRecord(Group group, State state) {}

    /**
     * A report or a leave.
     *
     * @param records only those of groups that can be filtered
     * @param fromRouter whether the sender has joined a group to which only multicast routers listen
     */
    record Report(Version version, List<GroupRecord> records, boolean fromRouter) implements Message {
        /**
         * All routers, DVMRP routers, PIM routers, and the destinations of IGMPv3 and MLDv2 reports. IPv6's group of all
         * routers is missing, because every interface that forwards unicast joins it.
         */
        private static final Set<InetAddress> ROUTER_GROUPS = Stream.of(
                        "224.0.0.2", "224.0.0.4", "224.0.0.13", "224.0.0.22", "ff02::d", "ff02::16")
                .map(InetAddresses::forString)
                .collect(Collectors.toUnmodifiableSet());

        public Report {
            records = List.copyOf(records);
        }

        /** The answer to a general query of a host that has joined these multicast addresses. */
        public static Report ofCurrent(List<InetAddress> addresses) {
            return new Report(
                    Version.IGMP_V3_MLD_V2,
                    addresses.stream()
                            .flatMap(address -> Group.of(address).stream())
                            .map(group -> new GroupRecord(group, State.CONFIRMED))
                            .toList(),
                    addresses.stream().anyMatch(Report::isRouterGroup));
        }

        static boolean isRouterGroup(InetAddress address) {
            return ROUTER_GROUPS.contains(address);
        }
    }

    /** A query. The hosts that hear it fall back to its version. */
    record QuerierSeen(Version version, boolean ipv4) implements Message {}

    /** A PIM hello, a DVMRP message, or a multicast router advertisement (RFC 4286). */
    record RouterSeen() implements Message {}

    /** A RARP broadcast, with which a hypervisor announces a guest that has just been migrated or restored. */
    record GuestArrived() implements Message {}
}
