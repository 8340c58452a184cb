package io.fastdp.controller.attach;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.controller.device.BridgeException;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.controller.device.TestNode;
import io.fastdp.controller.device.VethPair;
import io.fastdp.controller.mtu.DeviceMtuSetter;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.Sysctl;
import io.fastdp.netlink.packet.FrameBatch;
import io.fastdp.netlink.packet.FrameSocket;
import io.fastdp.netlink.packet.PacketPoll;
import io.fastdp.netlink.route.BridgePortOption;
import io.fastdp.netlink.route.FdbEntry;
import io.fastdp.netlink.route.InterfaceAddress;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.LinkSpec;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.netlink.testing.FailingKernel;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs on the real kernel, in namespaces of its own. */
class AttacherKernelTest {
    private static final MacAddress MAC = MacAddress.parse("0a:58:0a:20:00:05");

    private TestNode node;
    private long container;

    @BeforeEach
    void startContainer() throws IOException {
        node = new TestNode();
        container = node.container();
    }

    @AfterEach
    void stop() {
        if (node != null) {
            node.close();
        }
    }

    /** The attacher works in the thread's namespace. */
    private Attachment attach(InterfaceRequest request) throws IOException {
        return node.namespace.call(() -> node.attacher().attach(request));
    }

    private boolean detach(InterfaceRequest request) throws IOException {
        return node.namespace.call(() -> node.attacher().detach(request));
    }

    private List<String> ports() throws IOException {
        return node.route.links().portsOf(node.link("weave").index()).stream()
                .map(Link::name)
                .toList();
    }

    @Test
    void aContainerIsAttachedWithAddressMacMtuAndMulticastRoute() throws IOException {
        Attachment attachment = attach(TestNode.request(container, "10.32.0.5/12"));

        assertThat(attachment.mac()).isEqualTo(MAC);
        assertThat(attachment.addresses()).containsExactly(InetAddress.getByName("10.32.0.5"));
        try (NetworkNamespace inside = NetworkNamespace.ofProcess(container);
                RouteNetlink route = RouteNetlink.open(inside.kernel())) {
            Link ethwe = route.links().get("ethwe").orElseThrow();
            assertThat(ethwe.mac()).isEqualTo(MAC);
            assertThat(ethwe.mtu()).isEqualTo(1376);
            assertThat(ethwe.isRunning()).isTrue();
            assertThat(route.routes().list())
                    .anyMatch(r -> r.destination().toString().equals("224.0.0.0/4"));
            assertThat(inside.call(() -> Sysctl.read("ipv4/neigh/ethwe/base_reachable_time_ms")))
                    .contains("5000");
            assertThat(inside.call(() -> Sysctl.read("ipv4/neigh/ethwe/ucast_solicit")))
                    .contains("1");
        }
    }

    @Test
    void theHostEndIsAHairpinPortThatKnowsTheContainersMac() throws IOException {
        Attachment attachment = attach(TestNode.request(container, "10.32.0.5/12"));

        Link hostEnd = node.link(attachment.hostLink());
        assertThat(hostEnd.name()).startsWith("vethwepl");
        assertThat(hostEnd.isUp()).isTrue();
        assertThat(hostEnd.mtu()).isEqualTo(VethPair.LARGEST_MTU);
        assertThat(hostEnd.details().port().orElseThrow().has(BridgePortOption.HAIRPIN))
                .isTrue();
        assertThat(node.route.fdb().of(node.link("weave").index()))
                .filteredOn(e -> e.mac().equals(MAC) && e.vlan().isEmpty())
                .singleElement()
                .matches(FdbEntry::isStatic)
                .matches(e -> e.port().equals(hostEnd.index()));
    }

    private boolean join(String other) throws IOException {
        return node.namespace.call(() -> node.attacher().connector().join(other));
    }

    @Test
    void anotherBridgeIsJoinedOnceAndSeparatedAgain() throws IOException {
        String other = "br-0123456789ab";
        node.route.links().create(LinkSpec.bridge(other));
        node.route.links().create(LinkSpec.bridge("br-9999956789ab"));

        assertThat(join(other)).isTrue();
        assertThat(join(other)).isFalse();

        assertThat(ports()).contains("vethwebl56789ab");
        Link inner = node.link("vethwebg56789ab");
        assertThat(inner.isRunning()).isTrue();
        assertThat(inner.master()).contains(node.link(other).index());
        assertThat(node.link(other).mtu()).isEqualTo(1500);
        assertThat(node.namespace.call(() -> node.attacher().list()))
                .as("is no container")
                .isEmpty();
        assertThatThrownBy(() -> join("br-9999956789ab"))
                .hasMessageContaining("another bridge whose name has the same suffix");
        assertThat(node.attacher().connector().part(other)).isTrue();
        assertThat(node.attacher().connector().hasJoined()).isFalse();
        assertThat(node.attacher().connector().part(other)).isFalse();
    }

    @Test
    void onlyAnotherLinuxBridgeCanBeJoined() {
        for (String name : List.of("weave", "lo", "docker0", "a-name-longer-than-links-have")) {
            assertThatThrownBy(() -> join(name))
                    .isInstanceOf(BridgeException.class)
                    .hasMessageContaining(name);
        }
    }

    @Test
    void aNewMtuIsSetInContainersWithoutOneOfTheirOwn(@TempDir Path state) throws IOException {
        attach(TestNode.request(container, "10.32.0.5/12"));
        DeviceMtuSetter links = mtuSetter(state);

        links.setMtu(1350);
        int followed = innerMtu();
        setInnerMtu(1300);
        links.setMtu(1450);

        assertThat(followed).isEqualTo(1350);
        assertThat(innerMtu()).isEqualTo(1300);
        assertThat(links.mtu()).hasValue(1450);
    }

    @Test
    void containersFollowABridgeThatTheNextAgentFindsWithAnotherMtu(@TempDir Path state) throws IOException {
        attach(TestNode.request(container, "10.32.0.5/12"));
        mtuSetter(state).setMtu(1350);
        node.route.links().setMtu(node.route.links().get("weave").orElseThrow().index(), 1450);

        mtuSetter(state).setMtu(1450);

        assertThat(innerMtu()).isEqualTo(1450);
    }

    private DeviceMtuSetter mtuSetter(Path state) {
        return new DeviceMtuSetter(node.route, "weave", "datapath", new ReentrantLock(), state.resolve("mtu"));
    }

    @Test
    void anInterfaceThatLeadsToAVirtualMachineKeepsItsMtu(@TempDir Path state) throws IOException {
        InterfaceRequest request = TestNode.request(container, "10.32.0.5/12");
        attach(request);
        int before = innerMtu();
        try (NetworkNamespace namespace = request.namespace().open();
                RouteNetlink inside = RouteNetlink.open(namespace.kernel())) {
            inside.links().create(LinkSpec.bridge("k6t"));
            inside.links()
                    .setMaster(
                            inside.links()
                                    .get(request.interfaceName())
                                    .orElseThrow()
                                    .index(),
                            inside.links().get("k6t").orElseThrow().index());
        }

        mtuSetter(state).setMtu(1350);

        assertThat(innerMtu()).isEqualTo(before).isNotEqualTo(1350);
    }

    @Test
    void anInterfaceOfACallerThatLeftIsRemovedIfItIsNew() throws IOException {
        InterfaceRequest request = TestNode.request(container, "10.32.0.5/12");
        assertThatThrownBy(
                        () -> node.namespace.call(() -> node.attacher().attach(request, () -> false, hostLink -> {})))
                .hasMessageContaining("was ready too late");
        assertThat(ports()).containsExactly(DeviceNames.ROUTER_PORT);

        Attachment made = attach(request);
        assertThatThrownBy(
                        () -> node.namespace.call(() -> node.attacher().attach(request, () -> false, hostLink -> {})))
                .hasMessageContaining("was ready too late");

        assertThat(ports()).contains(made.hostLink());
    }

    @Test
    void interfacesAreFoundByTheirIdentifierOnly() throws IOException {
        attach(filed("one"));
        String other = attach(new InterfaceRequest(
                        "other",
                        new NamespaceRef.OfProcess(container),
                        List.of(Cidr.parse("10.32.0.6/12")),
                        "net1",
                        Optional.of("one:net1"),
                        InterfaceOptions.DEFAULT))
                .hostLink();

        assertThat(node.namespace.call(() -> node.attacher().removeInterfaces("one")))
                .hasSize(1);
        assertThat(node.namespace.call(() -> node.attacher().removeInterfaces("one")))
                .isEmpty();

        assertThat(ports()).containsExactlyInAnyOrder(DeviceNames.ROUTER_PORT, other);
    }

    /** Other hosts may still have the address's previous MAC in their tables. */
    @Test
    void aNewAddressIsAnnounced() throws IOException {
        long neighbour = node.container();
        attach(TestNode.request(neighbour, "10.32.0.9/12"));
        try (NetworkNamespace inside = NetworkNamespace.ofProcess(neighbour);
                FrameSocket frames = inside.call(AttacherKernelTest::listen);
                PacketPoll poll = PacketPoll.open(frames)) {

            attach(TestNode.request(container, "10.32.0.5/12"));

            FrameBatch batch = new FrameBatch(16);
            boolean heard = false;
            while (!heard) {
                assertThat(poll.await(30_000)).as("something was heard").isPositive();
                frames.receive(batch);
                for (int i = 0; i < batch.count(); i++) {
                    heard |= isAnnouncement(batch.memory().bytes(), batch.offset(i), 0x0a200005);
                }
            }
        }
    }

    private static FrameSocket listen() throws IOException {
        try (RouteNetlink route = RouteNetlink.open(NetlinkKernel.host())) {
            return FrameSocket.open(route.links().get("ethwe").orElseThrow().index(), "ethwe", 1 << 16);
        }
    }

    /** A gratuitous ARP (RFC 826) for this address. */
    private static boolean isAnnouncement(ByteBuffer memory, int frame, int address) {
        return memory.getShort(frame + 12) == 0x0806
                && memory.getInt(frame + 28) == address
                && memory.getInt(frame + 38) == address;
    }

    private int innerMtu() throws IOException {
        try (NetworkNamespace inside = NetworkNamespace.ofProcess(container);
                RouteNetlink route = RouteNetlink.open(inside.kernel())) {
            return route.links().get("ethwe").orElseThrow().mtu();
        }
    }

    private void setInnerMtu(int mtu) throws IOException {
        try (NetworkNamespace inside = NetworkNamespace.ofProcess(container);
                RouteNetlink route = RouteNetlink.open(inside.kernel())) {
            route.links().setMtu(route.links().get("ethwe").orElseThrow().index(), mtu);
        }
    }

    @Test
    void attachingTwiceChangesNothing() throws IOException {
        Attachment first = attach(TestNode.request(container, "10.32.0.5/12"));

        Attachment second = attach(TestNode.request(container, "10.32.0.5/12"));

        assertThat(second).isEqualTo(first);
        assertThat(ports()).hasSize(2);
    }

    @Test
    void aSecondAddressIsAddedAndTheInterfaceIsRemovedWithTheLastOne() throws IOException {
        InterfaceRequest first = TestNode.request(container, "10.32.0.5/12");
        InterfaceRequest second = TestNode.request(container, "10.32.0.6/12");
        attach(first);

        Attachment both = attach(second);

        assertThat(both.mac()).isEqualTo(MAC);
        assertThat(both.addresses()).hasSize(2);
        assertThat(detach(first)).isTrue();
        assertThat(ports()).hasSize(2);
        assertThat(detach(second)).isTrue();
        assertThat(ports()).containsExactly(DeviceNames.ROUTER_PORT);
        assertThat(detach(second)).isFalse();
    }

    @Test
    void aContainerIdNamesTheHostEnd() throws IOException {
        InterfaceRequest request = TestNode.request(
                "deadbeefcafe", new NamespaceRef.OfProcess(container), Cidr.parse("10.32.0.5/12"), "eth0");

        assertThat(attach(request).hostLink()).isEqualTo("vethwepldeadbee");
    }

    @Test
    void idsThatStartAlikeGetDifferentHostEnds() throws IOException {
        long other = node.container();
        String first = attach(TestNode.request(
                        "deadbeefcafe", new NamespaceRef.OfProcess(container), Cidr.parse("10.32.0.5/12"), "eth0"))
                .hostLink();

        String second = attach(TestNode.request(
                        "deadbeef0000", new NamespaceRef.OfProcess(other), Cidr.parse("10.32.0.6/12"), "eth0"))
                .hostLink();

        assertThat(second).isNotEqualTo(first);
    }

    @Test
    void containersMayBeAttachedAtTheSameTimeThoughTheirIdsStartAlike() throws Exception {
        ExecutorService callers = Executors.newFixedThreadPool(4);
        List<Future<Attachment>> made = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            InterfaceRequest request = TestNode.request(
                    "deadbeef000" + i,
                    new NamespaceRef.OfProcess(node.container()),
                    Cidr.parse("10.32.0." + (5 + i) + "/12"),
                    "eth0");
            made.add(callers.submit(() -> node.namespace.call(() -> {
                try (RouteNetlink own = RouteNetlink.open(node.kernel())) {
                    return new Attacher(own, "weave").attach(request);
                }
            })));
        }

        Set<String> hostLinks = new HashSet<>();
        for (Future<Attachment> each : made) {
            hostLinks.add(each.get().hostLink());
        }
        callers.shutdown();

        assertThat(hostLinks).hasSize(4).contains("vethwepldeadbee");
        assertThat(ports()).containsAll(hostLinks);
    }

    @Test
    void anInterfaceIsFoundByItsNamespaceAsLongAsItIsAttached() throws IOException {
        Attachment made = attach(TestNode.request(container, "10.32.0.5/12"));
        NamespaceRef namespace = new NamespaceRef.OfProcess(container);

        assertThat(node.namespace.call(() -> node.attacher().find(namespace, "ethwe")))
                .contains(made);
        assertThat(node.namespace.call(() -> node.attacher().find(namespace, "eth0")))
                .isEmpty();

        node.route.links().setMaster(made.hostIndex(), LinkIndex.NONE);
        assertThat(node.namespace.call(() -> node.attacher().find(namespace, "ethwe")))
                .isEmpty();
    }

    @Test
    void hairpinMtuAndRoutesAreAsRequested() throws IOException {
        InterfaceRequest plain = TestNode.request(container, "10.32.0.5/12");
        Inet4Address gateway = Cidr.parseAddress("10.9.0.1");
        IpPrefix everywhere = new IpPrefix(Cidr.parseAddress("0.0.0.0"), 0);
        InterfaceRequest request = new InterfaceRequest(
                plain.container(),
                plain.namespace(),
                plain.addresses(),
                plain.interfaceName(),
                Optional.of("one"),
                Optional.of("net"),
                new InterfaceOptions(
                        false,
                        OptionalInt.of(1300),
                        List.of(),
                        List.of(new PodRoute(everywhere, Optional.of(gateway)))),
                Optional.of(new PodRef("", "", "2c3d")));

        Attachment made = attach(request);
        attach(request);

        assertThat(innerMtu()).isEqualTo(1300);
        Link hostEnd = node.link(made.hostLink());
        assertThat(hostEnd.details().port().orElseThrow().has(BridgePortOption.HAIRPIN))
                .isFalse();
        assertThat(hostEnd.alias()).contains("fastdp:one net no-hairpin 2c3d");
        assertThat(Attachment.isHairpin(hostEnd)).isFalse();
        assertThat(node.namespace.call(() -> node.attacher().list())).containsExactly(made);
        try (NetworkNamespace inside = NetworkNamespace.ofProcess(container);
                RouteNetlink route = RouteNetlink.open(inside.kernel())) {
            assertThat(route.routes().list())
                    .anyMatch(each -> each.destination().length() == 0
                            && each.gateway().filter(gateway::equals).isPresent())
                    .as("a gateway outside the container's network has a route of its own")
                    .anyMatch(each -> each.destination().equals(IpPrefix.host(gateway))
                            && each.gateway().isEmpty())
                    .as("no multicast route unless requested")
                    .noneMatch(each -> each.destination().toString().equals("224.0.0.0/4"));
        }
    }

    @Test
    void attachmentsAreFoundAgain() throws IOException {
        Attachment made = attach(TestNode.request(container, "10.32.0.5/12"));

        List<Attachment> found = node.namespace.call(() -> node.attacher().list());

        assertThat(found).containsExactly(made);
    }

    @Test
    void anInterfaceOfAnotherContainerIsRefused() throws IOException {
        InterfaceRequest ofOne = filed("one");
        InterfaceRequest ofOther = filed("other");
        attach(ofOne);

        assertThatThrownBy(() -> attach(ofOther)).hasMessageEndingWith("and is another container's: fastdp:one");
        assertThat(unplug(ofOther)).isEmpty();
        assertThat(unplug(ofOne)).isPresent();
        assertThat(ports()).containsExactly(DeviceNames.ROUTER_PORT);
    }

    private Optional<String> unplug(InterfaceRequest what) throws IOException {
        return node.namespace.call(() -> node.attacher()
                .removeInterface(
                        what.namespace(),
                        what.interfaceName(),
                        what.identifier().orElseThrow()));
    }

    private InterfaceRequest filed(String identifier) {
        InterfaceRequest plain = TestNode.request(container, "10.32.0.5/12");
        return new InterfaceRequest(
                plain.container(),
                plain.namespace(),
                plain.addresses(),
                plain.interfaceName(),
                Optional.of(identifier),
                plain.options());
    }

    @Test
    void attachmentsKeepTheirIdentifiers() throws IOException {
        attach(filed("netns:pod1"));

        List<Attachment> found = node.namespace.call(() -> node.attacher().list());

        assertThat(found).singleElement().extracting(Attachment::identifier).isEqualTo(Optional.of("netns:pod1"));
    }

    @Test
    void anInterfaceWhoseNamespaceIsNotFoundIsListedByItsMac() throws IOException {
        try (NetworkNamespace hidden = NetworkNamespace.create()) {
            node.route
                    .links()
                    .create(LinkSpec.veth(
                                    "vethwepl1234567", LinkSpec.peer("ethwe").inNamespace(hidden))
                            .withMaster(node.link("weave").index()));

            node.route
                    .fdb()
                    .putAll(List.of(FdbEntry.stat(node.link("vethwepl1234567").index(), MAC)));

            Attacher attacher = node.attacher();
            List<Attachment> found = node.namespace.call(attacher::list);

            assertThat(found).singleElement().satisfies(a -> {
                assertThat(a.hostLink()).isEqualTo("vethwepl1234567");
                assertThat(a.mac()).isEqualTo(MAC);
                assertThat(a.addresses()).isEqualTo(Set.of(InetAddress.getByName("10.32.0.5")));
            });

            node.route
                    .fdb()
                    .deleteAll(
                            List.of(FdbEntry.stat(node.link("vethwepl1234567").index(), MAC)));
            assertThat(node.namespace.call(attacher::list))
                    .as("without reading the FDB again")
                    .isEqualTo(found);
        }
    }

    @Test
    void anInterfaceWithAnAddressIsReadWithoutFindingItsNamespace() throws IOException {
        try (NetworkNamespace hidden = NetworkNamespace.create();
                RouteNetlink inside = RouteNetlink.open(hidden.kernel())) {
            node.route
                    .links()
                    .create(LinkSpec.veth(
                                    "vethwepl1234567",
                                    LinkSpec.peer("ethwe").withMac(MAC).inNamespace(hidden))
                            .withMaster(node.link("weave").index()));
            IpPrefix address = IpPrefix.parse("10.32.0.9/12");
            inside.addresses()
                    .add(new InterfaceAddress(
                            inside.links().get("ethwe").orElseThrow().index(), address));
            inside.addresses()
                    .add(new InterfaceAddress(
                            inside.links().get("lo").orElseThrow().index(), IpPrefix.parse("192.0.2.1/32")));

            List<Attachment> found = node.namespace.call(node.attacher()::list);

            assertThat(found).singleElement().satisfies(a -> {
                assertThat(a.mac()).isEqualTo(MAC);
                assertThat(a.prefixes()).containsExactly(address);
            });
        }
    }

    @Test
    void theHostsOwnNamespaceIsRefused() {
        assertThatThrownBy(() -> node.attacher()
                        .attach(TestNode.request(ProcessHandle.current().pid(), "10.32.0.5/12")))
                .isInstanceOf(BridgeException.class)
                .hasMessage("can not specify host network namespace as network namespace to which container should be"
                        + " added");
    }

    @Test
    void anAbsentNamespaceIsNamed() {
        InterfaceRequest request = TestNode.request(
                "pod", new NamespaceRef.OfPath(Path.of("/run/netns/nosuch")), Cidr.parse("10.32.0.5/12"), "ethwe");

        assertThatThrownBy(() -> attach(request))
                .isInstanceOf(BridgeException.class)
                .hasMessageStartingWith("error accessing namespace \"/run/netns/nosuch\": ");
    }

    @Test
    void aForeignInterfaceIsNotChanged() throws IOException {
        try (NetworkNamespace inside = NetworkNamespace.ofProcess(container);
                RouteNetlink route = RouteNetlink.open(inside.kernel())) {
            route.links().create(LinkSpec.bridge("ethwe"));

            assertThatThrownBy(() -> attach(TestNode.request(container, "10.32.0.5/12")))
                    .isInstanceOf(BridgeException.class)
                    .hasMessageContaining("is not attached to bridge \"weave\"");
            assertThat(detach(TestNode.request(container, "10.32.0.5/12"))).isFalse();
            assertThat(route.links().get("ethwe")).isPresent();
        }
    }

    @Test
    void withoutABridgeTheOldHintIsGiven() throws IOException {
        node.route.links().delete(node.link("weave").index());

        assertThatThrownBy(() -> attach(TestNode.request(container, "10.32.0.5/12")))
                .hasMessage("bridge \"weave\" not present; did you launch weave?");
    }

    @Test
    void afterAnyFailureNothingIsLeft() throws IOException {
        int failures = 0;
        boolean succeeded = false;
        while (!succeeded) {
            FailingKernel kernel = new FailingKernel(node.kernel(), failures + 1);
            try (RouteNetlink route = RouteNetlink.open(kernel)) {
                node.namespace.call(
                        () -> new Attacher(route, "weave").attach(TestNode.request(container, "10.32.0.5/12")));
                succeeded = true;
            } catch (BridgeException e) {
                failures++;
                assertThat(e).hasMessageContaining("ENOMEM");
                assertThat(ports()).as("after failure %s", failures).containsExactly(DeviceNames.ROUTER_PORT);
            }
        }
        assertThat(failures).isGreaterThan(4);
    }

    @Test
    void nothingLeaksOverManyAttachments() throws IOException {
        InterfaceRequest request = TestNode.request(container, "10.32.0.5/12");
        attach(request);
        detach(request);
        long before = openDescriptors();

        for (int i = 0; i < 20; i++) {
            attach(request);
            detach(request);
        }

        assertThat(openDescriptors()).isLessThanOrEqualTo(before + 2);
    }

    private static long openDescriptors() throws IOException {
        try (var files = java.nio.file.Files.list(Path.of("/proc/self/fd"))) {
            return files.count();
        }
    }

    private Attachment attachWithMac(long process, String address, String mac) throws IOException {
        InterfaceOptions options = new InterfaceOptions(
                true, OptionalInt.empty(), List.of(), List.of(), true, Optional.of(MacAddress.parse(mac)), false);
        return attach(new InterfaceRequest(
                "c" + process,
                new NamespaceRef.OfProcess(process),
                List.of(Cidr.parse(address)),
                "eth0",
                Optional.of("c" + process),
                options));
    }

    @Test
    void anInterfaceGetsTheRequestedMacAndItsAddressIsRemembered() throws IOException {
        attachWithMac(container, "10.32.0.5/12", "c2:b0:57:49:47:f1");

        Attachment again = attachWithMac(container, "10.32.0.5/12", "c2:b0:57:49:47:f1");

        assertThat(again.mac()).hasToString("c2:b0:57:49:47:f1");
        assertThat(Attachment.remembered(node.link(again.hostLink()), again.mac())
                        .addresses())
                .containsExactly(InetAddress.getByName("10.32.0.5"));
        assertThatThrownBy(() -> attachWithMac(container, "10.32.0.5/12", "c2:b0:57:49:47:f2"))
                .hasMessageContaining("exists already with MAC address c2:b0:57:49:47:f1");
    }

    @ParameterizedTest
    @CsvSource({
        "c2:b0:57:49:47:f1, is in use by c",
        "00:00:00:00:00:01, is in use by weave",
        "0a:58:0a:20:00:09, is reserved for the container with the address 10.32.0.9"
    })
    void theMacOfAnotherInterfaceIsRefused(String mac, String reason) throws IOException {
        Attachment first = attachWithMac(container, "10.32.0.5/12", "c2:b0:57:49:47:f1");
        long second = node.container();

        assertThatThrownBy(() -> attachWithMac(second, "10.32.0.6/12", mac)).hasMessageContaining(reason);
        assertThat(ports()).containsExactlyInAnyOrder(DeviceNames.ROUTER_PORT, first.hostLink());
    }

    @ParameterizedTest
    @CsvSource({"3, true", "253, false"})
    void theAliasKeepsTheUidOfAPodAndItsNameIfThatFits(int length, boolean fits) throws IOException {
        PodRef pod = new PodRef("default", "w".repeat(length), "d0e0616f-78e7-4e29-bab4-b93579031cf4");
        attach(new InterfaceRequest(
                "c1",
                new NamespaceRef.OfProcess(container),
                List.of(Cidr.parse("10.32.0.5/12")),
                "eth0",
                Optional.of("c1"),
                Optional.of("weave"),
                InterfaceOptions.DEFAULT,
                Optional.of(pod)));

        Attachment found = node.namespace.call(() -> node.attacher().list()).get(0);

        assertThat(found.pod()).contains(fits ? pod : new PodRef("", "", pod.uid()));
        assertThat(node.link(found.hostLink()).alias().orElseThrow())
                .as("what released agents read")
                .startsWith("fastdp:c1 weave  " + pod.uid());
    }
}
