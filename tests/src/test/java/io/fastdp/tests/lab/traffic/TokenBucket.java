package io.fastdp.tests.lab.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.TestPod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * A token bucket filter (the qdisc {@code tbf}) on a node, as the CNI plugin {@code bandwidth} creates it.
 *
 * @param devicePrefix the start of its device's name, which no other device with such a qdisc shares
 */
public record TokenBucket(Node node, String devicePrefix) {
    private static final Duration LIMIT = Duration.ofMinutes(3);

    /** Limits what a pod receives, on the host's end of its veth pair. */
    public static TokenBucket ingress(Node node) {
        return new TokenBucket(node, "vethwepl");
    }

    /** Limits what a pod sends, on an ifb device. */
    public static TokenBucket egress(Node node) {
        return new TokenBucket(node, "bwp");
    }

    public long bitsPerSecond() {
        return qdisc().path("options").path("rate").asLong() * Byte.SIZE;
    }

    /** Sends TCP until the qdisc has passed a megabyte more, and has held packets back. */
    public void awaitThrottling(TestPod sender, TestPod receiver) {
        JsonNode before = qdisc();
        try (RunningCommand server = receiver.start("iperf-server", "iperf3", "-s", "--forceflush")) {
            Await.until(
                    "iperf3's server",
                    LIMIT,
                    server::tail,
                    () -> server.output().contains("listening"));
            try (RunningCommand client = sender.startIperf(receiver, (int) LIMIT.toSeconds())) {
                Await.until("throttling by " + this, LIMIT, () -> qdisc() + client.tail(), () -> {
                    JsonNode now = qdisc();
                    return now.path("bytes").asLong() > before.path("bytes").asLong() + 1_000_000
                            && now.path("overlimits").asLong()
                                    > before.path("overlimits").asLong();
                });
            }
        }
    }

    private JsonNode qdisc() {
        String all = node.run("tc", "-s", "-j", "qdisc", "show").orFail().output();
        List<JsonNode> found = new ArrayList<>();
        new ObjectMapper().readTree(all).forEach(found::add);
        found.removeIf(qdisc -> !qdisc.path("kind").asString().equals("tbf")
                || !qdisc.path("dev").asString().startsWith(devicePrefix));
        assertThat(found).as(all).hasSize(1);
        return found.get(0);
    }
}
