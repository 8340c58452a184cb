package io.fastdp.tests.e2e.weave;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.CommandTable;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.run.AnyConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;

/** Scripts written for Weave Net get the expected output and exit statuses. Starts 80 processes, in half a minute. */
@AnyConfiguration(repeatedInMain = false)
class WeaveCommandLineIT {
    private static final Path LOG = Path.of("/var/log/fastdp.log");

    @Test
    void commandsDoWhatTheyDidOrSayWhatToDoInstead() {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            lab.addNamespace("container");
            long container =
                    lab.start("container", "idle", List.of("sleep", "600")).pid();
            SoftAssertions all = new SoftAssertions();
            for (CommandTable call : CommandTable.read("weave/commands")) {
                CommandResult outcome = typed(node, container, call.call());
                all.assertThat(outcome.status()).as(outcome.toString()).isEqualTo(Integer.parseInt(call.outcome()));
                all.assertThat(outcome.succeeded() ? outcome.output() : outcome.errors())
                        .as(call.call())
                        .containsPattern(call.pattern());
                if (!outcome.succeeded() && !outcome.errors().contains("\nusage: ")) {
                    all.assertThat(outcome.output()).as(call.call()).isEmpty();
                    all.assertThat(outcome.errors().lines()).as(call.call()).hasSize(1);
                }
            }
            all.assertAll();
        }
    }

    @Test
    void withEveryFlagThatHasNoEffectAnAgentRunsAndAnswersEveryPath() throws IOException {
        List<String> idle = CommandTable.read("weave/flags").stream()
                .filter(flag -> flag.outcome().equals("no effect"))
                .map(CommandTable::call)
                .toList();
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            Files.deleteIfExists(LOG);

            typed(
                            node,
                            0,
                            "weave launch --docker-api= --ipalloc-init=consensus=1 '" + String.join("' '", idle)
                                    + "' 172.17.0.12")
                    .orFail();

            String log = Files.readString(LOG);
            SoftAssertions all = new SoftAssertions();
            idle.forEach(flag -> all.assertThat(log)
                    .contains("WARN: ", "Flag " + flag.replaceAll("=.*", "") + " has no effect yet: "));
            CommandTable.read("weave/metrics").forEach(metric -> checkMetric(node, metric, all));
            for (CommandTable request : CommandTable.read("weave/paths")) {
                String answer = asked(node, request.call());
                all.assertThat(answer).as(request.call()).startsWith("HTTP/1.1 " + request.outcome() + " ");
                all.assertThat(answer.substring(answer.indexOf("\r\n\r\n") + 4).strip())
                        .as(request.call())
                        .containsPattern(request.pattern());
            }
            typed(node, 0, "weave stop && weave reset --force").orFail();
            all.assertAll();
        }
    }

    private static void checkMetric(Node node, CommandTable metric, SoftAssertions all) {
        boolean present = switch (metric.outcome()) {
            case "never" -> false;
            case "with a datapath" -> Environment.hasOpenvswitch();
            default -> true;
        };
        String names = asked(node, "GET /metrics")
                .lines()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.replaceAll("[ {].*", ""))
                .collect(Collectors.joining("\n", "\n", "\n"));
        all.assertThat(names.contains("\n" + metric.call() + "\n"))
                .as(metric.call())
                .isEqualTo(present);
    }

    private static String asked(Node node, String request) {
        return node.inside(() -> Agent.answer(
                request + " HTTP/1.1\r\nHost: agent\r\nConnection: close\r\nContent-Length: 0\r\n\r\n",
                (int) Duration.ofSeconds(20).toMillis()));
    }

    /** As in a script on that node, with the program on its path. */
    private static CommandResult typed(Node node, long container, String line) {
        return node.run(
                "env",
                "PATH=" + Environment.installation().resolve("bin") + ":" + System.getenv("PATH"),
                "PID=" + container,
                "sh",
                "-c",
                line);
    }
}
