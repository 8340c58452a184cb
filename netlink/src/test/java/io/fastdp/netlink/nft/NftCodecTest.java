package io.fastdp.netlink.nft;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.MalformedMessageException;
import io.fastdp.netlink.NetlinkMessage;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

@SuppressWarnings("deprecation") // the deprecated API must keep working
class NftCodecTest {
    private static final int ITERATIONS = Integer.getInteger("fastdp.fuzz.iterations", 5_000);

    private static List<NetlinkMessage> messages() throws IOException {
        Inet4Address network = (Inet4Address) InetAddress.getByName("10.32.0.0");
        NftRule rule = NftRule.builder()
                .outgoing("weave", false)
                .source(network, 12, true)
                .destinationIn("set")
                .comment("why")
                .masquerade();
        return NftChange.messages(new NftTable(
                        "one",
                        List.of(new NftTable.Ranges("set", List.of(new NftTable.Range(network, network)))),
                        List.of(new NftTable.Chain("out", Optional.of(NftTable.Hook.SOURCE_NAT), List.of(rule))))
                .changes());
    }

    private static ByteBuffer payload(int message) throws IOException {
        return messages().stream()
                .filter(each -> each.type() == Nft.type(message))
                .findFirst()
                .orElseThrow()
                .payload();
    }

    @Test
    void rulesAndElementsAreReadAsWritten() throws IOException {
        InstalledTable.Rule rule =
                NftCodec.readRule("one", payload(Nft.NFT_MSG_NEWRULE)).orElseThrow();

        assertThat(rule.chain()).isEqualTo("out");
        assertThat(rule.expressions())
                .hasSize(8)
                .startsWith(NftExpression.meta(Nft.NFT_META_OIFNAME))
                .endsWith(NftExpression.masquerade());
        assertThat(NftCodec.readRule("two", payload(Nft.NFT_MSG_NEWRULE))).isEmpty();
        assertThat(NftCodec.readElements(payload(Nft.NFT_MSG_NEWSETELEM))).hasSize(2);
    }

    @Test
    void aTableIsReplacedWhetherItIsThereOrNot() throws IOException {
        assertThat(messages())
                .extracting(message -> message.type() & 0xff)
                .startsWith(Nft.NFT_MSG_NEWTABLE, Nft.NFT_MSG_DELTABLE, Nft.NFT_MSG_NEWTABLE);
    }

    @Test
    void damagedBytesAreMalformed() throws IOException {
        Random random = new Random(11);
        List<ByteBuffer> good =
                List.of(payload(Nft.NFT_MSG_NEWRULE), payload(Nft.NFT_MSG_NEWCHAIN), payload(Nft.NFT_MSG_NEWSETELEM));
        for (int i = 0; i < ITERATIONS; i++) {
            ByteBuffer original = good.get(i % good.size());
            byte[] bytes = new byte[random.nextInt(original.remaining() + 1)];
            original.duplicate().get(bytes);
            for (int spoilt = random.nextInt(4); spoilt > 0 && bytes.length > 0; spoilt--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            }
            read(ByteBuffer.wrap(bytes));
        }
    }

    private static void read(ByteBuffer bytes) {
        try {
            NftCodec.readRule("one", bytes.duplicate()).ifPresent(InstalledTable.Rule::refusesAll);
            NftCodec.readChain(bytes.duplicate());
            NftCodec.readSet(bytes.duplicate());
            NftCodec.readElements(bytes.duplicate());
            NftCodec.readGeneration(bytes.duplicate());
        } catch (MalformedMessageException e) {
            assertThat(e).hasMessageNotContaining("null");
        }
    }
}
