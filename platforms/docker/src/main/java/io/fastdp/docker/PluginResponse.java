package io.fastdp.docker;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.IpPrefix;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The responses of Docker's protocols for network and IPAM drivers. Immutable. */
sealed interface PluginResponse extends JsonRecord.Capitalized {
    record Empty() implements PluginResponse {}

    /** A network driver reports a failure in {@code Err}, and an IPAM driver in {@code Error}. */
    record Failure(Optional<String> err, Optional<String> error) implements PluginResponse {
        static Failure of(String method, String message) {
            return method.startsWith("Ipam")
                    ? new Failure(Optional.empty(), Optional.of(message))
                    : new Failure(Optional.of(message), Optional.empty());
        }

        String message() {
            return err.orElseGet(error::orElseThrow);
        }
    }

    record Pool(@JsonProperty("PoolID") String id, Cidr pool, Map<String, Cidr> data) implements PluginResponse {}

    record Address(Cidr address) implements PluginResponse {}

    record Endpoint(@JsonProperty("Interface") Assigned assigned) implements PluginResponse {}

    record Assigned(Optional<IpPrefix> addressIPv6, Optional<MacAddress> macAddress) implements Capitalized {}

    record Joined(InterfaceName interfaceName, List<StaticRoute> staticRoutes) implements PluginResponse {}

    record InterfaceName(String srcName, String dstPrefix) implements Capitalized {}

    record StaticRoute(Cidr destination, int routeType) implements Capitalized {}
}
