package io.fastdp.tests.lab.faultplan.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.common.util.concurrent.Futures;
import io.fastdp.tests.lab.faultplan.cluster.Violation.Kind;
import io.fastdp.tests.lab.traffic.PayloadWatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import jnr.ffi.LibraryLoader;

/**
 * Has the containers and an ordinary user of each guarded host try the ports of all hosts every second. No connection may
 * be established, and no datagram may leave. A host counts as guarded from a check until a step removes its tables or
 * translates its ports. Thread-safe.
 */
public final class PortProbes {
    private static final byte[] MARK = "no member has sent this".getBytes(US_ASCII);
    private static final int MESH = 6783;
    private static final int VXLAN = 6784;
    private static final int NOBODY = 65_534;
    private static final Users USERS = LibraryLoader.create(Users.class).load("c");

    private final Map<Host, PayloadWatch> guarded = new HashMap<>();
    private final Set<Container> containers = new LinkedHashSet<>();
    private final List<Attempt> attempts = new ArrayList<>();
    private final Violations seen = new Violations();
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final ScheduledFuture<?> ticking = thread.scheduleWithFixedDelay(this::tick, 1, 1, TimeUnit.SECONDS);

    public interface Users {
        /** Changes the owner of the calling thread's new sockets. */
        int setfsuid(int user);
    }

    private record Attempt(String sender, InetSocketAddress target, SocketChannel socket) {}

    public synchronized void start(Host host) {
        if (!host.isChanged()) {
            guarded.computeIfAbsent(host, any -> PayloadWatch.on(host.node(), MARK));
        }
    }

    public synchronized void stop(Host host) {
        collect();
        PayloadWatch watch = guarded.remove(host);
        if (watch != null) {
            watch.close();
        }
    }

    /** Sends no probes during an action that would report their loss. */
    public synchronized <T> T pausedFor(Supplier<T> action) {
        collect();
        return action.get();
    }

    synchronized void add(Container container) {
        containers.add(container);
    }

    /** An open socket would keep the container's namespace alive. */
    synchronized void stop(Container container) {
        collect();
        containers.remove(container);
    }

    private synchronized void tick() {
        collect();
        for (Host host : guarded.keySet()) {
            List<String> targets = host.cluster().hosts().stream()
                    .map(each -> each.node().address())
                    .toList();
            for (Container container : containers) {
                if (container.host() == host) {
                    container.lab().inside(container.name(), () -> probe(container.toString(), 0, targets));
                }
            }
            String user = "a user of " + host;
            // Unlike a container, the user learns whether a datagram has passed the host's rules.
            host.node()
                    .inside(() -> probe(user, NOBODY, targets))
                    .forEach(target -> seen.add(Kind.OPEN_PORT, user + " has sent a datagram to " + target));
        }
    }

    /** Returns the targets to which a datagram was sent without an error. */
    private List<InetSocketAddress> probe(String sender, int user, List<String> addresses) throws IOException {
        List<InetSocketAddress> sent = new ArrayList<>();
        DatagramChannel.open().close(); // The user may be unable to read the libraries that the first socket loads.
        USERS.setfsuid(user);
        try (DatagramChannel datagrams = DatagramChannel.open()) {
            datagrams.configureBlocking(false);
            for (String address : addresses) {
                Attempt attempt = new Attempt(sender, new InetSocketAddress(address, MESH), SocketChannel.open());
                attempts.add(attempt);
                attempt.socket().configureBlocking(false);
                succeeds(() -> attempt.socket().connect(attempt.target()));
                for (InetSocketAddress target : List.of(attempt.target(), new InetSocketAddress(address, VXLAN))) {
                    List<String> before = packetsWithoutKey();
                    if (succeeds(() -> datagrams.send(ByteBuffer.wrap(MARK), target) > 0)
                            && packetsWithoutKey().equals(before)) {
                        sent.add(target);
                    }
                }
            }
        } finally {
            USERS.setfsuid(0);
        }
        return sent;
    }

    /** Without a key, IPsec discards a datagram before the rules see it. Only this counter shows that, and no error. */
    private static List<String> packetsWithoutKey() throws IOException {
        Path counters = Path.of("/proc/thread-self/net/xfrm_stat");
        return Files.exists(counters)
                ? Files.readAllLines(counters).stream()
                        .filter(line -> line.startsWith("XfrmOutNoStates"))
                        .toList()
                : List.of();
    }

    private interface Call {
        boolean run() throws IOException;
    }

    private static boolean succeeds(Call call) {
        try {
            return call.run();
        } catch (IOException refused) {
            return false;
        }
    }

    private void collect() {
        for (Attempt attempt : attempts) {
            try (SocketChannel socket = attempt.socket()) {
                if (succeeds(socket::finishConnect)) {
                    seen.add(Kind.OPEN_PORT, attempt.sender() + " has connected to " + attempt.target());
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        attempts.clear();
        guarded.forEach((host, watch) ->
                watch.take().forEach(packet -> seen.add(Kind.OPEN_PORT, host + " has sent " + packet)));
    }

    public synchronized void check(Violations found) {
        if (ticking.isDone()) {
            Futures.getUnchecked(ticking);
        }
        found.addAll(seen);
        seen.clear();
    }

    synchronized void close() {
        thread.shutdown();
        List.copyOf(guarded.keySet()).forEach(this::stop);
    }
}
