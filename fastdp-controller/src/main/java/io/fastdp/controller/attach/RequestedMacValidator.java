package io.fastdp.controller.attach;

import io.fastdp.controller.device.BridgeException;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.Link;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Checks a MAC address that a container runtime requests for an interface. */
public final class RequestedMacValidator {
    private static final Pattern FORMS = Pattern.compile(
            "\\p{XDigit}{2}([:-])\\p{XDigit}{2}(\\1\\p{XDigit}{2}){4}|\\p{XDigit}{4}(\\.\\p{XDigit}{4}){2}");

    private RequestedMacValidator() {}

    /**
     * Reads a MAC with colons, with hyphens, or as {@code c2b0.5749.47f1}.
     *
     * @throws IllegalArgumentException with a line for the operator, if no interface can have it
     */
    public static MacAddress parse(String text) {
        if (!FORMS.matcher(text.strip()).matches()) {
            throw new IllegalArgumentException("\"" + text + "\" is not a MAC address such as c2:b0:57:49:47:f1");
        }
        MacAddress mac = MacAddress.of(Long.parseLong(text.strip().replaceAll("[:.-]", ""), 16));
        if (mac.isGroup() || mac.isZero()) {
            throw new IllegalArgumentException(
                    mac + " is not a unicast MAC address: its first octet must be even, and it must not be all zeros");
        }
        return mac;
    }

    /** Refuses a MAC that this node uses elsewhere, or that belongs to another IP address. One of another node moves here. */
    static void requireFree(MacAddress mac, InterfaceRequest request, Link bridge, List<Attachment> others)
            throws BridgeException {
        Optional<InetAddress> origin = Attachment.addressOf(mac);
        Optional<InetAddress> own = request.addresses().stream().findFirst().map(Cidr::address);
        if (origin.isPresent() && !origin.equals(own)) {
            throw new BridgeException("MAC address " + mac + " is reserved for the container with the address "
                    + origin.get().getHostAddress() + ": request one that does not begin with 0a:58");
        }
        Optional<String> user = others.stream()
                .filter(each -> each.mac().equals(mac))
                .findFirst()
                .map(each ->
                        each.pod().map(PodRef::toString).or(each::identifier).orElse(each.hostLink()))
                .or(() -> bridge.mac().equals(mac) ? Optional.of(bridge.name()) : Optional.empty());
        if (user.isPresent()) {
            throw new BridgeException("MAC address " + mac + " is in use by " + user.get() + ": request another one");
        }
    }
}
