package io.fastdp.diagnostics.drops;

import com.google.common.collect.Comparators;
import com.google.common.net.InetAddresses;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.controller.attach.ContainerDevice;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.diagnostics.lookup.ContainerDirectory;
import io.fastdp.diagnostics.lookup.ContainerRuntime;
import io.fastdp.diagnostics.lookup.LocalInterface;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.diagnostics.report.StatusSource;
import io.fastdp.diagnostics.rpc.RpcHandler;
import io.fastdp.diagnostics.rpc.RpcKind;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;

/** Watches the traffic of a local container for another node's {@code fastdp drops}. Thread-safe; blocks while it watches. */
public final class DropsRpcHandler implements RpcHandler<DropsRpcHandler.Request, DropReport> {
    public static final RpcKind<Request, DropReport> KIND =
            RpcKind.of("drops", RpcKind.Access.WITH_PASSWORD, Request.class, DropReport.class);

    /** A longer watch consists of several requests, so that it ends soon after the command has been killed. */
    static final Duration MAX_TIME = Duration.ofSeconds(10);

    /** Leaves threads for other requests. */
    private static final int MAX_WATCHES = 2;

    private final NetlinkKernel kernel;
    private final HostResourceNames parts;
    private final ContainerRuntime docker;
    private final StatusSource agent;
    private final Semaphore watches = new Semaphore(MAX_WATCHES);

    /** The addresses of the container and of the other end, and the rest of a {@link WatchedTraffic}. */
    public record Request(
            Optional<InetAddress> container, Optional<InetAddress> other, int protocol, int port, long milliseconds)
            implements JsonRecord {}

    public DropsRpcHandler(NetlinkKernel kernel, HostResourceNames parts, ContainerRuntime docker, StatusSource agent) {
        this.kernel = kernel;
        this.parts = parts;
        this.docker = docker;
        this.agent = agent;
    }

    @Override
    public DropReport handle(PeerName requester, Request request) throws IOException, InterruptedException {
        ContainerDevice container =
                find(request.container().orElseThrow(() -> new IOException("the request has no valid address")));
        RouterReport router = agent.report().router();
        Set<InetAddress> peers = router.connectionTowards(requester.toString())
                .map(connection -> Set.of(InetAddresses.forString(connection.host())))
                .orElse(Set.of());
        WatchedTraffic traffic = new WatchedTraffic(
                ContainerDirectory.local(docker).name(LocalInterface.of(container)),
                List.of(container),
                request.other(),
                request.protocol(),
                request.port(),
                peers,
                router.portOrDefault());
        if (!watches.tryAcquire()) {
            throw new IOException("it is already watching for " + MAX_WATCHES + " other commands");
        }
        try (NodeWatch watch = new NodeWatch(kernel, parts, router.nickName(), List.of(traffic))) {
            return watch.run(Comparators.min(MAX_TIME, Duration.ofMillis(request.milliseconds())), () -> false);
        } finally {
            watches.release();
        }
    }

    private ContainerDevice find(InetAddress address) throws IOException {
        try (RouteNetlink route = RouteNetlink.open(kernel)) {
            return ContainerDevice.search(route, parts.bridge()).stream()
                    .filter(each -> each.addresses().contains(address))
                    .findFirst()
                    .orElseThrow(() -> new IOException(
                            "no container there has the address " + InetAddresses.toAddrString(address)));
        }
    }
}
