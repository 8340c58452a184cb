package io.fastdp.tests.lab.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.cni.Plugin;
import io.fastdp.tests.cni.Plugin.Answer;
import io.fastdp.tests.lab.Agent;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;

/** Issues CNI ADD and DEL calls as fast as possible, and kills a tenth of them. Thread-safe. */
public final class CniLoad {

    private final Path socket;
    private final String config;
    private final UnaryOperator<String> addressOf;
    private final Set<String> used = ConcurrentHashMap.newKeySet();
    private final List<Double> milliseconds = new CopyOnWriteArrayList<>();

    /**
     * Calls for one agent.
     *
     * @param socket where it takes them
     * @param addressOf the address in a result
     */
    public CniLoad(Path socket, String config, UnaryOperator<String> addressOf) {
        this.socket = socket;
        this.config = config;
        this.addressOf = addressOf;
    }

    /** ADD and DEL for one container after the other in one namespace; a DEL follows those that were killed, too. */
    public Void run(Plugin plugin, Random random, int rounds) throws IOException, InterruptedException {
        Duration usual = Duration.ZERO;
        for (int i = 0; i < rounds; i++) {
            Plugin call = plugin.with("CNI_CONTAINERID", "%064x".formatted(random.nextLong()));
            boolean kill = i % 10 == 5;
            Duration life = kill ? usual.multipliedBy(random.nextInt(100)).dividedBy(100) : Duration.ofDays(1);
            Answer added = call.with("CNI_COMMAND", "ADD").call(config.getBytes(UTF_8), life);
            if (added.status() != 0) {
                assertThat(kill).as(added.toString()).isTrue();
            }
            usual = added.took();
            delete(added, () -> call.with("CNI_COMMAND", "DEL").call(config));
        }
        return null;
    }

    /** Kills an ADD that cannot have been answered, since the agent is suspended meanwhile. A DEL follows. */
    public void killWhileSuspended(Agent agent, Plugin plugin) throws IOException, InterruptedException {
        Plugin call = plugin.with("CNI_CONTAINERID", "f".repeat(64));
        Answer added;
        agent.pause();
        try {
            added = call.with("CNI_COMMAND", "ADD").call(config.getBytes(UTF_8), Duration.ofMillis(200));
        } finally {
            agent.resume();
        }
        assertThat(added.status()).as(added.toString()).isNotZero();
        delete(added, () -> call.with("CNI_COMMAND", "DEL").call(config));
    }

    /** The same as {@link #run} without the plugin's process, whose start would take more time than what it asks for, and none killed. */
    public Void ask(Plugin plugin, Random random, int rounds) throws IOException, InterruptedException {
        for (int i = 0; i < rounds; i++) {
            Plugin call = plugin.with("CNI_CONTAINERID", "%064x".formatted(random.nextLong()));
            Answer added = call.with("CNI_COMMAND", "ADD").ask(socket, config);
            assertThat(added.status()).as(added.toString()).isZero();
            milliseconds.add(added.took().toNanos() / 1e6);
            delete(added, () -> call.with("CNI_COMMAND", "DEL").ask(socket, config));
        }
        return null;
    }

    private interface Call {
        Answer answer() throws IOException, InterruptedException;
    }

    private void delete(Answer added, Call call) throws IOException, InterruptedException {
        String address = addressOf.apply(added.output());
        if (added.status() == 0) {
            assertThat(used.add(address)).as("given twice: " + address).isTrue();
        }
        used.remove(address); // before another container can get it
        Answer deleted = call.answer();
        assertThat(deleted.status()).as(deleted.toString()).isZero();
    }

    /** How long this part of the ADDs took at most. */
    public double milliseconds(double part) {
        List<Double> sorted = milliseconds.stream().sorted().toList();
        return sorted.get((int) (part * sorted.size()));
    }
}
