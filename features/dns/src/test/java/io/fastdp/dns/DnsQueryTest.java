package io.fastdp.dns;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.base.text.ResolverConfig;
import io.fastdp.base.text.TextDecoder;
import io.fastdp.controller.config.IsolatedSubnets;
import io.fastdp.controller.forwarding.EndpointTable;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.mesh.peer.PeerName;
import io.netty.handler.codec.dns.DnsResponseCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class DnsQueryTest {
    /** A of web.weave.local, with EDNS of 1232 octets. */
    private static final byte[] QUERY = HexFormat.of()
            .parseHex("abcd01200001000000000001" + "03776562057765617665056c6f63616c0000010001"
                    + "00002904d0000000000000");

    @Test
    void mutatedQueriesAreAnsweredWithTheirIdOrLeftToUpstream() {
        NameTable table = new NameTable(PeerName.of(1), InstantSource.system(), any -> true);
        table.add("web.weave.local.", "c1", Cidr.parseAddress("10.32.0.1"));
        AuthoritativeResolver resolver = new AuthoritativeResolver(
                table, Queries.options(""), new ContainerAddressIndex(() -> EndpointTable.EMPTY, IsolatedSubnets.NONE));
        Random random = new Random(1);
        int answered = 0;
        for (int round = Integer.getInteger("fastdp.fuzz.iterations", 5000); round > 0; round--) {
            byte[] changed = Arrays.copyOf(QUERY, QUERY.length - random.nextInt(2) * random.nextInt(QUERY.length));
            changed[random.nextInt(changed.length)] = (byte) random.nextInt();
            Optional<DnsQuery> question = DnsQuery.parse(changed);
            if (question.isPresent()) {
                byte[] answer = resolver.answer(question.get(), 512, QuerySource.LOCAL)
                        .orElseGet(() -> question.get().error(DnsResponseCode.SERVFAIL));
                assertThat(answer).startsWith(changed[0], changed[1]);
                answered++;
            }
        }
        assertThat(answered).isPositive();
    }

    @Test
    void serversAreReadFromAHandEditedResolvConf() throws IOException {
        String file =
                "\uFEFFnameserver 192.0.2.1\r\n# nameserver 192.0.2.2\r\n\tnameserver\t2001:db8::1 ; second\nnameserver dns.example\nsearch lan";

        assertThat(ResolverConfig.parse(TextDecoder.decode(file.getBytes(StandardCharsets.UTF_8)))
                        .servers())
                .map(InetAddresses::toAddrString)
                .containsExactly("192.0.2.1", "2001:db8::1");
    }
}
