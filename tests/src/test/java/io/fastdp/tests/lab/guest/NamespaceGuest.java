package io.fastdp.tests.lab.guest;

import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.packet.NeighbourSocket;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.TestPod;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;

/** A network namespace that migrates like a virtual machine. Its {@code eth0} is a bridge whose one live port changes, so it keeps its carrier and its caches. */
public final class NamespaceGuest {
    public static final String NAME = "guest";

    private final Lab lab;
    private final TestPod pod;
    private final MacAddress mac;
    private int cables;

    /** Creates a guest that is not connected yet. */
    public NamespaceGuest(Lab lab, String mac, String cidr) {
        this.lab = lab;
        this.mac = MacAddress.parse(mac);
        this.pod = TestPod.create(lab, NAME, cidr);
        pod.run("sysctl", "-qw", "net.ipv6.conf.default.addr_gen_mode=1", "net.ipv6.conf.default.accept_dad=0")
                .orFail();
        Lab.ipIn(
                NAME,
                "link add eth0 address " + mac + " up type bridge mcast_snooping 0",
                "link add spare up master eth0 type veth peer name unused",
                "link set unused arp off up",
                "link set eth0 mtu 1280",
                "address add " + cidr + " dev eth0");
    }

    public TestPod pod() {
        return pod;
    }

    /** Connects the guest to a site in place of the last one, and sends nothing, like a guest that boots. */
    public void plugInto(Site site) {
        String old = "tap" + cables;
        String cable = "tap" + ++cables;
        Lab.ipIn(
                site.namespace(),
                "link add %s master %s up type veth peer name %1$s netns %s".formatted(cable, site.bridge(), NAME));
        Lab.ipIn(NAME, "link set " + cable + " arp off up");
        Await.until(
                "a forwarding port",
                Lab.COMMAND_LIMIT,
                site::toString,
                () -> Lab.routing(
                        site.namespace(),
                        route -> route
                                .links()
                                .portsOf(route.links()
                                        .get(site.bridge())
                                        .orElseThrow()
                                        .index())
                                .stream()
                                .filter(port ->
                                        port.name().equals(cable) || port.name().equals("eth0-nic"))
                                .allMatch(port ->
                                        port.details().port().orElseThrow().isForwarding())));
        Lab.routing(NAME, route -> {
            route.links().delete(old);
            route.links()
                    .setMaster(
                            route.links().get(cable).orElseThrow().index(),
                            route.links().get("eth0").orElseThrow().index());
            return cable;
        });
    }

    /** Moves the guest, and announces it with QEMU's five RARP broadcasts. */
    public void migrateTo(Site site) {
        plugInto(site);
        ByteBuffer frame = ByteBuffer.allocate(60);
        MacAddress.BROADCAST.writeTo(frame);
        mac.writeTo(frame);
        frame.put(HexFormat.of().parseHex("80350001080006040003"));
        mac.writeTo(frame);
        mac.writeTo(frame.putInt(0));
        LinkIndex card = Lab.routing(
                NAME, route -> route.links().get("eth0").orElseThrow().index());
        lab.inside(NAME, () -> {
            try (NeighbourSocket socket = NeighbourSocket.ofArp(card, "eth0")) {
                for (int millis : List.of(0, 50, 150, 250, 350)) {
                    Await.pause(Duration.ofMillis(millis));
                    socket.send(frame.array(), card);
                }
            }
            return card;
        });
    }
}
