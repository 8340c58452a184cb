package io.fastdp.tests.lab.faultplan.cluster;

import com.google.common.util.concurrent.MoreExecutors;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** A host on the switch that no member knows. It keeps connecting to the mesh of every host that has no password. */
public final class Stranger implements AutoCloseable {
    private static final int NUMBER = 9;
    private static final int PAUSE_MILLIS = 500;
    private static final int TIMEOUT_MILLIS = 200;

    private final Node node;
    private final List<Host> hosts;
    private final Set<String> greeters = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();

    Stranger(FaultCluster cluster) {
        node = cluster.lab().node(NUMBER);
        hosts = cluster.hosts();
        var _ = thread.scheduleWithFixedDelay(this::tryAll, 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    public String address() {
        return node.address();
    }

    private void tryAll() {
        for (Host host : hosts) {
            // The latest release greets every host, and may have been started during the attempt.
            if (host.agent().admitsByAddress()
                    && isGreeted(host)
                    && host.agent().admitsByAddress()) {
                greeters.add(host.toString());
            }
        }
    }

    private boolean isGreeted(Host host) {
        return node.inside(() -> {
            try (Socket socket = new Socket()) {
                socket.connect(new InetSocketAddress(host.node().address(), 6783), TIMEOUT_MILLIS);
                socket.setSoTimeout(TIMEOUT_MILLIS);
                return socket.getInputStream().read() >= 0;
            } catch (IOException e) {
                return false;
            }
        });
    }

    /** Routes a container's address through its host, and returns whether the container answers a ping. */
    public boolean reaches(Container container) {
        String gateway = container.host().node().address();
        node.run("ip", "route", "replace", container.address(), "via", gateway).orFail();
        return node.run("ping", "-n", "-c1", "-W0.3", container.address()).succeeded();
    }

    /** Records the hosts that have greeted the stranger since the last call. */
    public void check(Violations found) {
        for (String host : List.copyOf(greeters)) {
            greeters.remove(host);
            found.add(Violation.Kind.STRANGER, host + " has greeted " + address());
        }
    }

    @Override
    public void close() {
        MoreExecutors.shutdownAndAwaitTermination(thread, Lab.COMMAND_LIMIT);
    }
}
