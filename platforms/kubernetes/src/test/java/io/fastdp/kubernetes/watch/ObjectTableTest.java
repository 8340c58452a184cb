package io.fastdp.kubernetes.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.fastdp.kubernetes.watch.ObjectTable.Known;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ObjectTableTest {
    @Test
    void behavesLikeAHashMap() {
        Random random = new Random(1);
        ObjectTable table = new ObjectTable();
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

        assertThat(table.missingFrom(1))
                .containsExactlyInAnyOrderElementsOf(
                        Maps.filterValues(model, known -> known.list() != 1).keySet());
    }
}
