package io.fastdp.tests.lab.faultplan;

import java.util.EnumSet;
import java.util.List;
import java.util.stream.Stream;

/** The times after which agents treat a silent peer differently. Each is named after one timeout of that length. */
enum AgentTimeout {
    /** The leases of direct routes and of the multicast filter. */
    LEASE(5),
    /** Also the time for which a topology change may be pending. */
    HANDSHAKE(10),
    TCP_KEEPALIVE(15),
    PATH_GRACE_PERIOD(25),
    /** Also the grace periods of old IPsec keys and of a lost peer's DNS names. */
    ADOPTION(30),
    /** Also the read timeout of a mesh connection. */
    HEARTBEAT(60),
    SUSPECT_PEER(80),
    DEPARTED_PEER(180),
    HELD_PEER(300),
    /** Also the retention of withdrawn endpoints. */
    LEARNED_MAC(600);

    private static final int MARGIN_SECONDS = 2;

    private final int seconds;

    AgentTimeout(int seconds) {
        this.seconds = seconds;
    }

    /** Returns the lengths in seconds that end just before and just after each timeout, up to this one. */
    List<String> outagesUpToHere() {
        return EnumSet.range(LEASE, this).stream()
                .flatMap(timeout -> Stream.of(timeout.seconds - MARGIN_SECONDS, timeout.seconds + MARGIN_SECONDS))
                .map(String::valueOf)
                .toList();
    }
}
