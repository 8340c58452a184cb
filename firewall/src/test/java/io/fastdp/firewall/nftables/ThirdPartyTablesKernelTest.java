package io.fastdp.firewall.nftables;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.process.HostProgram;
import io.fastdp.base.process.HostProgram.Result;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.KernelFeature;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.nft.NftNetlink;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the detection of third-party nftables tables on the real kernel, in a private network namespace. */
class ThirdPartyTablesKernelTest {
    private static final String FORWARD = "type filter hook forward priority 10; policy ";

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "inet firewalld | accept; ct state established accept; jump zones; reject with icmpx admin-prohibited | true",
                "inet firewalld | accept; iifname weave accept; reject with icmpx admin-prohibited                    | false",
                "ip mine        | drop; ct state established accept                                                  | true",
                "inet mine      | drop; iifname { eth0, weave } accept                                               | false",
                "inet mine      | accept; counter drop                                                               | true",
                "ip kube-proxy  | accept; ct state new jump zones; ip daddr 192.0.2.1 drop                           | false",
                "ip6 mine       | drop                                                                               | false",
                "ip filter      | drop                                                                               | true",
                "inet filter    | drop; ct state established accept                                                  | true"
            })
    void tablesThatDropContainersPacketsAreListed(String table, String chain, boolean refuses) throws IOException {
        assertRefuses("passing", table, chain, refuses);
    }

    /** The iptables backend reads the tables of iptables-nft instead. */
    @Test
    void tableOfIptablesIsNotListed() throws IOException {
        assertRefuses("FORWARD", "ip filter", "drop", false);
    }

    private static void assertRefuses(String name, String table, String chain, boolean refuses) throws IOException {
        KernelFeature.NFTABLES.require();
        HostProgram program = HostProgram.find("nft").orElseThrow();
        try (NetworkNamespace own = NetworkNamespace.create();
                NftNetlink nft = NftNetlink.open(own.kernel())) {
            String text =
                    "table " + table + " {\nchain zones { }\nchain " + name + " { " + FORWARD + chain + "; }\n}\n";
            Result ended = own.call(() -> program.run(text, "-f", "-"));
            assertThat(ended.status()).as(ended.errors()).isZero();

            assertThat(ThirdPartyTables.droppingTables(nft, IpVersion.IPV4, "weave"))
                    .isEqualTo(refuses ? List.of(table.strip()) : List.of());
        }
    }
}
