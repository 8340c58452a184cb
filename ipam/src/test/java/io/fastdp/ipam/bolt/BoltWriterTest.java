package io.fastdp.ipam.bolt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.ipam.bolt.BoltFile.MalformedBoltException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class BoltWriterTest {
    private static final int ITERATIONS = Integer.getInteger("fastdp.fuzz.iterations", 5_000) / 20;

    @Test
    @Tag("slow")
    void randomContentsAreReadBackAndFollowTheFormat() throws MalformedBoltException {
        Random random = new Random(5);
        for (int i = 0; i < ITERATIONS; i++) {
            Map<String, Map<String, byte[]>> buckets = new TreeMap<>();
            for (int bucket = random.nextInt(4); bucket > 0; bucket--) {
                buckets.put(text(random, 30), values(random));
            }
            long transaction = 1L + random.nextInt(1000);

            ByteBuffer file = BoltWriter.write(buckets, transaction);

            BoltFormatValidator.check(file, transaction);
            assertReadBack(file, buckets);
        }
    }

    private static void assertReadBack(ByteBuffer file, Map<String, Map<String, byte[]>> buckets)
            throws MalformedBoltException {
        BoltFile open = BoltFile.open(file);
        for (Map.Entry<String, Map<String, byte[]>> bucket : buckets.entrySet()) {
            for (Map.Entry<String, byte[]> entry : bucket.getValue().entrySet()) {
                assertThat(open.value(bucket.getKey(), entry.getKey())).contains(ByteBuffer.wrap(entry.getValue()));
            }
            assertThat(open.value(bucket.getKey(), "absent")).isEmpty();
        }
    }

    /** Sometimes one value is far longer than a page, and sometimes all keys are. */
    private static Map<String, byte[]> values(Random random) {
        Map<String, byte[]> values = new TreeMap<>();
        int longestKey = random.nextInt(8) == 0 ? 3000 : 40;
        int longestValue = random.nextInt(4) == 0 ? 6000 : 60;
        for (int count = random.nextInt(random.nextBoolean() ? 8 : 200); count > 0; count--) {
            byte[] value = new byte[random.nextInt(50) == 0 ? 20_000 : random.nextInt(longestValue)];
            random.nextBytes(value);
            values.put(text(random, longestKey), value);
        }
        return values;
    }

    /** The order of some of these characters as text is not that of their octets. */
    private static String text(Random random, int longest) {
        List<String> characters = List.of("a", "z", "\u00e9", "\uffee", "\ud83d\ude00");
        return random.ints(1 + random.nextInt(longest), 0, characters.size())
                .mapToObj(characters::get)
                .collect(Collectors.joining());
    }

    @Test
    void thousandsOfKeysNeedBranchesAboveBranches() throws MalformedBoltException {
        Map<String, byte[]> values = new TreeMap<>();
        for (int i = 0; i < 3000; i++) {
            values.put("%04d".formatted(i) + "k".repeat(500), new byte[] {(byte) i});
        }

        ByteBuffer file = BoltWriter.write(Map.of("top", values), 8);

        BoltFormatValidator.check(file, 8);
        BoltFile open = BoltFile.open(file);
        assertThat(open.transaction()).isEqualTo(8);
        assertThat(open.value("top", "2999" + "k".repeat(500))).contains(ByteBuffer.wrap(new byte[] {(byte) 2999}));
    }

    @Test
    void aKeyWithoutOctetsIsRefused() {
        assertThatThrownBy(() -> BoltWriter.write(Map.of("top", Map.of("", new byte[1])), 1))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("a key of 0 octets");
    }
}
