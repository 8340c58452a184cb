package io.fastdp.fixed.reserved;

import java.io.IOException;
import java.net.Inet4Address;
import java.util.function.LongPredicate;

/** Supplies the gateway of launcher pods. Blocks on the kernel; thread-safe. */
public interface GatewaySource {
    /** Returns {@link Reservations#gateway} once this node answers for it. */
    Inet4Address gateway(LongPredicate isWanted) throws IOException;
}
