package io.fastdp.tests.lab.multicast;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.TestPod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A continuous stream to a group, from one pod to a subscriber. Each datagram is sent between two datagrams to a group
 * that is always flooded. That control stream shows what would have arrived without snooping.
 */
public final class GroupStream implements AutoCloseable {
    private static final String ALWAYS_FLOODED = "224.0.0.200";
    private static final Duration INTERVAL = Duration.ofMillis(10);

    private final GroupSender sender;
    private final GroupSender controlSender;
    private final GroupMember member;
    private final GroupMember controlMember;
    private final int first;
    private final CompletableFuture<Integer> sending;
    private volatile boolean stopped;

    private GroupStream(TestPod from, TestPod to, String group, Supplier<String> describe) {
        sender = GroupSender.open(from, group);
        controlSender = GroupSender.open(from, ALWAYS_FLOODED);
        member = GroupMember.join(to, group);
        controlMember = GroupMember.join(to, ALWAYS_FLOODED);
        member.awaitDatagram(sender, describe);
        first = sender.send(1).get(0) + 1;
        sending = CompletableFuture.supplyAsync(this::send, task -> new Thread(task, "group-stream").start());
    }

    /** Joins the group, and starts the stream once a datagram has arrived. */
    public static GroupStream start(TestPod from, TestPod to, String group, Supplier<String> describe) {
        return new GroupStream(from, to, group, describe);
    }

    /** Returns the number of datagrams that were sent to the group. */
    private int send() {
        int sent = 0;
        while (!stopped) {
            controlSender.send(1);
            sender.send(1);
            controlSender.send(1);
            sent++;
            Await.pause(INTERVAL);
        }
        return sent;
    }

    /** Waits until this many further datagrams of the group have arrived. There are about 100 per second. */
    public void awaitDatagrams(int count, Supplier<String> describe) {
        int wanted = member.received(sender).size() + count;
        Await.until(
                count + " further datagrams",
                Lab.COMMAND_LIMIT,
                describe,
                () -> member.received(sender).size() >= wanted);
    }

    /**
     * Ends the stream, and checks that each datagram arrived once, unless the control datagrams around it were lost
     * or duplicated too. Flooding itself can do that while routes change.
     */
    public void endWithoutLossBySnooping(Supplier<String> describe) {
        stopped = true;
        int sent = sending.join();
        member.awaitDatagram(sender, describe);
        controlMember.awaitDatagram(controlSender, describe);
        Multiset<Integer> control = HashMultiset.create(controlMember.received(controlSender));
        Multiset<Integer> received = HashMultiset.create(member.received(sender));
        List<String> differences = new ArrayList<>();
        for (int round = 0; round < sent; round++) {
            int before = control.count(2 * round);
            int after = control.count(2 * round + 1);
            int copies = received.count(first + round);
            if (copies < Math.min(1, Math.min(before, after)) || copies > Math.max(1, Math.max(before, after))) {
                differences.add("datagram %d arrived %d times, its controls %d and %d times"
                        .formatted(round, copies, before, after));
            }
        }

        assertThat(control.size()).as("control datagrams").isGreaterThan(sent);
        assertThat(differences).as(describe).isEmpty();
    }

    @Override
    public void close() {
        stopped = true;
        sending.join();
        List.of(member, controlMember).forEach(GroupMember::close);
        List.of(sender, controlSender).forEach(GroupSender::close);
    }
}
