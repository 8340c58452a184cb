package io.fastdp.tests.lab.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftCounter;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.TableChanges;
import io.fastdp.netlink.nft.TableName;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/**
 * Floods a server with allowed and forbidden datagrams while the policies change, so that packets are inside the tables
 * when a transaction is committed. The server never answers, so each datagram is evaluated as a new connection.
 */
public final class VerdictFlood {
    public static final int ALLOWED = 5000;
    public static final int FORBIDDEN = 5001;

    private static final int UDP = 17;
    private static final TableName ARRIVALS = new TableName(NftFamily.INET, "arrivals");

    /** What happens during the flood. */
    public interface Changes {
        void make() throws IOException;
    }

    private VerdictFlood() {}

    /** Asserts that every datagram to the allowed port arrives, and none to the forbidden one. */
    public static void assertVerdictsHold(
            ProbeRunner.Ends ends, String from, String to, String address, Changes changes) throws Exception {
        assertVerdicts(ends, from, to, address, Optional.empty(), changes);
    }

    /** Asserts that a datagram arrives before {@code block}, and none to either port during the changes that follow it. */
    public static void assertStaysBlocked(
            ProbeRunner.Ends ends, String from, String to, String address, Changes block, Changes changes)
            throws Exception {
        assertVerdicts(ends, from, to, address, Optional.of(block), changes);
    }

    private static void assertVerdicts(
            ProbeRunner.Ends ends, String from, String to, String address, Optional<Changes> block, Changes changes)
            throws Exception {
        try (NftNetlink nft = ends.inside(to, () -> NftNetlink.open(NetlinkKernel.host()));
                DatagramChannel client = ends.inside(from, DatagramChannel::open)) {
            countArrivals(nft);
            InetSocketAddress allowed = new InetSocketAddress(address, ALLOWED);
            InetSocketAddress forbidden = new InetSocketAddress(address, FORBIDDEN);
            // The first datagram waits for the neighbour to be resolved.
            client.send(ByteBuffer.allocate(1), allowed);
            awaitArrivals(nft, 1);
            if (block.isPresent()) {
                block.get().make();
            }

            AtomicBoolean isOver = new AtomicBoolean();
            FutureTask<Long> flood = new FutureTask<>(() -> flood(client, allowed, forbidden, isOver));
            new Thread(flood, "flood").start();
            try {
                changes.make();
            } finally {
                isOver.set(true);
            }
            long sent = flood.get();

            System.out.println("sent " + sent + " datagrams to each port; arrived: " + arrivals(nft));
            assertThat(arrivals(nft).get(FORBIDDEN)).as("leaked of %d", sent).isZero();
            awaitArrivals(nft, block.isPresent() ? 1 : 1 + sent);
        }
    }

    private static long flood(
            DatagramChannel client, InetSocketAddress allowed, InetSocketAddress forbidden, AtomicBoolean isOver)
            throws IOException {
        ByteBuffer datagram = ByteBuffer.allocateDirect(1);
        long sent = 0;
        do {
            client.send(datagram.clear(), forbidden);
            client.send(datagram.clear(), allowed);
            sent++;
        } while (!isOver.get());
        return sent;
    }

    private static void countArrivals(NftNetlink nft) throws IOException {
        TableChanges make = new TableChanges(ARRIVALS);
        nft.commit(List.of(make.addTable(), make.addChain(NftChain.at(NftHook.INPUT, 0, false, "input"))));
        for (int port : List.of(ALLOWED, FORBIDDEN)) {
            String counter = String.valueOf(port);
            NftRule rule =
                    NftRule.builder().destinationPort(UDP, port).count(counter).drop();
            nft.commit(List.of(make.addCounter(counter), make.appendRule("input", rule)));
        }
    }

    /** By port. */
    private static Map<Integer, Long> arrivals(NftNetlink nft) {
        try {
            return nft.counters(ARRIVALS).stream()
                    .collect(Collectors.toMap(counter -> Integer.valueOf(counter.name()), NftCounter::packets));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static void awaitArrivals(NftNetlink nft, long allowed) {
        Await.until(
                allowed + " allowed datagrams",
                Lab.COMMAND_LIMIT,
                () -> "arrived by port: " + arrivals(nft),
                () -> arrivals(nft).get(ALLOWED) == allowed);
    }
}
