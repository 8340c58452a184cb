package io.fastdp.controller.device;

import io.fastdp.controller.config.DnsOptions;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.config.ListenAddress;
import io.fastdp.firewall.DnsAllowRules;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds Docker's bridges, over which containers query the name server. Confined to one thread. */
public final class DockerBridges {
    /** Connects the containers of a plugin's network to the host. Docker creates it for the first one. */
    public static final String GATEWAY = "docker_gwbridge";

    /** The bridge of a user-defined network is named after the network's id. */
    private static final Pattern OF_NETWORK = Pattern.compile("br-[0-9a-f]{12}");

    private static final Logger LOG = LoggerFactory.getLogger(DockerBridges.class);

    private final Optional<DnsOptions> names;
    private List<DnsAllowRules> last = List.of();

    public DockerBridges(LaunchConfig config) {
        names = config.docker().isPresent() ? config.names() : Optional.empty();
    }

    /**
     * Where the name server is to listen: at {@code --dns-listen-address}, or else on Docker's default bridge.
     *
     * @throws IOException the address does not exist yet
     */
    public static InetSocketAddress nameServer(DnsOptions options) throws IOException {
        if (options.listen().isPresent()) {
            ListenAddress.Tcp given = options.listen().get();
            return new InetSocketAddress(
                    InetAddress.getByName(given.host().isEmpty() ? "0.0.0.0" : given.host()), given.port());
        }
        return DeviceAddress.of(options.dockerBridge())
                .map(found -> new InetSocketAddress(found.getHostAddress(), DnsOptions.DNS_PORT))
                .orElseThrow(() -> new IOException("Docker's bridge " + options.dockerBridge() + " has no address"));
    }

    /** What the packet filter must accept. While that cannot be determined, the result is the previous one. */
    public List<DnsAllowRules> dnsAccess() {
        try {
            if (names.isPresent()) {
                last = dnsAccess(
                        nameServer(names.get()),
                        names.get().dockerBridge(),
                        NetworkInterface.networkInterfaces().map(NetworkInterface::getName));
            }
        } catch (IOException e) {
            LOG.debug("The rules for the name server stay as they are: {}", e.getMessage());
        }
        return last;
    }

    static List<DnsAllowRules> dnsAccess(InetSocketAddress server, String defaultBridge, Stream<String> devices) {
        if (!(server.getAddress() instanceof Inet4Address address) || address.isLoopbackAddress()) {
            return List.of();
        }
        return Stream.concat(
                        Stream.of(defaultBridge, GATEWAY),
                        devices.filter(OF_NETWORK.asMatchPredicate()).sorted())
                .distinct()
                .map(device -> new DnsAllowRules(device, server))
                .toList();
    }
}
