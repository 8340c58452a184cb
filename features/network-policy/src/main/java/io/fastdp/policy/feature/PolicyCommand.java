package io.fastdp.policy.feature;

import com.google.common.base.CharMatcher;
import io.fastdp.base.http.HttpReply;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.text.Abridged;
import io.fastdp.base.text.SpellingSuggestion;
import io.fastdp.controller.device.NetAdminCapability;
import io.fastdp.diagnostics.trace.ForwardedPorts;
import io.fastdp.feature.cli.Arguments;
import io.fastdp.feature.cli.CommandSyntax;
import io.fastdp.feature.cli.Console;
import io.fastdp.feature.cli.Option;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.feature.client.AgentClient;
import io.fastdp.feature.http.HttpPath;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.policy.explain.Verdict;
import io.fastdp.policy.manifest.PolicyFile;
import java.io.IOException;
import java.io.InputStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * {@code fastdp policy}: shows whether network policies allow connections, and why. The exit status is 0 for
 * allowed, 1 for blocked and 2 for unknown. Stateless.
 */
public final class PolicyCommand {
    /** The exit status for errors and unknown verdicts, since 1 means "blocked". */
    static final int UNKNOWN = 2;

    private static final int TOO_LARGE = 413;
    private static final int MAX_LISTED = 5;

    /** Connects to the agent. */
    public interface Agent {
        AgentClient client() throws IOException;
    }

    private final Agent agent;
    private final Map<String, String> environment;
    private final InputStream standardInput;
    private final Console console;
    private final ConnectionHistory history;
    private final CommandSyntax syntax;

    public PolicyCommand(
            Agent agent,
            Map<String, String> environment,
            InputStream standardInput,
            Console console,
            ConnectionHistory history) {
        this.agent = agent;
        this.environment = environment;
        this.standardInput = standardInput;
        this.console = console;
        this.history = history;
        this.syntax = PolicySyntax.of(history);
    }

    public int run(List<String> arguments) {
        try {
            String command = arguments.isEmpty() || arguments.get(0).startsWith("-") ? "" : arguments.get(0);
            return switch (command) {
                case "" -> list(arguments);
                case "explain" -> explain(arguments.subList(1, arguments.size()));
                case "check" -> check(arguments.subList(1, arguments.size()));
                case "suggest" -> suggest(arguments.subList(1, arguments.size()));
                default ->
                    throw new UsageException("there is no 'fastdp policy " + command + "'"
                            + SpellingSuggestion.of(
                                    command, List.of("explain", "check", "suggest"), "it is used like this")
                            + "\n"
                            + syntax.usage());
            };
        } catch (UsageException e) {
            console.err().println(e.getMessage());
        } catch (IOException e) {
            console.failed(String.valueOf(e.getMessage()));
        }
        return UNKNOWN;
    }

    private int list(List<String> arguments) throws UsageException, IOException {
        Arguments options = syntax.parse("", arguments).requireWords(0, 0);
        HttpReply reply = agent.client()
                .get("/policy?all=" + options.has(PolicySyntax.ALL_PODS) + "&" + AgentClient.encoded(json(options)));
        return reply.isSuccess() ? print(reply, Console.OK) : printError(reply);
    }

    private int explain(List<String> arguments) throws UsageException, IOException {
        Arguments options = syntax.parse("explain", arguments).requireWords(3, 3);
        Map<String, List<String>> form = json(options);
        form.put("source", List.of(options.words().get(0)));
        form.put("destination", List.of(options.words().get(1)));
        form.put("port", List.of(options.words().get(2)));
        if (options.has(PolicySyntax.THROUGH_SERVICE)) {
            form.put("service", List.of("true"));
        } else if (CharMatcher.anyOf(".:").matchesAnyOf(options.words().get(1))
                && NetAdminCapability.isGiven()
                && isForwarded(form)) {
            form.put("translated", List.of("true"));
        }
        return printVerdict(requestExplanation(form), options.has(Option.JSON));
    }

    private boolean isForwarded(Map<String, List<String>> form) throws IOException {
        Map<String, List<String>> asJson = new LinkedHashMap<>(form);
        asJson.put("json", List.of("true"));
        HttpReply reply = requestExplanation(asJson);
        return reply.isSuccess() && ForwardedPorts.isForwarded(NetlinkKernel.host(), reply.body());
    }

    private HttpReply requestExplanation(Map<String, List<String>> form) throws IOException {
        return agent.client().get("/policy/explain?" + AgentClient.encoded(form));
    }

    private int check(List<String> arguments) throws UsageException, IOException {
        Arguments options = syntax.parse("check", arguments).requireWords(1, 1);
        String name = options.words().get(0);
        String namespace = options.value(PolicySyntax.NAMESPACE);
        ConnectionHistory.Selection selected = history.select(call(options));
        PolicyFile file = PolicyFile.read(name, standardInput, namespace);
        file.warnings().forEach(warning -> console.err().println("fastdp: warning: " + warning));
        List<String> skipped = file.skipped();
        if (!skipped.isEmpty()) {
            console.err()
                    .println("fastdp: skipped objects that are not a NetworkPolicy: "
                            + Abridged.join(skipped, MAX_LISTED));
        }
        if (file.policies().isEmpty()) {
            throw new IOException(name + " has no NetworkPolicy");
        }
        Map<String, List<String>> form = json(options);
        form.putAll(PolicyUpload.encode(file.policies()).orElseThrow(() -> tooLarge(name)));
        Optional<ConnectionHistory.Rows> recorded = selected.read(file.namespaces(), file.parsed());
        if (recorded.isPresent()) {
            form.put("skip-ended", List.of("true"));
        }
        boolean isJson = options.has(Option.JSON);
        HttpReply reply = postCheck(name, form);
        if (!reply.isSuccess()) {
            return printError(reply);
        }
        String answer = recorded.isEmpty()
                ? reply.body()
                : recorded.get()
                        .judge(rows -> judge(name, form, rows), reply.body(), verdictOf(reply.body(), isJson), isJson);
        Verdict verdict = verdictOf(answer, isJson);
        console.out().print(answer);
        if (recorded.isPresent() && !isJson) {
            console.out().println("Verdict: " + verdict);
        }
        return exitStatus(verdict);
    }

    private ConnectionHistory.Call call(Arguments options) throws IOException {
        return new ConnectionHistory.Call(agent.client(), options, environment, standardInput, console);
    }

    private HttpReply postCheck(String name, Map<String, List<String>> form) throws IOException {
        if (AgentClient.encoded(form).length() > HttpPath.MAX_QUERY_SIZE) {
            throw tooLarge(name);
        }
        HttpReply reply = agent.client().post("/policy/check", form);
        if (reply.status() == TOO_LARGE) {
            throw tooLarge(name);
        }
        return reply;
    }

    private String judge(String name, Map<String, List<String>> policies, String rows) throws IOException {
        Map<String, List<String>> form = new LinkedHashMap<>(policies);
        form.put("json", List.of("true"));
        form.put("recorded", List.of(rows));
        HttpReply reply = postCheck(name, form);
        if (!reply.isSuccess()) {
            throw new IOException(reply.body().strip());
        }
        return reply.body();
    }

    private int suggest(List<String> arguments) throws UsageException, IOException {
        Arguments options = syntax.parse("suggest", arguments).requireWords(1, 1);
        console.out().print(history.suggest(call(options), options.words().get(0)));
        return Console.OK;
    }

    private static IOException tooLarge(String name) {
        return new IOException(
                "the policies of " + name + " are too large to be checked at once: check one namespace at a time");
    }

    private static Map<String, List<String>> json(Arguments options) {
        Map<String, List<String>> form = new LinkedHashMap<>();
        form.put("json", List.of(String.valueOf(options.has(Option.JSON))));
        return form;
    }

    private record Answer(String verdict) implements JsonRecord {}

    private int printVerdict(HttpReply reply, boolean isJson) throws IOException {
        if (!reply.isSuccess()) {
            return printError(reply);
        }
        return print(reply, exitStatus(verdictOf(reply.body(), isJson)));
    }

    private static Verdict verdictOf(String answer, boolean isJson) throws IOException {
        String verdict =
                isJson ? JsonField.parse(answer).asLenient(Answer.class).verdict() : answer.replaceFirst("(?s):.*", "");
        return Stream.of(Verdict.values())
                .filter(each -> each.toString().equals(verdict))
                .findFirst()
                .orElse(Verdict.UNKNOWN);
    }

    private static int exitStatus(Verdict verdict) {
        return switch (verdict) {
            case ALLOWED -> Console.OK;
            case BLOCKED -> Console.FAILED;
            case UNKNOWN -> UNKNOWN;
        };
    }

    private int print(HttpReply reply, int status) {
        console.out().print(reply.body());
        return status;
    }

    private int printError(HttpReply reply) {
        console.failed(reply.body().strip());
        return UNKNOWN;
    }
}
