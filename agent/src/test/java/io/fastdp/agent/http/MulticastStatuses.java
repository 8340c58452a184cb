package io.fastdp.agent.http;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSetMultimap;
import com.google.common.net.InetAddresses;
import io.fastdp.agent.status.AgentStatus;
import io.fastdp.agent.status.StatusBuilder;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.attach.PodRef;
import io.fastdp.diagnostics.report.PeerReport;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.multicast.MulticastStatus;
import io.fastdp.multicast.group.CopyCounts;
import io.fastdp.multicast.group.FloodReason;
import io.fastdp.multicast.group.Group;
import io.fastdp.multicast.group.HopFilter;
import io.fastdp.multicast.group.LocalMembers;
import io.fastdp.multicast.group.Subscription;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.LinkIndex;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Statuses of node 1, which has multicast snooping. Its peers are numbered from 2. */
final class MulticastStatuses {
    private static final MacAddress POD = MacAddress.parse("0a:58:0a:20:00:02");
    private static final MacAddress NAMESPACE = MacAddress.parse("0a:58:0a:20:00:03");
    private static final MacAddress BRIDGE = MacAddress.of(1);

    static final List<Attachment> CONTAINERS = List.of(
            container(POD, "10.32.0.2/12", "a".repeat(64), Optional.of(new PodRef("default", "camera", "uid"))),
            container(NAMESPACE, "10.32.0.3/12", "netns:viewer", Optional.empty()));

    private MulticastStatuses() {}

    /** Five nodes, of which node 4 has a group with the MAC address of 239.1.1.1, and node 5 lacks the flag. */
    static AgentStatus small() {
        return of(
                new LocalMembers(
                        ImmutableSetMultimap.of(
                                group("239.1.1.1"), POD, group("239.1.1.1"), NAMESPACE, group("ff05::1234"), BRIDGE),
                        Optional.empty()),
                List.of(
                        joined(Map.of(group("239.1.1.1"), 2, group("239.0.1.9"), 1)),
                        joined(Map.of(group("239.1.1.1"), 1)),
                        joined(Map.of(group("239.129.1.1"), 1)),
                        Subscription.everything(FloodReason.NOT_ANNOUNCED)),
                Optional.empty());
    }

    /** 500 nodes that have all joined the same 1000 groups, except for five flooded nodes for each reason. */
    static AgentStatus large() {
        ImmutableMap.Builder<Group, Integer> groups = ImmutableMap.builder();
        ImmutableSetMultimap.Builder<Group, MacAddress> local = ImmutableSetMultimap.builder();
        for (int i = 0; i < 1000; i++) {
            groups.put(numbered(i), 1);
            local.put(numbered(i), POD);
        }
        for (int i = 0; i < 100; i++) {
            local.put(numbered(0), MacAddress.of(0x0200_0000_0000L + i));
        }
        Subscription all = new Subscription(groups.buildOrThrow(), Optional.empty());
        List<Subscription> peers = new ArrayList<>();
        for (FloodReason reason : FloodReason.values()) {
            peers.addAll(Collections.nCopies(5, Subscription.everything(reason)));
        }
        peers.addAll(Collections.nCopies(499 - peers.size(), all));
        return of(new LocalMembers(local.build(), Optional.empty()), peers, Optional.of("EOPNOTSUPP"));
    }

    static AgentStatus of(LocalMembers local, List<Subscription> others, Optional<String> kernelError) {
        ImmutableMap.Builder<PeerName, Subscription> subscriptions = ImmutableMap.builder();
        List<PeerReport> peers = new ArrayList<>();
        for (int node = others.size() + 1; node >= 2; node--) {
            subscriptions.put(PeerName.of(node), others.get(node - 2));
            peers.add(StatusBuilder.peer(PeerName.of(node).toString(), "node" + node, List.of()));
        }
        return StatusBuilder.ready()
                .named(PeerName.of(1).toString(), "node1")
                .peers(peers)
                .with(new MulticastStatus(
                        local,
                        subscriptions.buildOrThrow(),
                        HopFilter.FLOOD,
                        kernelError,
                        new CopyCounts(10, 15_000, 80, 120_000)))
                .build();
    }

    static Subscription joined(Map<Group, Integer> groups) {
        return new Subscription(ImmutableMap.copyOf(groups), Optional.empty());
    }

    /** The groups from 239.1.0.0 on. */
    static Group numbered(int number) {
        return new Group(InetAddresses.fromInteger(0xef01_0000 + number));
    }

    private static Group group(String address) {
        return new Group(InetAddresses.forString(address));
    }

    private static Attachment container(MacAddress mac, String address, String identifier, Optional<PodRef> pod) {
        return new Attachment(
                "vethwepl" + (mac.toLong() & 0xff),
                new LinkIndex(7),
                mac,
                Set.of(IpPrefix.parse(address)),
                Optional.empty(),
                Optional.of(identifier),
                Optional.empty(),
                pod);
    }
}
