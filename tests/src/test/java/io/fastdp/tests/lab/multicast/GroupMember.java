package io.fastdp.tests.lab.multicast;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.TestPod;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;

/** A socket in a pod that has joined a group. It records the datagrams of {@link GroupSender}s until it is closed. */
public final class GroupMember implements AutoCloseable {
    private final TestPod pod;
    private final GroupSocket socket;
    private final Queue<Arrival> arrivals = new ConcurrentLinkedQueue<>();

    /**
     * One received datagram.
     *
     * @param nanos the time of its arrival by {@link System#nanoTime}
     */
    public record Arrival(long sender, int number, long nanos) {}

    private GroupMember(TestPod pod, GroupSocket socket) {
        this.pod = pod;
        this.socket = socket;
    }

    /** Joins an IPv4 or IPv6 group on the pod's only interface. */
    public static GroupMember join(TestPod pod, String group) {
        return join(pod, pod.device(), group);
    }

    public static GroupMember join(TestPod pod, String device, String group) {
        GroupMember member = new GroupMember(pod, GroupSocket.open(pod, device, group, true));
        Thread reader = new Thread(member::read, "member-" + pod);
        reader.setDaemon(true);
        reader.start();
        return member;
    }

    private void read() {
        ByteBuffer header = ByteBuffer.allocate(Long.BYTES + Integer.BYTES);
        try {
            while (true) {
                socket.channel().receive(header.clear());
                arrivals.add(new Arrival(header.getLong(0), header.getInt(Long.BYTES), System.nanoTime()));
            }
        } catch (ClosedChannelException e) {
            // The member has left.
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a sender's datagrams in the order of their arrival, including duplicates. */
    public List<Arrival> arrivals(GroupSender sender) {
        return arrivals.stream().filter(each -> each.sender() == sender.id()).toList();
    }

    /** Returns the numbers of a sender's datagrams in the order of their arrival, including duplicates. */
    public List<Integer> received(GroupSender sender) {
        return arrivals(sender).stream().map(Arrival::number).toList();
    }

    /** Lets a sender send until one of these new datagrams has arrived. */
    public void awaitDatagram(GroupSender sender, Supplier<String> describe) {
        int first = sender.send(1).get(0);
        Await.until("datagram in " + pod, Lab.COMMAND_LIMIT, describe, () -> {
            sender.send(1);
            return received(sender).stream().anyMatch(number -> number >= first);
        });
    }

    /** Waits for the datagrams with these numbers, and checks that none of them has arrived twice. */
    public void assertEachOnce(GroupSender sender, List<Integer> numbers) {
        Await.until(
                "datagrams " + numbers + " in " + pod,
                Lab.COMMAND_LIMIT,
                () -> received(sender).toString(),
                () -> received(sender).containsAll(numbers));
        assertThat(received(sender))
                .as("datagrams in %s", pod)
                .filteredOn(numbers::contains)
                .doesNotHaveDuplicates();
    }

    /** Leaves the group. */
    @Override
    public void close() {
        socket.close();
    }
}
