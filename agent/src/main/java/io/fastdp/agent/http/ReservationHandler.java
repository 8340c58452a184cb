package io.fastdp.agent.http;

import io.fastdp.agent.status.AgentControl;
import io.fastdp.fixed.reserved.Reservations;
import io.fastdp.ipam.address.Cidr;
import java.io.IOException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Handles {@code /reservation/NAME[/ADDRESS]} and {@code /gateway}. Stateless; does not block. */
final class ReservationHandler {
    private static final Pattern PATH = Pattern.compile("/gateway|/reservation/(?<name>[^/]+)(/(?<address>[^/]+))?");

    private ReservationHandler() {}

    static boolean handles(String path) {
        return PATH.matcher(path).matches();
    }

    static ApiResponse answer(AgentControl agent, ApiRequest request) {
        if (request.crossOrigin()) {
            return ApiResponse.refusedToWebPages();
        }
        Optional<Reservations> reservations = agent.reservations();
        if (reservations.isEmpty()) {
            return agent.attachments().isEmpty()
                    ? ApiRouter.starting()
                    : ApiResponse.error(400, "this needs a fixed range: set --fixed-range (FIXED_RANGE) on all nodes");
        }
        try {
            return change(reservations.get(), request);
        } catch (IOException | IllegalArgumentException e) {
            return ApiResponse.error(400, String.valueOf(e.getMessage()));
        }
    }

    private static ApiResponse change(Reservations reservations, ApiRequest request) throws IOException {
        Matcher path = PATH.matcher(request.path());
        String name = path.matches() ? path.group("name") : null;
        if (name == null) {
            return request.posts()
                    ? ApiResponse.ok(reservations.gateway(any -> false).getHostAddress())
                    : ApiResponse.wrongMethod();
        }
        String address = path.group("address");
        if (address != null && request.puts()) {
            reservations.reserve(name, Cidr.parseAddress(address));
        } else if (address == null && request.deletes()) {
            reservations.release(name);
        } else {
            return ApiResponse.wrongMethod();
        }
        return ApiResponse.noContent();
    }
}
