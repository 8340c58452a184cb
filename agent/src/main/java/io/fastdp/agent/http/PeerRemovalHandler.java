package io.fastdp.agent.http;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.collect.Lists;
import io.fastdp.agent.nodes.Roster;
import io.fastdp.agent.status.AgentControl;
import io.fastdp.agent.status.AgentStatus;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.controller.membership.KnownMember;
import io.fastdp.feature.http.ApiRequest;
import io.fastdp.feature.http.ApiResponse;
import io.fastdp.ipam.AllocatorEvent;
import io.fastdp.ipam.AllocatorReply;
import io.fastdp.ipam.service.AddressControl;
import io.fastdp.mesh.peer.PeerName;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Handles {@code DELETE /peer/NAME}, which reclaims a lost node's addresses and removes it from the list of members. It never
 * chooses between two peers with one nickname. Does not block.
 */
record PeerRemovalHandler(AgentControl agent, Optional<AddressControl> allocator) {
    private static final String PREFIX = "/peer/";
    private static final int CONFLICT = 409;

    static boolean handles(String path) {
        return path.startsWith(PREFIX) && IpamHandler.handles(path);
    }

    CompletionStage<ApiResponse> answer(ApiRequest request) {
        if (request.crossOrigin() && !request.reads()) {
            return completedFuture(ApiResponse.refusedToWebPages());
        }
        if (!request.deletes()) {
            return completedFuture(ApiResponse.wrongMethod());
        }
        String given = IpamHandler.parts(request.path()).get(1);
        AgentStatus status = agent.status();
        Roster roster = Roster.of(agent, status);
        List<KnownMember> found = roster.named(given);
        if (found.size() > 1) {
            return completedFuture(ApiResponse.error(
                    CONFLICT,
                    found.size() + " peers are called " + LogMessageFormatter.singleLine(given)
                            + ", so give the peer name of one: "
                            + String.join(", ", Lists.transform(found, roster::describe))));
        }
        Optional<KnownMember> other = found.stream()
                .filter(each -> !each.name().toString().equals(status.router().name()))
                .findFirst();
        String peer = found.isEmpty() ? given : found.get(0).name().toString();
        String description =
                request.isTrue("describe") ? other.map(roster::describe).orElse("") : "";
        Runnable removal =
                () -> other.ifPresent(member -> agent.members().ifPresent(members -> members.remove(member.name())));
        if (allocator.isEmpty()) {
            removal.run();
            return completedFuture(other.isEmpty() ? ApiResponse.notFound() : done(description));
        }
        AddressControl addresses = allocator.get();
        Function<AllocatorReply, ApiResponse> respond = reply -> {
            if (reply instanceof AllocatorReply.Done || reply instanceof AllocatorReply.TakenOver) {
                removal.run();
            }
            return response(reply, given, description);
        };
        if (!request.isTrue("gone")) {
            return IpamHandler.submit(addresses, n -> new AllocatorEvent.TakeOver(n, peer), respond);
        }
        try {
            Set<PeerName> remaining =
                    request.all("remaining").stream().map(PeerName::parse).collect(Collectors.toUnmodifiableSet());
            return IpamHandler.submit(addresses, n -> new AllocatorEvent.PeerDeclaredGone(n, peer, remaining), respond);
        } catch (IllegalArgumentException e) {
            return completedFuture(ApiResponse.error(400, String.valueOf(e.getMessage())));
        }
    }

    private static ApiResponse response(AllocatorReply reply, String given, String description) {
        return switch (reply) {
            case AllocatorReply.TakenOver taken ->
                ApiResponse.ok(taken.addresses() + " IPs taken over from " + given
                        + (description.isEmpty() ? "" : "\n" + description));
            case AllocatorReply.Done _ -> done(description);
            default -> IpamHandler.failed(reply, "");
        };
    }

    private static ApiResponse done(String description) {
        return description.isEmpty() ? ApiResponse.noContent() : ApiResponse.ok(description);
    }
}
