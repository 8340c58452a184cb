package io.fastdp.fixed.reserved;

import io.fastdp.fixed.gossip.AddressUse;
import io.fastdp.fixed.gossip.Holder;
import java.net.Inet4Address;
import java.util.Optional;
import java.util.regex.Pattern;

/** An address of the fixed range that all nodes keep for one name. Immutable. */
public record ReservedAddress(Inet4Address address, String name) {
    /** The name of a shared gateway. No guest can have it. */
    public static final String GATEWAY = "fastdp:gateway";

    private static final Pattern LABEL = Pattern.compile("[a-z0-9][a-z0-9_-]{0,62}");

    /** A guest's name becomes a DNS label. */
    static boolean isValidName(String name) {
        return name.equals(GATEWAY) || LABEL.matcher(name).matches();
    }

    public boolean isGateway() {
        return name.equals(GATEWAY);
    }

    public Holder toHolder() {
        return new Holder(
                new AddressUse(address, isGateway() ? "the shared gateway" : "guest " + name, Optional.empty()),
                "",
                true);
    }
}
