package io.fastdp.tests.lab.differential;

import io.fastdp.netlink.IpVersion;
import java.util.ArrayList;
import java.util.List;

/** How a client reaches its server. */
record Route(IpVersion version, boolean isRemote, boolean usesService) {
    static List<Route> all() {
        List<Route> all = new ArrayList<>();
        for (IpVersion version : IpVersion.values()) {
            for (boolean isRemote : List.of(false, true)) {
                all.add(new Route(version, isRemote, false));
                all.add(new Route(version, isRemote, true));
            }
        }
        return all;
    }

    String serviceAddress() {
        return (version == IpVersion.IPV4 ? "10.96.0." : "fd00:96::") + (isRemote ? 2 : 1);
    }

    @Override
    public String toString() {
        return "IPv" + version.number() + " to a " + (isRemote ? "remote " : "local ")
                + (usesService ? "Service" : "pod");
    }
}
