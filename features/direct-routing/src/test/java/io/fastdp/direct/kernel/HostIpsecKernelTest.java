package io.fastdp.direct.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.controller.forwarding.path.VxlanPath;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.KernelFeature;
import io.fastdp.netlink.TestNamespace;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Adds policies with the ip program, and checks which of them count as covering a tunnel. */
class HostIpsecKernelTest {
    private static final VxlanPath IPV4 = tunnel("192.0.2.1", "192.0.2.2");
    private static final VxlanPath IPV6 = tunnel("2001:db8::1", "2001:db8::2");

    @BeforeEach
    void requirePolicies() {
        KernelFeature.IPSEC_POLICIES.require();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            two hosts | true | src 192.0.2.1 dst 192.0.2.2 dir out ESP
            inbound only | true | src 192.0.2.2 dst 192.0.2.1 dir in ESP
            tunnel mode | true | LAN dir out tmpl src 192.0.2.1 dst 192.0.2.2 proto esp mode tunnel
            authentication only | true | LAN dir out tmpl proto ah
            VXLAN only | true | LAN proto udp dport 6784 dir out ESP
            sleeve only | true | LAN proto udp sport 6783 dport 6783 dir out ESP
            block | true | LAN dir out action block
            marked packets | true | LAN dir out mark 7 ESP
            optional outbound | true | LAN dir out ESP level use
            optional inbound | false | LAN dir in ESP level use
            another host | false | src 192.0.2.1 dst 192.0.2.3 dir out ESP
            another protocol | false | LAN proto tcp dir out ESP
            another port | false | LAN proto udp dport 4789 dir out ESP
            another source port | false | LAN proto udp sport 1701 dir out ESP
            forwarded packets | false | LAN dir fwd ESP
            XFRM interface | false | LAN dir out if_id 7 ESP
            the agent's own | false | LAN proto udp dport 6784 dir in ESP reqid 0x66647031
            bypass | false | ALL dir out priority 4000000000 ESP; LAN dir out priority 1
            overridden bypass | true | ALL dir out priority 1 ESP; LAN dir out priority 2
            bypass of marked packets | true | ALL dir out priority 2 ESP; LAN dir out mark 7 priority 1
            bypass on one interface | true | ALL dir out priority 2 ESP; LAN dev lo dir out priority 1
            """)
    void policyThatIsAddedLaterCountsIfItAppliesToTheTunnel(String name, boolean covers, String policies)
            throws IOException {
        try (TestNamespace host = TestNamespace.create();
                HostIpsec ipsec = HostIpsec.open(host.kernel(), 6783)) {
            ipsec.refresh(Duration.ZERO);
            add(host, policies);

            ipsec.refresh(Duration.ZERO);

            assertThat(ipsec.covers(IPV4)).as(name).isEqualTo(covers);
            assertThat(ipsec.covers(IPV6)).isFalse();
        }
    }

    @Test
    void existingIpv6PolicyCountsUntilItIsRemoved() throws IOException {
        try (TestNamespace host = TestNamespace.create()) {
            add(host, "src 2001:db8::1 dst 2001:db8::2 dir out ESP; LAN dir out ESP");
            try (HostIpsec ipsec = HostIpsec.open(host.kernel(), 6783)) {
                ipsec.refresh(Duration.ZERO);
                assertThat(ipsec.covers(IPV6)).isTrue();

                host.run("sh", "-ec", "ip xfrm policy delete src 2001:db8::1 dst 2001:db8::2 dir out");
                ipsec.refresh(Duration.ZERO);

                assertThat(ipsec.covers(IPV6)).isFalse();
            }
        }
    }

    private static void add(TestNamespace host, String policies) throws IOException {
        host.run(
                "sh",
                "-ec",
                policies.replaceAll("^|;", "$0 ip xfrm policy add ")
                        .replace("LAN", "src 192.0.2.0/24 dst 192.0.2.0/24")
                        .replace("ALL", "src 0.0.0.0/0 dst 0.0.0.0/0")
                        .replace("ESP", "tmpl proto esp"));
    }

    private static VxlanPath tunnel(String local, String remote) {
        return new VxlanPath(PeerName.of(2), InetAddresses.forString(local), InetAddresses.forString(remote), 6784);
    }
}
