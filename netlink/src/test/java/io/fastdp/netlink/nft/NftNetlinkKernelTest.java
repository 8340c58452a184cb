package io.fastdp.netlink.nft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.netlink.KernelFeature;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetworkNamespace;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Uses tables of the running kernel, in a network namespace for each test. */
@SuppressWarnings("deprecation") // the deprecated API must keep working
class NftNetlinkKernelTest {
    private static final NftRule TO_WEB =
            NftRule.builder().destinationPort(6, 80).established(false).drop();

    private interface Work {
        void run(NftNetlink nft) throws IOException;
    }

    private static void inside(Work work) throws IOException {
        KernelFeature.NFTABLES.require();
        try (NetworkNamespace own = NetworkNamespace.create();
                NftNetlink nft = NftNetlink.open(own.kernel())) {
            work.run(nft);
        }
    }

    private static NftTable table(String name, NftRule... rules) {
        return new NftTable(
                name, List.of(), List.of(new NftTable.Chain("in", Optional.of(NftTable.Hook.INPUT), List.of(rules))));
    }

    private static Inet4Address address(String text) throws IOException {
        return (Inet4Address) InetAddress.getByName(text);
    }

    @Test
    void tableIsReadAsWritten() throws IOException {
        inside(nft -> {
            nft.replace(
                    table("one", TO_WEB, NftRule.builder().incoming("lo", true).accept()));

            InstalledTable found = nft.read("one", List.of());

            assertThat(found.rules()).hasSize(2).allMatch(rule -> rule.chain().equals("in"));
            assertThat(found.rules().get(0).expressions())
                    .extracting(NftExpression::name)
                    .containsExactly("meta", "cmp", "payload", "cmp", "ct", "bitwise", "cmp", "immediate");
            assertThat(nft.read("two", List.of("set")).isEmpty()).isTrue();
        });
    }

    @Test
    void aRefusedTableLeavesTheOneBeforeAndTheSocketUsable() throws IOException {
        inside(nft -> {
            nft.replace(table("one", TO_WEB));
            int before = nft.generation();

            assertThatThrownBy(() -> nft.replace(table("one", NftRule.builder().jump("nowhere"))))
                    .isInstanceOf(NetlinkException.class)
                    .hasMessageContaining("put table one of nftables (step 5)");

            assertThat(nft.read("one", List.of()).rules()).hasSize(1);
            assertThat(nft.generation()).isEqualTo(before);
            assertThat(nft.delete("one")).isTrue();
            assertThat(nft.delete("one")).isFalse();
        });
    }

    @Test
    void aSetTakesThousandsOfRangesAndTheLastAddress() throws IOException {
        List<NftTable.Range> ranges = new ArrayList<>();
        for (int i = 0; i < 2000; i++) {
            ranges.add(new NftTable.Range(
                    address("10." + i / 256 + "." + i % 256 + ".0"), address("10." + i / 256 + "." + i % 256 + ".9")));
        }
        ranges.add(new NftTable.Range(address("255.255.255.0"), address("255.255.255.255")));
        inside(nft -> {
            nft.replace(new NftTable("one", List.of(new NftTable.Ranges("set", ranges)), List.of()));

            assertThat(nft.read("one", List.of("set")).elements()).hasSize(2 * ranges.size() - 1);
        });
    }
}
