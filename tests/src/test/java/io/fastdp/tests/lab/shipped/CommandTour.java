package io.fastdp.tests.lab.shipped;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.CommandTable;
import io.fastdp.tests.lab.Environment;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.assertj.core.api.SoftAssertions;

/**
 * Runs the tables of command lines in the resource folder {@code shipped}, and checks each line's exit status and
 * output. {@link #close} reports all mismatches.
 */
public final class CommandTour implements AutoCloseable {
    /** A command in an overview, with its subcommand if that has a line of its own. */
    private static final Pattern COMMAND = Pattern.compile("(?m)^  ([a-z][a-z0-9-]*(?: [a-z][a-z0-9-]*)?)\\s");

    private static final Pattern SUBCOMMANDS = Pattern.compile("(?s)^(\\S+).*\nSubcommands:\n(.*?\n)\n");

    /** The agent does without modprobe, because a host that lacks it has no loadable modules. */
    private static final Pattern MISSING_TOOL =
            Pattern.compile("(?<!no modprobe: )Cannot run program|: not found|command not found|error while loading");

    /** A command prints this notice whenever the agent takes more than a second. */
    private static final String SLOW_AGENT = "waiting for the agent\n";

    private final Function<String, CommandResult> shell;
    private final List<String> calls = new ArrayList<>();
    private final SoftAssertions softly = new SoftAssertions();

    /** Creates a tour whose lines this shell runs. */
    public CommandTour(Function<String, CommandResult> shell) {
        this.shell = shell;
    }

    /** Runs a table in order. Its patterns apply to standard output followed by standard error, and a dot matches a line feed. */
    public void run(String table) {
        for (CommandTable row : CommandTable.read("shipped/" + table)) {
            CommandResult result = shell.apply(row.call());
            softly.assertThat(row.words()).as("the pattern of %s", row.call()).isNotBlank();
            softly.assertThat(String.valueOf(result.status())).as("%s", result).matches(row.outcome());
            check(row.call(), result.output() + result.errors().replace(SLOW_AGENT, ""), row.words());
        }
    }

    /** Runs the commands that work alike in a pod and on a host. */
    public void runCommon() {
        run("common");
        run(Environment.hasOpenvswitch() ? "datapath" : "no-datapath");
    }

    /** Checks the output of a command that something else has run, such as a kubelet. */
    public void check(String call, String output, String pattern) {
        calls.add(call);
        softly.assertThat(output)
                .as("%s", call)
                .containsPattern("(?s)" + pattern)
                .doesNotContainPattern(MISSING_TOOL);
    }

    /** Requires that each command and subcommand in the help of fastdp has run, except these. */
    public void requireAllOfFastdpBut(String... elsewhere) {
        List<String> commands = commandsIn(output("fastdp --help"));
        for (String help : output("fastdp help --all").split("(?m)^usage: fastdp ", -1)) {
            Matcher section = SUBCOMMANDS.matcher(help);
            if (section.find()) {
                commandsIn(section.group(2)).forEach(name -> commands.add(section.group(1) + " " + name));
            }
        }
        assertThat(commands).contains("launch", "help", "status multicast", "datapath monitor");
        softly.assertThat(notRun("fastdp", commands))
                .as("commands that have not run")
                .containsExactlyInAnyOrder(elsewhere);
    }

    /** Requires that each command in the help of the kubectl plugin has run. */
    public void requireAllOfThePlugin() {
        List<String> commands = commandsIn(output("kubectl fastdp --help"));
        assertThat(commands).contains("status", "policy explain", "bundle");
        softly.assertThat(notRun("kubectl fastdp", commands))
                .as("commands that have not run")
                .isEmpty();
    }

    private List<String> notRun(String program, List<String> commands) {
        return commands.stream()
                .filter(command ->
                        calls.stream().noneMatch(call -> (call + " ").contains(program + " " + command + " ")))
                .toList();
    }

    private String output(String line) {
        return shell.apply(line).orFail().output();
    }

    private static List<String> commandsIn(String help) {
        return new ArrayList<>(
                COMMAND.matcher(help).results().map(found -> found.group(1)).toList());
    }

    @Override
    public void close() {
        softly.assertAll();
    }
}
