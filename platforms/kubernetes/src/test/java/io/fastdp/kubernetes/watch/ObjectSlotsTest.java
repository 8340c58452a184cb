package io.fastdp.kubernetes.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.collect.LinearProbingTable;
import io.fastdp.kubernetes.watch.ObjectSlots.Known;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ObjectSlotsTest {
    @Test
    void behavesLikeAHashMap() {
        Random random = new Random(1);
        LinearProbingTable<ObjectName, Known> table = new LinearProbingTable<>(ObjectSlots::new);
        Map<ObjectName, Known> model = new HashMap<>();

        for (int step = 0; step < 20_000; step++) {
            ObjectName name = new ObjectName("shop" + random.nextInt(3), "web" + random.nextInt(1 + step / 50));
            assertThat(table.get(name)).isEqualTo(model.get(name));
            if (random.nextInt(3) == 0) {
                table.remove(name);
                model.remove(name);
            } else {
                Known known = new Known(random.nextLong(), random.nextLong(), random.nextInt(2));
                table.put(name, known);
                model.put(name, known);
            }
        }

        assertThat(table.entries()).containsExactlyInAnyOrderElementsOf(model.entrySet());
    }
}
