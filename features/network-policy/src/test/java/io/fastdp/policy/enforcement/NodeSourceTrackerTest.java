package io.fastdp.policy.enforcement;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.policy.CompilerSettings;
import io.fastdp.policy.PolicyState;
import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeSourceTrackerTest {
    private static final InetAddress BRIDGE = Cidr.parseAddress("10.48.0.1");
    private static final InetAddress HOST = Cidr.parseAddress("192.0.2.2");

    private final FakeHost host = new FakeHost(NetlinkKernel.host());
    private final PolicyState state = new PolicyState(CompilerSettings.of("n1"));
    private final NodeSourceTracker tracker = new NodeSourceTracker(host, state);

    @Test
    void bridgeWithoutANameBelongsToTheNodeThatListsItsHost() {
        host.addUnnamedBridge("10.48.0.1", "192.0.2.2");
        tracker.put("n2", List.of(HOST));
        tracker.put("n3", List.of(Cidr.parseAddress("192.0.2.3")));

        tracker.refresh();

        assertThat(state.evaluator().nodeAt(BRIDGE)).contains("n2");
    }

    @Test
    void addressOfSeveralNodesIdentifiesNoBridge() {
        host.addUnnamedBridge("10.48.0.1", "192.0.2.2");
        tracker.put("n2", List.of(HOST));
        tracker.put("n3", List.of(HOST));

        tracker.refresh();

        assertThat(state.evaluator().nodeAt(BRIDGE).orElse("")).isEmpty();
    }
}
