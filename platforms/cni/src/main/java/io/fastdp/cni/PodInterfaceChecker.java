package io.fastdp.cni;

import io.fastdp.cni.CniException.Code;
import io.fastdp.controller.attach.NamespaceRef;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.route.InterfaceAddress;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.RouteNetlink;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Verifies for a CNI CHECK that a pod's interface exists, is up and has its addresses. Each check enters the pod's
 * network namespace and blocks on netlink. Thread-safe.
 */
record PodInterfaceChecker(NamespaceRef namespace, String name) {
    /** An action that runs against the pod's network namespace. */
    private interface Action<T> {
        T run(RouteNetlink inside) throws NetlinkException, CniException;
    }

    /** The names of the pod's veth interfaces that are up and are ports of a bridge in the pod. */
    List<String> bridgedVeths() throws CniException {
        return inside(kernel -> kernel.links().ofKind("veth").stream()
                .filter(link -> link.isUp() && link.master().isPresent())
                .map(Link::name)
                .toList());
    }

    /** Fails if the interface is not in the state that an ADD creates. */
    void check(CniResult result) throws CniException {
        inside(kernel -> {
            Link link = kernel.links()
                    .get(name)
                    .orElseThrow(() ->
                            new CniException(Code.OTHER, "there is no interface \"" + name + "\" in " + namespace));
            if (!link.isUp()) {
                throw new CniException(Code.OTHER, "interface \"" + name + "\" is down");
            }
            Set<IpPrefix> addresses = kernel.addresses().of(link.index()).stream()
                    .map(InterfaceAddress::prefix)
                    .collect(Collectors.toSet());
            for (CniResult.Ip ip : result.ips()) {
                if (!addresses.contains(ip.address())) {
                    throw new CniException(
                            Code.OTHER, "interface \"" + name + "\" has no address " + CniResult.Ip.text(ip.address()));
                }
            }
            return link;
        });
    }

    private <T> T inside(Action<T> work) throws CniException {
        try (NetworkNamespace open = namespace.open();
                RouteNetlink kernel = RouteNetlink.open(open.kernel())) {
            return work.run(kernel);
        } catch (NetlinkException e) {
            if (e.is(Errno.ENOENT)) {
                String what = "error accessing namespace \"" + namespace + "\": ";
                throw new CniException(Code.INVALID_NAMESPACE, what + e.getMessage(), e);
            }
            throw new CniException(Code.OTHER, String.valueOf(e.getMessage()), e);
        }
    }
}
