package io.fastdp.controller.forwarding.path;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import com.google.common.net.InetAddresses;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.xfrm.Direction;
import io.fastdp.netlink.xfrm.Network;
import io.fastdp.netlink.xfrm.Policy;
import java.net.Inet4Address;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class CleartextAllowlistTest {
    private static final Network TRUSTED = new Network((Inet4Address) InetAddresses.forString("10.1.0.0"), 16);

    private static Policy from(Network source, int port, boolean optional) {
        return new Policy(Direction.IN, source, Network.ANY, port, optional, ConnectionEncryption.REQ_ID);
    }

    @Test
    void eachPortIsClosedToAllButTrustedNetworks() {
        assertThat(new CleartextAllowlist(ImmutableSet.of(TRUSTED)).policies(Set.of(6784, 7784), Network.ANY))
                .containsExactlyInAnyOrder(
                        from(Network.ANY, 6784, false),
                        from(TRUSTED, 6784, true),
                        from(Network.ANY, 7784, false),
                        from(TRUSTED, 7784, true));
    }

    @Test
    void trustingAllNetworksClosesNoPort() {
        assertThat(CleartextAllowlist.ALL.policies(Set.of(6784), Network.ANY)).isEmpty();
        assertThat(new CleartextAllowlist(ImmutableSet.of(TRUSTED, Network.ANY)).policies(Set.of(6784), Network.ANY))
                .isEmpty();
    }

    @Test
    void cleartextMayLeaveOnlyForTrustedNetworks() {
        List<String> trusted = List.of("10.1.0.0/16", "10.1.2.0/24", "192.168.7.9/32", "fd00:17::/64");
        CleartextAllowlist list = new CleartextAllowlist(trusted.stream()
                .map(IpPrefix::parse)
                .map(prefix -> new Network(prefix.address(), prefix.length()))
                .collect(ImmutableSet.toImmutableSet()));
        Set<Policy> policies = Sets.union(
                list.outboundPolicies(Set.of(6784), Network.ANY),
                list.outboundPolicies(Set.of(6784), Network.ANY_IPV6));
        Predicate<String> isRefused = host ->
                policies.stream().anyMatch(policy -> policy.destination().contains(InetAddresses.forString(host)));

        assertThat(policies).allMatch(policy -> policy.direction() == Direction.OUT && !policy.optional());
        assertThat(policies).allMatch(policy -> policy.source().prefixLength() == 0);
        assertThat(List.of("10.1.0.0", "10.1.2.3", "10.1.255.255", "192.168.7.9", "fd00:17::12"))
                .noneMatch(isRefused);
        assertThat(List.of("0.0.0.0", "10.0.255.255", "10.2.0.0", "192.168.7.8", "192.168.7.10", "255.255.255.255"))
                .allMatch(isRefused);
        assertThat(List.of("::1", "fd00:17:0:1::", "fd00:16::12")).allMatch(isRefused);
    }

    @Test
    void onePolicyRefusesAllDestinationsUnlessThereIsNoPassword() {
        assertThat(new CleartextAllowlist(ImmutableSet.of()).outboundPolicies(Set.of(6784), Network.ANY))
                .extracting(Policy::destination)
                .containsExactly(Network.ANY);
        assertThat(CleartextAllowlist.ALL.outboundPolicies(Set.of(6784), Network.ANY))
                .isEmpty();
    }
}
