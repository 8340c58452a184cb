package io.fastdp.tests.lab.policy;

import com.google.common.collect.ObjectArrays;
import io.fastdp.base.json.JsonField;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Reads {@code fastdp flows --json}. */
public final class ListedFlows {
    private ListedFlows() {}

    /** The counts by texts such as {@code shop/web shop/db 80/tcp allowed}. */
    public static Map<String, Long> of(Node node, String... options) throws IOException {
        String json = node.fastdp(ObjectArrays.concat(new String[] {"flows", "--json"}, options, String.class))
                .orFail()
                .output();
        Map<String, Long> counts = new TreeMap<>();
        for (JsonField each : JsonField.parse(json).get("flows").list()) {
            counts.put(
                    String.join(
                            " ",
                            each.get("source").get("text").string(),
                            each.get("destination").get("text").string(),
                            each.get("port").string(),
                            each.get("outcome").string()),
                    each.get("count").longValue());
        }
        return counts;
    }

    /** Waits until all nodes have read their counters and named every connection. */
    public static void awaitNamed(Node node, String... options) {
        Supplier<String> json =
                () -> node.fastdp(ObjectArrays.concat(new String[] {"flows", "--json"}, options, String.class))
                        .output();
        Await.until("a complete history", Lab.COMMAND_LIMIT, json, () -> {
            String answer = json.get();
            return answer.contains("\"missing\":[]") && !answer.contains("\"unnamed\"");
        });
    }
}
