package io.fastdp.agent.cli.launch;

import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Reads this host's identity: its machine id files, host name and MAC addresses. */
public final class HostIdentity implements IdentityFiles {
    @Override
    public Optional<byte[]> read(String path) {
        try {
            return Optional.of(Files.readAllBytes(Path.of(path)));
        } catch (IOException e) {
            return Optional.empty(); // The file is missing or needs root. The caller tries the next one.
        }
    }

    @Override
    public boolean hasDirectory(String path) {
        return Files.isDirectory(Path.of(path));
    }

    /** Returns the MAC address of an interface in this network namespace. The JDK would omit one without an IP address. */
    public Optional<String> macOf(String device) throws NetlinkException {
        try (RouteNetlink route = RouteNetlink.open(NetlinkKernel.host())) {
            return route.links().get(device).map(link -> link.mac().toString());
        }
    }

    /** Returns the host name. The kernel is asked first, because DNS may be slow or unavailable. */
    public String hostName() {
        Optional<String> kernel = read("/proc/sys/kernel/hostname")
                .map(bytes -> new String(bytes, StandardCharsets.UTF_8).strip())
                .filter(name -> !name.isEmpty());
        return kernel.orElseGet(HostIdentity::resolvedName);
    }

    private static String resolvedName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "localhost";
        }
    }
}
