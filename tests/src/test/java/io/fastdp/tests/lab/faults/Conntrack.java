package io.fastdp.tests.lab.faults;

import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.conntrack.ConnectionFilter;
import io.fastdp.netlink.conntrack.ConntrackNetlink;
import io.fastdp.netlink.conntrack.TrackedConnection;
import io.fastdp.tests.lab.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Deletes entries of a node's connection tracking table, as {@code conntrack -F} and {@code conntrack -D} do. */
public final class Conntrack {
    private Conntrack() {}

    public static void flush(NetworkNamespace node) throws IOException {
        delete(node, any -> true);
    }

    public static void flush(Node node) {
        delete(node, any -> true);
    }

    static void delete(Node node, Predicate<TrackedConnection> selected) {
        try (NetworkNamespace namespace = NetworkNamespace.ofPath(node.namespace())) {
            delete(namespace, selected);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void delete(NetworkNamespace node, Predicate<TrackedConnection> selected) throws IOException {
        try (ConntrackNetlink conntrack = ConntrackNetlink.open(node.kernel())) {
            List<TrackedConnection> entries = new ArrayList<>();
            conntrack.forEach(ConnectionFilter.ALL, entries::add);
            for (TrackedConnection each : entries) {
                if (selected.test(each)) {
                    conntrack.delete(each);
                }
            }
        }
    }
}
