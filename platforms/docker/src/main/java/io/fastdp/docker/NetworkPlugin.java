package io.fastdp.docker;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonRecord.Capitalized;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.attach.InterfaceRequest;
import io.fastdp.controller.config.IsolatedSubnets;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.ipam.AllocatorStatus;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Ipv4;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.net.Inet4Address;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Implements fastdp's Docker plugin, which is both a remote network driver and an IPAM driver. To start a container,
 * Docker calls {@code RequestAddress}, {@code CreateEndpoint} and {@code Join}. To stop it, Docker calls {@code Leave},
 * {@code DeleteEndpoint} and {@code ReleaseAddress}. {@link ContainerLifecycle} describes the whole sequence, including
 * DNS names and the alternative of attaching a container with the variable {@code WEAVE_CIDR}.
 *
 * <p>Docker connects to sockets of the helper program {@code fastdp-docker}, which is written in C. That program
 * answers the calls whose response never changes, and forwards the others to this class. The id of a Docker address
 * pool encodes the pool's subnet and allocation range, as in Weave Net's plugin. Thread-safe; a call blocks for a few
 * seconds at most.
 */
final class NetworkPlugin {
    /**
     * Marks errors after which {@link FailedStartRetrier} starts the container again. Docker stores these errors, and
     * {@code fastdp-docker} uses the same text, so it must never change.
     */
    static final String NOT_READY = "fastdp is not ready";

    /** The IPAM address space of fastdp's pools, which {@code fastdp-docker} announces to Docker. */
    private static final String ADDRESS_SPACE = "weavelocal";

    private static final String GATEWAY = "com.docker.network.gateway";
    private static final Pattern POOL = Pattern.compile("weave-([0-9./]+)-([0-9./]+)");
    private static final Cidr MULTICAST = Cidr.parse("224.0.0.0/4");

    /** Docker's route type for a directly connected route. */
    private static final int CONNECTED = 1;

    private static final int EXAMPLE_PREFIX_LENGTH = 24;
    private static final Duration SAME_NETWORK_WINDOW = Duration.ofSeconds(1);

    private final PluginEndpoints endpoints;
    private final NetworkOptions options;
    private final NetworkSubnets subnets;
    private final IsolatedSubnets isolation;

    /** The endpoint that has the multicast route, by sandbox. Docker fails if a second endpoint adds that route. */
    private final Cache<String, String> routed =
            CacheBuilder.newBuilder().expireAfterWrite(Duration.ofMinutes(2)).build();

    /** Pools whose network is being created. An address that Docker requests meanwhile is an auxiliary address. */
    private final Cache<String, Boolean> creating =
            CacheBuilder.newBuilder().expireAfterWrite(SAME_NETWORK_WINDOW).build();

    /** Until this time, another request for the default subnet counts as a retry for the same network. */
    private final AtomicLong defaultUntil = new AtomicLong(System.nanoTime());

    private record PoolRequest(String pool, String subPool, boolean v6) implements Capitalized {}

    private record AddressRequest(@JsonProperty("PoolID") String poolId, String address, Map<String, String> options)
            implements Capitalized {}

    private record NetworkRequest(
            @JsonProperty("NetworkID") String id,
            @JsonProperty("IPv4Data") List<NetworkPool> pools,
            DriverOptions options)
            implements Capitalized {}

    private record DriverOptions(
            @JsonProperty("com.docker.network.generic") Map<String, String> given) implements Capitalized {}

    private record NetworkPool(String addressSpace, String pool) implements Capitalized {}

    /** Only {@code CreateEndpoint} has the interface, and only {@code Join} has the sandbox. */
    private record EndpointRequest(
            @JsonProperty("EndpointID") String id,
            @JsonProperty("NetworkID") String network,
            @JsonProperty("Interface") Interface link,
            String sandboxKey)
            implements Capitalized {}

    private record Interface(String address, String addressIPv6, String macAddress) implements Capitalized {}

    NetworkPlugin(
            PluginEndpoints endpoints, NetworkSubnets subnets, IsolatedSubnets isolation, NetworkOptions options) {
        this.subnets = subnets;
        this.isolation = isolation;
        this.endpoints = endpoints;
        this.options = options;
    }

    /** Handles a call and returns the JSON response for Docker, which also reports failures. */
    PluginResponse handle(String driver, String method, byte[] body) {
        try {
            JsonField call = JsonField.parse(body);
            return switch (method) {
                case "IpamDriver.RequestPool" -> requestPool(call.asLenient(PoolRequest.class));
                case "IpamDriver.RequestAddress" -> requestAddress(call.asLenient(AddressRequest.class));
                case "NetworkDriver.CreateEndpoint" -> createEndpoint(call.asLenient(EndpointRequest.class));
                case "NetworkDriver.Join" -> join(call.asLenient(EndpointRequest.class));
                default -> {
                    handleWithoutResult(driver, method, call);
                    yield new PluginResponse.Empty();
                }
            };
        } catch (IOException | IllegalArgumentException e) {
            return PluginResponse.Failure.of(method, String.valueOf(e.getMessage()));
        }
    }

    /** Handles the calls whose response is empty. */
    private void handleWithoutResult(String driver, String method, JsonField call) throws IOException {
        switch (method) {
            case "IpamDriver.ReleaseAddress" ->
                releaseAddress(call.asLenient(AddressRequest.class).address());
            case "NetworkDriver.CreateNetwork" -> createNetwork(driver, call.asLenient(NetworkRequest.class));
            case "NetworkDriver.DeleteEndpoint" -> endpoints.delete(id(call.asLenient(EndpointRequest.class)));
            case "NetworkDriver.Leave" -> routed.asMap().values().remove(id(call.asLenient(EndpointRequest.class)));
            default -> throw new IOException("fastdp does not support the call " + method);
        }
    }

    /** A derived IPv6 address needs no release of its own. */
    private void releaseAddress(String address) throws IOException {
        if (!address.contains(":")) {
            endpoints.release(Cidr.parseAddress(address));
        }
    }

    private static String id(EndpointRequest call) throws IOException {
        String id = call.id();
        if (!id.matches("[0-9a-z]{12,64}")) {
            throw new IOException("\"" + id + "\" is not a valid endpoint id");
        }
        return id;
    }

    private PluginResponse requestPool(PoolRequest call) throws IOException {
        if (call.v6()) {
            throw new IOException(
                    "omit --ipv6: containers get IPv6 addresses without it if the agent has --ipalloc-range6");
        }
        AllocatorStatus status = endpoints.allocator().status();
        String given = call.pool();
        if (given.isEmpty() && isolation.isOn() && subnets.contains(status.defaultSubnet())) {
            throw new IOException(sameNetwork(status.range()));
        }
        long now = System.nanoTime();
        // Docker retries forever while the returned subnet overlaps a host route.
        if (given.isEmpty() && now - defaultUntil.getAndSet(now + SAME_NETWORK_WINDOW.toNanos()) < 0) {
            throw new IOException("this host has a route to " + status.defaultSubnet()
                    + ", so Docker will not select it automatically: add --subnet " + status.defaultSubnet());
        }
        Cidr subnet =
                given.isEmpty() ? status.defaultSubnet() : Cidr.parse(given).network();
        String part = call.subPool();
        Cidr range = part.isEmpty() ? subnet : Cidr.parse(part).network();
        if (!status.range().overlaps(range)) {
            throw new IOException(
                    range + " is outside fastdp's range: use --subnet " + status.range() + ", or a part of it");
        }
        String id = "weave-" + subnet + "-" + range;
        creating.put(id, true);
        // If the response names a gateway, Docker does not allocate an address for one.
        return new PluginResponse.Pool(id, subnet, Map.of(GATEWAY, subnet));
    }

    private static String sameNetwork(Cidr range) {
        int length = Math.max(EXAMPLE_PREFIX_LENGTH, range.prefixLength() + 1);
        Cidr example = new Cidr(Ipv4.ofLong(Ipv4.toLong(range.address()) + range.size() - 1), length).network();
        return """
                another network has the default subnet, so the two would be one network. Give each its own part of %s, \
                the same on all hosts: add --subnet %s, or these lines to the network in a Compose file:
                    ipam:
                      driver: fastdp
                      config: [{subnet: %2$s}]""".formatted(range, example);
    }

    private PluginResponse requestAddress(AddressRequest call) throws IOException {
        Matcher pool = POOL.matcher(call.poolId());
        if (!pool.matches()) {
            throw new IOException("\"" + call.poolId() + "\" is not a fastdp pool: recreate the network");
        }
        Cidr subnet = Cidr.parse(pool.group(1));
        String given = call.address();
        Inet4Address address;
        if (GATEWAY.equals(call.options().get("RequestAddressType"))) {
            address = given.isEmpty() ? subnet.address() : Cidr.parseAddress(given);
            endpoints.reserve(new Cidr(address, subnet.prefixLength()));
        } else if (given.isEmpty()) {
            address = endpoints.assign(Cidr.parse(pool.group(2)));
        } else if (creating.getIfPresent(pool.group()) != null) {
            address = Cidr.parseAddress(given);
            endpoints.reserve(new Cidr(address, subnet.prefixLength()));
        } else {
            address = endpoints.claim(new Cidr(Cidr.parseAddress(given), subnet.prefixLength()));
        }
        return new PluginResponse.Address(new Cidr(address, subnet.prefixLength()));
    }

    /** Networks of the driver {@code weave} get their addresses from a cluster-wide store. */
    private void createNetwork(String driver, NetworkRequest call) throws IOException {
        defaultUntil.set(System.nanoTime());
        for (NetworkPool pool : call.pools()) {
            creating.asMap().keySet().removeIf(id -> id.startsWith("weave-" + pool.pool() + "-"));
        }
        options.check(call.options().given());
        for (NetworkPool pool : driver.equals("weave") ? List.<NetworkPool>of() : call.pools()) {
            if (!pool.addressSpace().equals(ADDRESS_SPACE)) {
                throw new IOException(
                        "Docker would assign the same addresses on each host: run 'docker network create -d " + driver
                                + " --ipam-driver " + driver + " --subnet "
                                + endpoints.allocator().status().defaultSubnet() + " NAME'");
            }
            if (isolation.isOn()) {
                subnets.created(Cidr.parse(pool.pool()));
            }
        }
        options.created(call.id(), call.options().given());
    }

    private PluginResponse createEndpoint(EndpointRequest call) throws IOException {
        Interface link = call.link();
        Cidr address = Cidr.parse(link.address());
        String given = link.macAddress();
        MacAddress derived = isolation.networkOf(address).isPresent()
                ? IsolatedSubnets.memberMac(address)
                : Attachment.macOf(address.address());
        MacAddress mac = given.isEmpty() ? derived : MacAddress.parse(given);
        // Docker rejects a response that repeats a value from its request.
        Optional<IpPrefix> ipv6 =
                endpoints.derivedIpv6(address).filter(any -> link.addressIPv6().isEmpty());
        endpoints.create(id(call), address, ipv6, mac, options.mtu(call.network()));
        Optional<MacAddress> chosenMac = Optional.of(mac).filter(any -> given.isEmpty());
        return ipv6.isEmpty() && chosenMac.isEmpty()
                ? new PluginResponse.Empty()
                : new PluginResponse.Endpoint(new PluginResponse.Assigned(ipv6, chosenMac));
    }

    /** Returns no gateway, so that Docker adds its own bridge for external traffic and published ports. */
    private PluginResponse join(EndpointRequest call) throws IOException {
        String id = id(call);
        String sandbox = call.sandboxKey();
        boolean route = options.hasMulticastRoute(call.network())
                && !hasRoute(sandbox)
                && routed.asMap().putIfAbsent(sandbox, id) == null;
        return new PluginResponse.Joined(
                new PluginResponse.InterfaceName(DeviceNames.innerOfEndpoint(id), InterfaceRequest.DEFAULT_INTERFACE),
                route ? List.of(new PluginResponse.StaticRoute(MULTICAST, CONNECTED)) : List.of());
    }

    private static boolean hasRoute(String sandbox) {
        try (NetworkNamespace namespace = NetworkNamespace.ofPath(Path.of(sandbox));
                RouteNetlink route = RouteNetlink.open(namespace.kernel())) {
            return route.routes().list().stream()
                    .anyMatch(each -> each.destination().equals(MULTICAST.prefix()));
        } catch (IOException e) {
            return false; // Docker creates the namespace of a new container later
        }
    }
}
