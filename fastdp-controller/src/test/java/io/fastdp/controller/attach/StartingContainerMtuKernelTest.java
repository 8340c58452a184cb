package io.fastdp.controller.attach;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.controller.device.DeviceNames;
import io.fastdp.controller.device.TestNode;
import io.fastdp.controller.mtu.DeviceMtuSetter;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes the network's MTU between the creation of a container's interface and the start of the container. */
class StartingContainerMtuKernelTest {
    private static final int BEFORE = 1376;
    private static final String ENDPOINT = "e".repeat(64);

    @TempDir
    private Path state;

    @AutoClose
    private TestNode node;

    /** No process is in it and it is not mounted, so the agent cannot find it. */
    @AutoClose
    private NetworkNamespace sandbox;

    @BeforeEach
    void createNode() throws IOException {
        node = new TestNode();
        sandbox = NetworkNamespace.create();
    }

    @Test
    void interfaceThatDockerHasNotMovedYetGetsTheNewMtu() throws IOException {
        node.namespace.call(() -> node.attacher()
                .offered()
                .make(
                        ENDPOINT,
                        "app",
                        List.of(Cidr.parse("10.32.0.5/12").prefix()),
                        MacAddress.parse("0a:58:0a:20:00:05"),
                        Integer.MAX_VALUE));

        setter().setMtu(1230);

        assertThat(node.link(DeviceNames.innerOfEndpoint(ENDPOINT)).mtu()).isEqualTo(1230);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void missedInterfaceGetsTheLatestMtuOnceItIsFound(boolean agentRestarts) throws IOException {
        attachSandbox();
        DeviceMtuSetter setter = setter();
        setter.setMtu(1350);
        setter.setMtu(1300);
        setter.retryMissed();
        if (agentRestarts) {
            setter = setter();
            setter.setMtu(1300);
        }
        long container = startContainer();
        assertThat(innerMtu(container)).isEqualTo(BEFORE);

        setter.retryMissed();

        assertThat(innerMtu(container)).isEqualTo(1300);
    }

    @Test
    void otherContainerKeepsAnMtuOfItsOwnThatTheMissedOneHasToo() throws IOException {
        attachSandbox();
        long other = node.container();
        node.namespace.call(() -> node.attacher().attach(TestNode.request(other, "10.32.0.6/12")));
        DeviceMtuSetter setter = setter();
        setter.setMtu(1450);
        try (NetworkNamespace namespace = NetworkNamespace.ofProcess(other);
                RouteNetlink inside = RouteNetlink.open(namespace.kernel())) {
            inside.links().setMtu(inner(inside).index(), BEFORE);
        }

        setter.retryMissed();
        setter.setMtu(1400);

        assertThat(innerMtu(other)).isEqualTo(BEFORE);
    }

    private DeviceMtuSetter setter() {
        return new DeviceMtuSetter(node.route, "weave", "datapath", new ReentrantLock(), state.resolve("mtu"));
    }

    private void attachSandbox() throws IOException {
        Path path = Path.of("/proc/" + ProcessHandle.current().pid() + "/fd/" + sandbox.fd());
        InterfaceRequest request = TestNode.request(
                "app", new NamespaceRef.OfPath(path), Cidr.parse("10.32.0.5/12"), InterfaceRequest.DEFAULT_INTERFACE);
        node.namespace.call(() -> node.attacher().attach(request));
    }

    /** Puts the sandbox's interface where the agent finds it, and returns the id of the container's process. */
    private long startContainer() throws IOException {
        long container = node.container();
        try (NetworkNamespace namespace = NetworkNamespace.ofProcess(container);
                RouteNetlink inside = RouteNetlink.open(sandbox.kernel())) {
            inside.links().move(inner(inside).index(), namespace, InterfaceRequest.DEFAULT_INTERFACE);
        }
        return container;
    }

    private static Link inner(RouteNetlink inside) throws IOException {
        return inside.links().get(InterfaceRequest.DEFAULT_INTERFACE).orElseThrow();
    }

    private static int innerMtu(long container) throws IOException {
        try (NetworkNamespace namespace = NetworkNamespace.ofProcess(container);
                RouteNetlink inside = RouteNetlink.open(namespace.kernel())) {
            return inner(inside).mtu();
        }
    }
}
