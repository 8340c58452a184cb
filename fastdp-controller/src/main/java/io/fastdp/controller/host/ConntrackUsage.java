package io.fastdp.controller.host;

import io.fastdp.netlink.Sysctl;
import java.io.IOException;

/**
 * How full the conntrack table of the calling thread's network namespace is.
 *
 * @param capacity 0 if it is unlimited, or if the kernel has no conntrack
 */
public record ConntrackUsage(long entries, long capacity) {
    public static ConntrackUsage read() throws IOException {
        return new ConntrackUsage(number("netfilter/nf_conntrack_count"), number("netfilter/nf_conntrack_max"));
    }

    private static long number(String setting) throws IOException {
        return Long.parseLong(Sysctl.read(setting).orElse("0"));
    }

    /** Returns how many entries lie above a percentage of the capacity. */
    public long above(int percent) {
        return capacity == 0 ? 0 : Math.max(0, entries - capacity * percent / 100);
    }
}
