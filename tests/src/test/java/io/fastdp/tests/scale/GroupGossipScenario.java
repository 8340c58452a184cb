package io.fastdp.tests.scale;

import com.google.common.collect.ImmutableMap;
import com.google.common.net.InetAddresses;
import io.fastdp.multicast.group.Group;
import io.fastdp.multicast.group.Subscription;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A simulated cluster of agents with multicast snooping and 1000 groups. Each node has joined 20 groups. The first
 * node has joined all groups but one, so that its next join changes the largest subscription.
 */
public final class GroupGossipScenario {
    public static final int GROUPS = 1000;

    private static final int GROUPS_PER_NODE = 20;

    private final SimulatedAgents cluster;

    /** Starts the agents, and lets time pass until each knows the groups of all. */
    public GroupGossipScenario(long seed, int nodes) {
        cluster = SimulatedAgents.snooping(seed, nodes);
        cluster.subscribe(1, groups(0, GROUPS - 1));
        IntStream.rangeClosed(2, nodes)
                .forEach(node -> cluster.subscribe(node, groups(node * GROUPS_PER_NODE, GROUPS_PER_NODE)));
        cluster.untilAgreed();
    }

    private static Subscription groups(int first, int count) {
        return new Subscription(
                IntStream.range(first, first + count)
                        .mapToObj(number -> new Group(InetAddresses.fromInteger(0xef01_0000 + number % GROUPS)))
                        .collect(ImmutableMap.toImmutableMap(group -> group, group -> 1)),
                Optional.empty());
    }

    public SimulatedAgents cluster() {
        return cluster;
    }

    /** The first node joins its last group. Returns the bytes that each agent sends for that, by its number. */
    public Map<Integer, Long> join() {
        cluster.takeSentForMulticast();
        cluster.subscribe(1, groups(0, GROUPS));
        cluster.untilAgreed();
        cluster.pass(Duration.ofSeconds(20));
        return cluster.takeSentForMulticast();
    }
}
