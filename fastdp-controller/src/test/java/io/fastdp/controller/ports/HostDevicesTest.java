package io.fastdp.controller.ports;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.controller.ports.HostDevices.Guest;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkDetails;
import io.fastdp.netlink.route.LinkIndex;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostDevicesTest {
    private static final String MEMBER = "192.168.122.5";

    private final List<Link> links = new ArrayList<>();

    /** The first match wins. */
    private final Map<IpPrefix, LinkIndex> routes = new LinkedHashMap<>();

    private LinkIndex add(String name, String kind, Optional<LinkIndex> master) {
        LinkIndex index = new LinkIndex(links.size() + 2);
        var details = new LinkDetails(
                Optional.of(kind).filter(it -> !it.isEmpty()),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                OptionalInt.empty());
        MacAddress mac = MacAddress.of(name.startsWith("tun") ? 0 : index.value());
        links.add(new Link(index, name, 0, mac, 1500, master, Optional.empty(), details));
        return index;
    }

    private LinkIndex add(String name, String kind, String route) {
        LinkIndex index = add(name, kind, Optional.empty());
        routes.put(IpPrefix.parse(route), index);
        return index;
    }

    private HostDevices classify(String... admitted) throws NetlinkException {
        var senders = new PortPlan.Senders(
                Set.of(InetAddresses.forString(MEMBER)),
                Stream.of(admitted).map(IpPrefix::parse).toList());
        return HostDevices.of(
                links,
                List.of("weave"),
                senders,
                address -> routes.entrySet().stream()
                        .filter(each -> each.getKey().contains(address))
                        .map(Map.Entry::getValue)
                        .findFirst()
                        .orElse(LinkIndex.NONE));
    }

    @ParameterizedTest
    @CsvSource({
        "enp3s0, '', true",
        "bond0, bond, true",
        "tun0, tun, true",
        "eth1, veth, true",
        "ztabcdef, tun, true",
        "tap0, tun, false",
        "cali0123, veth, false",
        "eni0123a, veth, false",
        "ve-machine, veth, false"
    })
    void bridgeIsOfTheSameClassAsItsPort(String name, String kind, boolean isUplink) throws NetlinkException {
        add(name, kind, Optional.of(add("br0", "bridge", "198.51.100.0/24")));

        assertThat(classify().uplinks()).isEqualTo(isUplink ? List.of("br0", name) : List.of());
    }

    @Test
    void routesToAMemberAndToEverywhereMakeUplinks() throws NetlinkException {
        add("tap0", "tun", "192.168.122.0/24");
        add("docker0", "bridge", "172.17.0.0/16");
        add("wan", "bridge", "0.0.0.0/0");

        assertThat(classify().uplinks()).containsExactly("tap0", "wan");
    }

    @Test
    void memberOnABridgeDoesNotOpenItForOtherGuests() throws NetlinkException {
        add("vnet0", "tun", Optional.of(add("virbr0", "bridge", "192.168.122.0/24")));

        HostDevices devices = classify();

        assertThat(devices.uplinks()).isEmpty();
        assertThat(devices.guests()).containsExactly(new Guest("virbr0", IpPrefix.parse(MEMBER + "/32")));
    }

    @Test
    void wideNetworkAdmitsNoContainer() throws NetlinkException {
        add("weave", "bridge", "10.32.0.0/12");
        add("docker0", "bridge", "172.17.0.0/16");
        add("eth0", "", "0.0.0.0/0");

        HostDevices devices = classify("0.0.0.0/0", "10.0.0.0/8", "172.16.0.0/12", "172.17.0.8/30");

        assertThat(devices.guests()).containsExactly(new Guest("docker0", IpPrefix.parse("172.17.0.8/30")));
    }
}
