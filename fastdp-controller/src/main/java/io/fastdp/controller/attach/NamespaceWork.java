package io.fastdp.controller.attach;

import io.fastdp.controller.device.BridgeException;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.util.Optional;

/** Runs work on a container's network namespace, and describes its failures for the operator. Stateless. */
final class NamespaceWork {
    private NamespaceWork() {}

    /** Work in a container's namespace. */
    interface Visit<T> {
        T run(NetworkNamespace namespace) throws IOException;
    }

    static <T> T in(String what, NamespaceRef reference, Visit<T> visit) throws BridgeException {
        return withErrorContext(what + " " + reference, () -> {
            try (NetworkNamespace namespace = open(reference)) {
                refuseHost(namespace);
                return visit.run(namespace);
            }
        });
    }

    /** Work on an interface of a container, on a thread inside its namespace. */
    interface InsideVisit<T> {
        T run(RouteNetlink inside, Link inner) throws IOException;
    }

    /** Runs the work; empty if there is no interface of that name. */
    static <T> Optional<T> inside(NetworkNamespace namespace, String interfaceName, InsideVisit<T> visit)
            throws IOException {
        return namespace.call(() -> {
            try (RouteNetlink inside = RouteNetlink.open(NetlinkKernel.host())) {
                Optional<Link> inner = inside.links().get(interfaceName);
                return inner.isPresent() ? Optional.of(visit.run(inside, inner.get())) : Optional.empty();
            }
        });
    }

    /** Work that may fail. */
    interface Work<T> {
        T run() throws IOException;
    }

    /** Runs the work, and describes its failure for the operator, unless the exception already does. */
    static <T> T withErrorContext(String what, Work<T> work) throws BridgeException {
        try {
            return work.run();
        } catch (BridgeException e) {
            throw e;
        } catch (IOException e) {
            throw new BridgeException("unable to " + what + ": " + e.getMessage(), e);
        }
    }

    private static void refuseHost(NetworkNamespace namespace) throws IOException {
        try (NetworkNamespace own = NetworkNamespace.current()) {
            if (own.isSameAs(namespace)) {
                throw new BridgeException.NoNamespace(
                        "can not specify host network namespace as network namespace to which container should be"
                                + " added");
            }
        }
    }

    private static NetworkNamespace open(NamespaceRef reference) throws BridgeException {
        try {
            return reference.open();
        } catch (NetlinkException e) {
            String others = e.errno().equals(Errno.ENOENT)
                    ? "; 'ip netns list' names those that there are, and a container of Docker is named by its process,"
                            + " which 'docker inspect -f {{.State.Pid}} CONTAINER' tells"
                    : "";
            throw new BridgeException.NoNamespace(
                    "error accessing namespace \"" + reference + "\": " + e.getMessage() + others, e);
        }
    }
}
