package io.fastdp.agent.http;

import com.google.common.net.InetAddresses;
import io.fastdp.agent.groups.GroupListing;
import io.fastdp.agent.groups.GroupListingBuilder;
import io.fastdp.agent.groups.GroupListingText;
import io.fastdp.agent.status.AgentControl;
import io.fastdp.agent.status.AgentStatus;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.controller.config.UnavailableFeatureMessages;
import io.fastdp.multicast.MulticastStatus;
import io.fastdp.multicast.group.Group;
import java.net.InetAddress;
import java.util.Optional;

/** Serves {@code /status/multicast}, the multicast groups with their subscribers. Stateless; does not block. */
final class MulticastHandler {
    private MulticastHandler() {}

    static ApiResponse answer(AgentControl agent, ApiRequest request) {
        AgentStatus status = agent.status();
        if (status.feature(MulticastStatus.class).isEmpty()) {
            return status.health().started()
                    ? ApiResponse.error(404, UnavailableFeatureMessages.SNOOPING)
                    : ApiRouter.starting();
        }
        Optional<Group> group;
        try {
            group = request.first("group").map(MulticastHandler::group);
        } catch (IllegalArgumentException e) {
            return ApiResponse.error(400, String.valueOf(e.getMessage()));
        }
        GroupListingBuilder builder =
                new GroupListingBuilder(status.feature(MulticastStatus.class).get(), status.router());
        GroupListing listing =
                group.isPresent() ? builder.of(group.get(), agent.containers()) : builder.all(agent.containers());
        return request.acceptsJson() || request.isTrue("json")
                ? ApiResponse.inParts(200, ApiRouter.JSON, JsonWriter.goIndentedChunks(listing))
                : ApiResponse.ok(GroupListingText.of(listing, request.isTrue("all")));
    }

    private static Group group(String text) {
        Optional<InetAddress> address = Optional.of(text)
                .filter(it -> !it.contains("%") && InetAddresses.isInetAddress(it))
                .map(InetAddresses::forString)
                .filter(InetAddress::isMulticastAddress);
        if (address.isEmpty()) {
            throw new IllegalArgumentException("\"" + LogMessageFormatter.singleLine(text)
                    + "\" is not a multicast group; give an address such as 239.1.1.1 or ff05::1234");
        }
        return Group.of(address.get())
                .orElseThrow(() -> new IllegalArgumentException(text + " is always sent to all nodes, because it has"
                        + " the MAC address of a control group; its subscribers are not tracked"));
    }
}
