package io.fastdp.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.json.JsonField;
import io.fastdp.base.text.DomainNames;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.wire.ProtocolException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares the codec with messages that Weave Net's router encoded. */
class NameGossipCodecTest {
    static List<Map<String, Object>> recorded() throws IOException {
        String all = Files.readString(Path.of("src/test/resources/vectors/nameserver.json"));
        return JsonField.parse(("{\"all\":" + all + "}")).get("all").list(JsonField::members);
    }

    @ParameterizedTest
    @MethodSource("recorded")
    void messagesMatchThoseOfWeaveNet(Map<String, Object> vector) throws ProtocolException {
        Map<String, Object> inputs = JsonField.root(vector).get("inputs").members();
        List<NameEntry> entries =
                JsonField.root(inputs).get("entries_unsorted").listOrEmpty(JsonField::members).stream()
                        .map(each -> new NameEntry(
                                (String) each.get("hostname"),
                                PeerName.parse((String) each.get("origin")),
                                (String) each.get("container"),
                                Cidr.parseAddress((String) each.get("address")),
                                number(each, "version"),
                                number(each, "tombstone")))
                        .toList();
        byte[] octets = HexFormat.of().parseHex((String) vector.get("hex"));

        assertThat(NameGossipCodec.decode(octets)).containsExactlyInAnyOrderElementsOf(entries);
        assertThat(NameGossipCodec.encode(entries, number(inputs, "timestamp")))
                .containsExactlyElementsOf(entries.isEmpty() ? List.of() : List.of(octets));
    }

    private static long number(Map<String, Object> of, String field) {
        return Long.parseLong(String.valueOf(of.get(field)));
    }

    @Test
    void mutatedMessagesAreDecodedOrRejected() throws IOException {
        byte[] whole = HexFormat.of().parseHex((String) recorded().get(3).get("hex"));
        Random random = new Random(1);
        int refused = 0;
        for (int round = Integer.getInteger("fastdp.fuzz.iterations", 3000); round > 0; round--) {
            byte[] changed = whole.clone();
            changed[random.nextInt(changed.length)] = (byte) random.nextInt();
            try {
                assertThat(NameGossipCodec.decode(changed)).allMatch(each -> DomainNames.isValid(each.hostname()));
            } catch (ProtocolException e) {
                refused++;
            }
        }
        assertThat(refused).isPositive();
    }
}
