package io.fastdp.policy.blocked;

import static io.fastdp.policy.enforcement.Objects.allow;
import static io.fastdp.policy.enforcement.Objects.namespace;
import static io.fastdp.policy.enforcement.Objects.pod;
import static io.fastdp.policy.testing.StateFeeder.feed;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.policy.CompilerSettings;
import io.fastdp.policy.NodeSourceAddress;
import io.fastdp.policy.PolicyState;
import io.fastdp.policy.PolicyState.Kind;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.model.PolicyType;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class BlockReasonTest {
    private boolean ofNode;
    private final PolicyState state = new PolicyState(CompilerSettings.of("n1"));

    BlockReasonTest() {
        feed(state, Kind.NAMESPACE, namespace("shop"));
        feed(state, Kind.POD, pod("db-0", "n1", "db", "10.32.0.3", "main"));
        feed(state, Kind.POD, pod("web-0", "n2", "web", "10.32.1.2", "main"));
        feed(state, Kind.NETWORK_POLICY, allow("db", "db", "web"));
        feed(state, Kind.NETWORK_POLICY, allow("more", "db", "backup"));
    }

    private String why(Optional<PolicyType> by, String source, NamespacedName... refused) {
        DroppedPacket packet = new DroppedPacket(
                by, LinkIndex.NONE, Cidr.parseAddress(source), Cidr.parseAddress("10.32.0.3"), 6, 40_000, 5432, ofNode);
        return new BlockReason(
                        state::evaluator, port -> Optional.of(new NamespacedName("shop", "web-0")), Set.of(refused))
                .explain(packet)
                .text()
                .get();
    }

    @Test
    void policiesAndPodsAreNamed() {
        assertThat(why(Optional.of(PolicyType.INGRESS), "192.0.2.1"))
                .isEqualTo("192.0.2.1 to shop/db-0, ingress isolated by shop/db, shop/more: no rule matches");
    }

    @Test
    void otherNodesAndTheirClientsAreNamed() {
        InetAddress bridge = Cidr.parseAddress("10.32.1.1");
        state.sources(List.of(new NodeSourceAddress("n2", bridge, List.of(Cidr.parseAddress("192.0.2.2")))));

        assertThat(why(Optional.of(PolicyType.INGRESS), "10.32.1.1"))
                .startsWith("a client of node n2 to shop/db-0, ingress isolated by");
        ofNode = true;
        assertThat(why(Optional.of(PolicyType.INGRESS), "10.32.1.1"))
                .startsWith("node n2 to shop/db-0, ingress isolated by");
    }

    @Test
    void otherReasonsAreExplained() {
        assertThat(why(Optional.of(PolicyType.INGRESS), "10.32.1.2"))
                .isEqualTo("shop/web-0 to shop/db-0, ingress not allowed at the time, but allowed now");
        assertThat(why(Optional.of(PolicyType.INGRESS), "10.32.1.2", new NamespacedName("shop", "db")))
                .endsWith("ingress closed, since the kernel rejects the rules of shop/db");
        assertThat(why(Optional.of(PolicyType.EGRESS), "10.32.1.9"))
                .isEqualTo("10.32.1.9 to shop/db-0, egress closed until the API server reports the pod");
        assertThat(why(Optional.empty(), "10.32.1.9")).isEqualTo("pod shop/web-0 does not have the address 10.32.1.9");
    }
}
