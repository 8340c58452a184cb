package io.fastdp.fixed.feature;

import io.fastdp.feature.http.ApiRequest;
import io.fastdp.feature.http.ApiResponse;
import io.fastdp.feature.http.HttpPath;
import io.fastdp.fixed.reserved.Reservations;
import io.fastdp.ipam.address.Cidr;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Handles {@code /reservation/NAME[/ADDRESS]} and {@code /gateway}. Stateless; does not block. */
final class ReservationHandler {
    private static final Pattern PATH = Pattern.compile("/gateway|/reservation/(?<name>[^/]+)(/(?<address>[^/]+))?");
    static final HttpPath SERVED = new HttpPath(
            PATH,
            HttpPath.Kind.CONTROL,
            ApiResponse.error(400, "this needs a fixed range: set --fixed-range (FIXED_RANGE) on all nodes"));

    private ReservationHandler() {}

    static ApiResponse answer(Reservations reservations, ApiRequest request) {
        try {
            return change(reservations, request);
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
