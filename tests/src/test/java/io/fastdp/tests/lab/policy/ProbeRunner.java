package io.fastdp.tests.lab.policy;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;

/**
 * Opens TCP and UDP connections concurrently, each from its own port. Those expected to fail start first, so they have
 * had enough time once all others have succeeded.
 */
public final class ProbeRunner implements Closeable {
    private static final int FIRST_PORT = 20000;
    private static final int BACKLOG = 1000;
    private static final long AGAIN_MILLIS = 200;
    private static final long LIMIT_MILLIS = 60_000;

    /** Where the ends of connections are. */
    public interface Ends {
        /** Does something with sockets of an end. */
        <T> T inside(String end, Callable<T> work) throws IOException;
    }

    private final Ends ends;
    private final Selector selector = Selector.open();
    private final Set<ConnectionProbe> arrived = new HashSet<>();
    private final Map<ConnectionProbe, DatagramChannel> datagrams = new LinkedHashMap<>();
    private final Map<Integer, ConnectionProbe> numbers = new HashMap<>();
    private final List<SocketChannel> accepted = new ArrayList<>();
    private final List<ConnectionProbe> unreachable = new ArrayList<>();
    private final ByteBuffer received = ByteBuffer.allocate(Integer.BYTES);
    private static int ports;

    private ProbeRunner(Ends ends) throws IOException {
        this.ends = ends;
    }

    /** Those of which the first packet arrived, and with TCP the answer. */
    public static Set<ConnectionProbe> arrived(Ends ends, Collection<ConnectionProbe> probes) throws IOException {
        try (ProbeRunner runner = new ProbeRunner(ends)) {
            return runner.connect(probes);
        }
    }

    private Set<ConnectionProbe> connect(Collection<ConnectionProbe> probes) throws IOException {
        List<ConnectionProbe> order = new ArrayList<>(probes);
        order.sort((one, other) -> Boolean.compare(one.allowed(), other.allowed()));
        listen(order);
        Map<String, List<ConnectionProbe>> bySource = order.stream()
                .collect(Collectors.groupingBy(ConnectionProbe::source, LinkedHashMap::new, Collectors.toList()));
        for (boolean allowed : new boolean[] {false, true}) {
            for (Map.Entry<String, List<ConnectionProbe>> source : bySource.entrySet()) {
                ends.inside(source.getKey(), () -> {
                    for (ConnectionProbe probe : source.getValue()) {
                        if (probe.allowed() == allowed) {
                            open(probe);
                        }
                    }
                    return true;
                });
            }
        }
        Set<ConnectionProbe> wanted =
                order.stream().filter(ConnectionProbe::allowed).collect(Collectors.toSet());
        long start = System.nanoTime();
        long again = 0;
        do {
            long millis = (System.nanoTime() - start) / 1_000_000;
            if (millis > LIMIT_MILLIS) {
                break;
            }
            if (millis >= again) {
                sendAgain();
                connectAgain();
                again = millis + AGAIN_MILLIS;
            }
            selector.select(this::take, AGAIN_MILLIS);
        } while (!arrived.containsAll(wanted));
        selector.selectNow(this::take);
        return Set.copyOf(arrived);
    }

    private void listen(Collection<ConnectionProbe> probes) throws IOException {
        record Listener(String protocol, InetSocketAddress address) {}
        // Pods of the host's network have the addresses of their nodes.
        Map<Listener, String> listeners = new HashMap<>();
        for (ConnectionProbe probe : probes) {
            listeners.putIfAbsent(new Listener(probe.protocol(), probe.listener()), probe.destination());
        }
        Map<String, List<Listener>> byEnd = listeners.keySet().stream().collect(Collectors.groupingBy(listeners::get));
        for (Map.Entry<String, List<Listener>> end : byEnd.entrySet()) {
            ends.inside(end.getKey(), () -> {
                for (Listener listener : end.getValue()) {
                    if (listener.protocol().startsWith("TCP")) {
                        ServerSocketChannel server = ServerSocketChannel.open();
                        server.bind(listener.address(), BACKLOG).configureBlocking(false);
                        server.register(selector, SelectionKey.OP_ACCEPT);
                    } else {
                        DatagramChannel receiver = DatagramChannel.open().bind(listener.address());
                        receiver.configureBlocking(false).register(selector, SelectionKey.OP_READ);
                    }
                }
                return true;
            });
        }
    }

    private void open(ConnectionProbe probe) throws IOException {
        InetSocketAddress own = new InetSocketAddress(probe.from(), FIRST_PORT + ports++ % 40_000);
        if (probe.protocol().startsWith("TCP")) {
            SocketChannel client = SocketChannel.open();
            client.configureBlocking(false);
            client.setOption(StandardSocketOptions.SO_LINGER, 0); // ends by a reset, and leaves nothing behind
            client.bind(own).connect(new InetSocketAddress(probe.to(), probe.port()));
            client.register(selector, SelectionKey.OP_CONNECT, probe);
        } else {
            numbers.put(numbers.size(), probe);
            datagrams.put(probe, DatagramChannel.open().bind(own));
        }
    }

    /** Datagrams may be lost on a busy machine. */
    private void sendAgain() throws IOException {
        for (Map.Entry<Integer, ConnectionProbe> each : numbers.entrySet()) {
            ConnectionProbe probe = each.getValue();
            if (!arrived.contains(probe)) {
                try {
                    datagrams
                            .get(probe)
                            .send(
                                    ByteBuffer.allocate(Integer.BYTES)
                                            .putInt(each.getKey())
                                            .flip(),
                                    new InetSocketAddress(probe.to(), probe.port()));
                } catch (IOException e) {
                    // A node's own packets are refused in the sending call.
                }
            }
        }
    }

    /** The kernel retransmits a SYN, but gives up if ARP fails for three seconds, as it can on a new link. */
    private void connectAgain() throws IOException {
        for (ConnectionProbe probe : unreachable) {
            ends.inside(probe.source(), () -> {
                open(probe);
                return true;
            });
        }
        unreachable.clear();
    }

    private void take(SelectionKey key) {
        try {
            if (key.channel() instanceof ServerSocketChannel server) {
                SocketChannel connection = server.accept();
                if (connection != null) {
                    accepted.add(connection); // a reset now could come ahead of the client's look
                }
            } else if (key.channel() instanceof SocketChannel client) {
                if (client.finishConnect()) {
                    arrived.add((ConnectionProbe) key.attachment());
                }
                client.close();
            } else {
                ((DatagramChannel) key.channel()).receive(received.clear());
                ConnectionProbe probe = numbers.get(received.getInt(0));
                arrived.add(probe);
            }
        } catch (IOException e) {
            if (e instanceof NoRouteToHostException
                    && key.attachment() instanceof ConnectionProbe probe
                    && probe.allowed()) {
                unreachable.add(probe);
            }
            key.cancel(); // refused by the other end's kernel: not connected
        }
    }

    @Override
    public void close() throws IOException {
        for (SelectionKey key : selector.keys()) {
            key.channel().close();
        }
        for (SocketChannel each : accepted) {
            each.close();
        }
        for (DatagramChannel each : datagrams.values()) {
            each.close();
        }
        selector.close();
    }
}
