package io.fastdp.diagnostics.packetpath;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.process.HostProgram;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.KernelFeature;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetworkNamespace;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reads rules in the forms of kube-proxy's three modes from the real kernel, in a private network namespace. */
class KubeProxyClusterCidrKernelTest {
    private static final String IPTABLES = """
            *nat
            :KUBE-SERVICES - [0:0]
            :KUBE-SVC-WEB - [0:0]
            :KUBE-MARK-MASQ - [0:0]
            -A KUBE-SERVICES -p tcp --dport 80 -j KUBE-SVC-WEB
            -A %s -j KUBE-MARK-MASQ
            COMMIT
            """;
    private static final String NFTABLES = """
            table %s kube-proxy {
                chain mark-for-masquerade { meta mark set meta mark | 0x4000; }
                chain service-ABCD-default/web/tcp/http { %s jump mark-for-masquerade; }
            }
            """;

    @ParameterizedTest
    @CsvSource({
        "iptables-nft-restore, KUBE-SVC-WEB ! -s 10.42.0.0/16 -d 10.43.0.10/32 -p tcp --dport 80, 10.42.0.0/16",
        "iptables-nft-restore, KUBE-SERVICES ! -s 10.32.0.0/12, 10.32.0.0/12",
        "iptables-nft-restore, KUBE-SVC-WEB -s 10.32.0.2/32 ! -d 10.43.0.0/16,",
        "ip6tables-nft-restore, KUBE-SVC-WEB ! -s fd00:42::/56, fd00:42::/56",
        "iptables-legacy-restore, KUBE-SVC-WEB ! -s 10.42.0.0/16 -d 10.43.0.10/32 -p tcp --dport 80, 10.42.0.0/16",
        "iptables-legacy-restore, KUBE-SERVICES ! -s 10.32.0.0/12, 10.32.0.0/12",
        "iptables-legacy-restore, KUBE-SVC-WEB -s 10.32.0.2/32 ! -d 10.43.0.0/16,"
    })
    void clusterCidrIsFoundInIptables(String program, String rule, String expected) throws IOException {
        assertThat(read(program.startsWith("ip6"), IPTABLES.formatted(rule), program, "--noflush"))
                .isEqualTo(Optional.ofNullable(expected));
    }

    @ParameterizedTest
    @CsvSource({
        "ip, ip daddr 10.43.0.10 tcp dport 80 ip saddr != 10.42.0.0/16, 10.42.0.0/16",
        "ip, ip saddr != 10.32.0.0/12, 10.32.0.0/12",
        "ip, ip saddr 10.32.0.2 ip daddr != 10.43.0.0/16,",
        "ip6, ip6 saddr != fd00:42::/60, fd00:42::/60"
    })
    void clusterCidrIsFoundInNftables(String family, String match, String expected) throws IOException {
        assertThat(read(family.equals("ip6"), NFTABLES.formatted(family, match), "nft", "-f", "-"))
                .isEqualTo(Optional.ofNullable(expected));
    }

    private static Optional<String> read(boolean ipv6, String rules, String program, String... arguments)
            throws IOException {
        KernelFeature.ofFirewallProgram(program).require();
        HostProgram found = HostProgram.find(program).orElseThrow();
        try (NetworkNamespace own = NetworkNamespace.create()) {
            return own.call(() -> {
                HostProgram.Result ended = found.run(rules, arguments);
                assertThat(ended.status()).as(ended.errors()).isZero();
                return FirewallSimulator.read(NetlinkKernel.host(), IpVersion.of(ipv6))
                        .clusterCidr()
                        .map(Object::toString);
            });
        }
    }
}
