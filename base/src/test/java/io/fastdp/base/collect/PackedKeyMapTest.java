package io.fastdp.base.collect;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PackedKeyMapTest {
    @Test
    void behavesLikeAHashMap() {
        Random random = new Random(1);
        Map<InetAddress, Integer> packed = PackedKeyMap.ofAddresses();
        Map<InetAddress, Integer> model = new HashMap<>();

        for (int step = 0; step < 20_000; step++) {
            int number = random.nextInt(1 + step / 20);
            InetAddress address = random.nextBoolean()
                    ? InetAddresses.fromInteger(-number)
                    : InetAddresses.forString("fd00::" + number);
            int value = random.nextInt(3);
            if (random.nextInt(3) == 0) {
                assertThat(packed.remove(address)).isEqualTo(model.remove(address));
            } else {
                assertThat(packed.put(address, value)).isEqualTo(model.put(address, value));
            }
            assertThat(packed.size()).isEqualTo(model.size());
        }

        assertThat(new HashMap<>(packed)).isEqualTo(model);
    }
}
