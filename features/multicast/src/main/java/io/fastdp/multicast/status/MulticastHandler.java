package io.fastdp.multicast.status;

import com.google.common.net.InetAddresses;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.config.UnavailableFeatureMessages;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.feature.http.ApiRequest;
import io.fastdp.feature.http.ApiResponse;
import io.fastdp.feature.http.HttpPath;
import io.fastdp.multicast.MulticastStatus;
import io.fastdp.multicast.group.Group;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Serves {@code /status/multicast}, the multicast groups with their subscribers. Stateless; does not block. */
public final class MulticastHandler {
    public static final HttpPath SERVED = new HttpPath(
            Pattern.compile("/status/multicast"),
            HttpPath.Kind.STATUS_PAGE,
            ApiResponse.error(404, UnavailableFeatureMessages.SNOOPING));

    private MulticastHandler() {}

    public static ApiResponse answer(
            MulticastStatus status, RouterReport router, List<Attachment> containers, ApiRequest request) {
        Optional<Group> group;
        try {
            group = request.first("group").map(MulticastHandler::group);
        } catch (IllegalArgumentException e) {
            return ApiResponse.error(400, String.valueOf(e.getMessage()));
        }
        GroupListingBuilder builder = new GroupListingBuilder(status, router);
        GroupListing listing = group.isPresent() ? builder.of(group.get(), containers) : builder.all(containers);
        return request.acceptsJson() || request.isTrue("json")
                ? ApiResponse.inParts(200, ApiResponse.JSON, JsonWriter.goIndentedChunks(listing))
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
