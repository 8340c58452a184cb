package io.fastdp.tests.bench;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * What one run of a command has cost. It runs in a process of its own, with the heap and the compiler that users get.
 *
 * @param seconds the time that a user waits
 * @param cpuSeconds the CPU time of the command and the local agent, which depends less on the machine's other load
 */
public record CommandCost(CommandResult result, double seconds, double cpuSeconds) {
    private static final Duration LIMIT = Duration.ofMinutes(10);

    /** A figure of the shell's {@code times}. */
    private static final Pattern TIME = Pattern.compile("(?m)(?<=^| )(\\d+)m([\\d.]+)s(?= |$)");

    public static CommandCost of(Node node, Agent agent, String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                "bash",
                "-c",
                "\"$0\" \"$@\"; status=$?; times >&2; exit $status",
                Environment.program().toString()));
        command.addAll(List.of(arguments));
        double agentBefore = cpuSeconds(agent);
        long start = System.nanoTime();
        CommandResult result =
                node.start("command", command.toArray(String[]::new)).await(LIMIT);
        double seconds = (System.nanoTime() - start) / 1e9;
        double own = TIME.matcher(result.errors())
                .results()
                .mapToDouble(time -> 60 * Double.parseDouble(time.group(1)) + Double.parseDouble(time.group(2)))
                .sum();
        return new CommandCost(result, seconds, own + cpuSeconds(agent) - agentBefore);
    }

    /** The CPU time that an agent has used, in user space and in the kernel. */
    public static double cpuSeconds(Agent agent) {
        return agent.cpuTime().toMillis() / 1e3;
    }

    /** Records both figures, and returns the command's result. */
    public CommandResult record(Subject subject, String what, Goal forSeconds) {
        Figures.record(subject, what, seconds, "s", forSeconds);
        Figures.record(subject, what + ": CPU time", cpuSeconds, "s");
        return result;
    }
}
