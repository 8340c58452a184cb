package io.fastdp.agent.cli.node;

import io.fastdp.agent.cli.client.ResponsePrinter;
import io.fastdp.base.http.HttpReply;
import io.fastdp.controller.config.ProgramVersion;
import io.fastdp.controller.config.UnavailableFeatureMessages;
import io.fastdp.feature.cli.Arguments;
import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.Console;
import io.fastdp.feature.cli.Option;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.feature.client.AgentClient;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The commands that query or configure the running agent over its HTTP API: {@code status}, {@code report}, {@code
 * connect}, {@code forget} and {@code version}.
 */
public final class AgentCommands {
    /** The response of Weave Net's status templates for a disabled service. */
    private static final String NO_SUCH_SERVICE = "error during template execution";

    /** The built-in topics of {@code fastdp status}. */
    public static final Set<String> PAGES = Set.of("targets", "connections", "peers", "dns", "ipam");

    /** The HTTP status of the overview while the agent is running but not ready. */
    private static final int UNAVAILABLE = 503;

    private final AgentClient client;
    private final Console console;
    private final ResponsePrinter answers;

    public AgentCommands(AgentClient client, Console console) {
        this.client = client;
        this.console = console;
        this.answers = new ResponsePrinter(console);
    }

    public int status(List<String> arguments) throws UsageException, IOException {
        List<String> words =
                Command.STATUS.parse("", arguments).requireWords(0, 1).words();
        if (words.isEmpty()) {
            return framed(client.get("/status"));
        }
        if (!PAGES.contains(words.get(0))) {
            throw new UsageException(
                    "Invalid 'fastdp status' sub-command: " + words.get(0) + "\n" + Command.STATUS.usage());
        }
        HttpReply reply = client.get("/status/" + words.get(0));
        boolean off = reply.status() == 404 || reply.body().startsWith(NO_SUCH_SERVICE);
        if (off && words.get(0).equals("dns")) {
            return console.failed(UnavailableFeatureMessages.NAMES);
        }
        return words.get(0).equals("ipam") && off ? answers.ipamDisabled() : answers.print(reply);
    }

    public int report(List<String> arguments) throws UsageException, IOException {
        Arguments read = Command.REPORT.parse(arguments).requireWords(0, 0);
        var format = read.option(Option.FORMAT);
        HttpReply reply = format.isEmpty()
                ? client.get("/report")
                : client.get("/report?" + AgentClient.encoded(Map.of("format", List.of(format.get()))));
        if (!reply.isSuccess() && format.filter(text -> text.contains(".DNS.")).isPresent()) {
            return console.failed(UnavailableFeatureMessages.NAMES);
        }
        int status = answers.print(reply);
        if (reply.isSuccess() && !reply.body().endsWith("\n")) {
            console.out().println();
        }
        return status;
    }

    public int connect(List<String> arguments) throws UsageException, IOException {
        Arguments read = Command.CONNECT.parse(arguments);
        Map<String, List<String>> form = new HashMap<>();
        form.put("peer", read.words());
        if (read.has(Option.REPLACE)) {
            form.put("replace", List.of("true"));
        } else if (read.words().isEmpty()) {
            throw read.misuse();
        }
        return answers.print(client.post("/connect", form));
    }

    public int forget(List<String> arguments) throws UsageException, IOException {
        List<String> peers = Command.FORGET
                .parse(arguments)
                .requireWords(1, Integer.MAX_VALUE)
                .words();
        HttpReply reply = client.post("/forget", Map.of("peer", peers));
        if (!reply.isSuccess()) {
            return answers.print(reply);
        }
        console.err().print(reply.body()); // Scripts repeat the command, so an unknown peer is no failure.
        return Console.OK;
    }

    /** Prints this program's version, and the agent's if one is running. */
    public int version(List<String> arguments) throws UsageException {
        Command.VERSION.requireNoArguments(arguments);
        console.out().println("fastdp " + ProgramVersion.text());
        try {
            HttpReply agent = client.get("/report?" + AgentClient.encoded(Map.of("format", List.of("{{.Version}}"))));
            if (agent.isSuccess()) {
                console.out().println("agent  " + agent.body());
            }
        } catch (IOException e) {
            // The command also works without an agent.
        }
        return Console.OK;
    }

    /** Prints the overview between blank lines, as Weave Net does. */
    private int framed(HttpReply reply) {
        if (!reply.isSuccess() && reply.status() != UNAVAILABLE) {
            return answers.print(reply);
        }
        console.out().println();
        console.out().print(reply.body());
        console.out().println();
        return reply.isSuccess() ? Console.OK : Console.FAILED;
    }
}
