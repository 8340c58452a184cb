package io.fastdp.policy.feature;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.controller.config.IsolatedSubnets;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.device.BridgeType;
import io.fastdp.controller.forwarding.DatapathPorts;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.state.KnownPeers;
import io.fastdp.controller.state.SavedState;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.testing.MeshHarness;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests which node a restarted agent assigns to the bridge of an absent peer. */
class PolicyNetworkTest {
    private static final InetAddress BRIDGE = InetAddresses.forString("10.40.0.0");
    private static final InetAddress HOST = InetAddresses.forString("192.0.2.2");
    private static final String STATE = """
            {"name":"02:00:00:00:00:01","shortId":7,"ownBroadcastTo":[],"peers":[],"relays":[],
             "links":[{"peer":"02:00:00:00:00:02","local":"192.0.2.1","remote":"192.0.2.2","udpPort":6784}],%s
             "claims":[{"peer":"02:00:00:00:00:02","mac":"00:00:00:00:00:00","version":9,"present":true,"addresses":[]},
             {"peer":"02:00:00:00:00:02","mac":"02:00:00:00:00:02","version":9,"present":true,"addresses":["10.40.0.0"]}]}""";

    @Test
    void savedNicknameNamesTheNode() throws IOException {
        PolicyNetwork network = startedFrom(
                "\"additions\":{\"known\":[{\"name\":\"02:00:00:00:00:02\",\"nickName\":\"db\",\"address\":\"\"}]},");

        assertThat(network.bridges(any -> Optional.of("other"))).isEqualTo(Map.of(BRIDGE, "db"));
    }

    @Test
    void savedPathIdentifiesTheNodeAfterAnUpgrade() throws IOException {
        PolicyNetwork network = startedFrom("");

        assertThat(network.bridges(address -> Optional.of("db").filter(any -> address.equals(HOST))))
                .isEqualTo(Map.of(BRIDGE, "db"));
    }

    private static PolicyNetwork startedFrom(String known) throws IOException {
        SavedState saved = SavedState.fromJson(STATE.formatted(known).getBytes(UTF_8));
        ForwardingState state = ForwardingState.adopted(
                PeerName.parse(saved.name()),
                DatapathPorts.NONE,
                saved.routingTable(),
                saved.paths(),
                saved.endpointClaims());
        KnownPeers peers = KnownPeers.follow(new MeshHarness(1).start(1).mesh(), saved.knownPeers());
        var ipam = new LaunchConfig.Ipam(
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                IsolatedSubnets.NONE);
        return new PolicyNetwork(BridgeType.VXLAN, Optional.empty(), ipam, peers, () -> state, () -> {});
    }
}
