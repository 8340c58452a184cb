package io.fastdp.tests.lab.faultplan;

import io.fastdp.tests.lab.faultplan.cluster.FaultCluster;
import io.fastdp.tests.lab.faultplan.cluster.Host;
import java.time.Duration;
import java.util.List;

/** Hands out the arguments of a step in their order. */
final class Arguments {
    private final FaultCluster cluster;
    private final List<String> words;
    private int next;

    Arguments(FaultCluster cluster, Step step) {
        this.cluster = cluster;
        this.words = step.arguments();
    }

    String word() {
        return words.get(next++);
    }

    int number() {
        return Integer.parseInt(word());
    }

    Host host() {
        return cluster.host(number());
    }

    Duration seconds() {
        return Duration.ofMillis(Math.round(Double.parseDouble(word()) * 1000));
    }

    <E extends Enum<E>> E oneOf(Class<E> type) {
        return Words.parse(type, word());
    }
}
