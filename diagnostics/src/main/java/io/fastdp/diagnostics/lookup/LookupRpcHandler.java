package io.fastdp.diagnostics.lookup;

import io.fastdp.base.json.JsonRecord;
import io.fastdp.controller.attach.ContainerDevice;
import io.fastdp.diagnostics.rpc.RpcHandler;
import io.fastdp.diagnostics.rpc.RpcKind;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;

/**
 * Handles another node's RPC request to look up a container name: responds with the matching local containers and their
 * addresses. Stateless; blocks on netlink and Docker.
 */
public record LookupRpcHandler(NetlinkKernel kernel, String bridge, ContainerRuntime docker)
        implements RpcHandler<LookupRpcHandler.Request, LookupRpcHandler.Response> {
    public static final RpcKind<Request, Response> KIND =
            RpcKind.of("lookup", RpcKind.Access.MEMBERS, Request.class, Response.class);

    private static final int MAX_MATCHES = 8;

    /** Names a container as the user typed it. */
    public record Request(String name) implements JsonRecord {}

    /** A local container that has the name. */
    public record Match(String name, List<InetAddress> addresses) implements JsonRecord {}

    /** The first few matches. */
    public record Response(List<Match> matches) implements JsonRecord {
        /** Returns the matches that have an address, as containers of the node that responded. */
        public List<ContainerMatch> on(String node) {
            return matches.stream()
                    .limit(MAX_MATCHES)
                    .filter(match -> !match.addresses().isEmpty())
                    .map(match -> new ContainerMatch(match.name(), node, List.of(), match.addresses()))
                    .toList();
        }
    }

    @Override
    public Response handle(PeerName requester, Request request) throws IOException {
        List<LocalInterface> all;
        try (RouteNetlink route = RouteNetlink.open(kernel)) {
            all = ContainerDevice.search(route, bridge).stream()
                    .map(LocalInterface::of)
                    .toList();
        }
        return new Response(ContainerDirectory.local(docker).find(request.name(), all).stream()
                .limit(MAX_MATCHES)
                .map(each -> new Match(each.name(), each.addresses()))
                .toList());
    }
}
