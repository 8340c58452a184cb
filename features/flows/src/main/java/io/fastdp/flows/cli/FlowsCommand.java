package io.fastdp.flows.cli;

import com.google.common.base.Ascii;
import com.google.common.util.concurrent.Uninterruptibles;
import io.fastdp.base.json.Json;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.feature.FeatureCommands;
import io.fastdp.feature.cli.Arguments;
import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.CommandHelp;
import io.fastdp.feature.cli.CommandOption;
import io.fastdp.feature.cli.CommandSyntax;
import io.fastdp.feature.cli.Console;
import io.fastdp.feature.cli.Option;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.flows.history.FlowRow;
import io.fastdp.flows.report.ClusterHistory;
import io.fastdp.flows.report.FlowChanges;
import io.fastdp.flows.report.FlowGraph;
import io.fastdp.flows.report.FlowListing;
import io.fastdp.flows.report.NodeExport;
import io.fastdp.flows.workload.EndNames;
import io.fastdp.policy.explain.Port;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/** {@code fastdp flows}: lists the recorded connections of all nodes. Stateless. */
public final class FlowsCommand implements FeatureCommands {
    private static final CommandOption NAMESPACE = new CommandOption.Declared(
            "-n, --namespace NAMESPACE", "Show only connections with an end in this namespace.");
    private static final CommandOption WORKLOAD = new CommandOption.Declared(
            "--workload NAME", "Show only those of this workload, container, node, domain name or address.");
    private static final CommandOption OUTCOME =
            new CommandOption.Declared("--outcome allowed|blocked", "Show only those with this outcome.");
    private static final CommandOption PORT = new CommandOption.Declared(
            "--port PORT", "Show only those to this port, such as `443`, `53/udp` or `icmp`.");
    private static final CommandOption FOLLOW = new CommandOption.Declared(Option.FOLLOW.term(), """
            Keep printing new connections until you press Ctrl-C. With `--json`, each is one line.""");
    private static final CommandOption FORMAT = new CommandOption.Declared("--format table|json|dot", """
            With `dot`, print the connection graph for Graphviz.""");
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

    /** How old the last connection of a changed row can be. A node may wait for minutes before it knows both ends. */
    private static final Duration MAX_LAG = Duration.ofMinutes(20);

    private static final CommandOption EXPORT = new CommandOption.Declared(
            "--export",
            "Print each node's history as one encoded line, for `--history`. Only `-n`, `--since` and `--local` apply.");
    private static final CommandSyntax SYNTAX = new CommandSyntax.Declared(
            "flows",
            List.of(CommandSyntax.form(
                    "[% NAMESPACE]",
                    NAMESPACE,
                    WORKLOAD,
                    PORT,
                    OUTCOME,
                    FOLLOW,
                    HistorySource.SINCE,
                    HistorySource.LOCAL,
                    Option.JSON,
                    FORMAT,
                    EXPORT,
                    HistorySource.FILE)));

    @Override
    public List<Listed> help() {
        return List.of(Listed.before(
                Command.BUNDLE,
                CommandHelp.describe(SYNTAX, "", "show who has connected to whom")
                        .text("""
                            Lists the connections of the last seven days, by pair of workloads or containers, port and
                            outcome. The agents must run with `--flows`. Other nodes answer only in a network with a
                            password. The last lines say what the answer covers.""")
                        .example("fastdp flows -n shop --outcome blocked --since 2h")
                        .example("fastdp flows -n shop --format dot | dot -Tsvg >shop.svg")
                        .build()));
    }

    @Override
    public OptionalInt run(String command, List<String> arguments, Context context) throws UsageException, IOException {
        return command.equals(SYNTAX.toString()) ? OptionalInt.of(list(arguments, context)) : OptionalInt.empty();
    }

    private static int list(List<String> arguments, Context context) throws UsageException, IOException {
        Console console = context.console();
        Arguments options = SYNTAX.parse(arguments).requireWords(0, 0);
        BiPredicate<FlowRow, EndNames> wanted = filter(options);
        String format = choice(options, FORMAT).orElse(options.has(Option.JSON) ? "json" : "table");
        HistorySource source = new HistorySource(context.agent(), options, context.standardInput(), console);
        if (options.has(FOLLOW)) {
            return follow(source, wanted, format);
        }
        Instant since = source.since();
        List<NodeExport> nodes = source.read(
                options.option(NAMESPACE).stream().toList(), options.has(EXPORT) ? source.period() : Optional.empty());
        if (options.has(EXPORT) && nodes.stream().anyMatch(each -> each.data().isPresent())) {
            nodes.forEach(each -> console.out().println(JsonWriter.compact(each)));
            return Console.OK;
        }
        FlowListing listing = FlowListing.of(ClusterHistory.merge(nodes, since), wanted);
        switch (format) {
            case "json" -> {
                Json.write(listing, console.out());
                console.out().println();
            }
            case "dot" -> console.out().print(FlowGraph.of(listing));
            default -> console.out().print(listing.text());
        }
        return Console.OK;
    }

    /** Polls the nodes, or reads one export after another from standard input until it ends. */
    private static int follow(HistorySource source, BiPredicate<FlowRow, EndNames> wanted, String format)
            throws UsageException, IOException {
        Arguments options = source.options();
        Optional<String> file = options.option(HistorySource.FILE);
        if (format.equals("dot") || options.has(EXPORT) || !file.orElse("-").equals("-")) {
            throw new UsageException("fastdp: --follow prints a table or JSON, and cannot follow a file");
        }
        Console console = source.console();
        List<String> namespaces = options.option(NAMESPACE).stream().toList();
        Instant since = source.period().isPresent() ? source.since() : Instant.MAX;
        FlowChanges changes = new FlowChanges(wanted, notice -> console.err().println("fastdp: " + notice));
        List<NodeExport> nodes = source.read(namespaces);
        ClusterHistory.requireAny(nodes);
        List<FlowListing.Line> lines = changes.next(nodes, since);
        if (format.equals("table")) {
            console.out().println(FlowChanges.heading());
        }
        while (!nodes.isEmpty()) {
            lines.forEach(line ->
                    console.out().println(format.equals("json") ? JsonWriter.compact(line) : FlowChanges.text(line)));
            if (console.out().checkError()) {
                break;
            }
            Uninterruptibles.sleepUninterruptibly(file.isPresent() ? Duration.ZERO : POLL_INTERVAL);
            nodes = source.read(namespaces, changes.lacksBaseline() ? Optional.empty() : Optional.of(MAX_LAG));
            lines = changes.next(nodes, since);
        }
        return Console.OK;
    }

    /** Returns the value of an option whose placeholder lists its alternatives. */
    private static Optional<String> choice(Arguments options, CommandOption option) throws UsageException {
        Optional<String> given = options.option(option).map(Ascii::toLowerCase);
        if (given.filter(it -> !it.matches(option.placeholder())).isPresent()) {
            throw new UsageException("fastdp: " + option + " is \"" + given.get() + "\": give "
                    + option.placeholder().replace("|", " or "));
        }
        return given;
    }

    private static BiPredicate<FlowRow, EndNames> filter(Arguments options) throws UsageException {
        Optional<String> outcome = choice(options, OUTCOME);
        Optional<String> namespace = options.option(NAMESPACE);
        Optional<String> name = options.option(WORKLOAD);
        Predicate<Port> hasPort = portFilter(options);
        return (row, names) -> outcome.map(it -> it.equals("blocked") == row.isBlocked())
                        .orElse(true)
                && hasPort.test(row.flow().port())
                && row.flow()
                        .hasEnd(end -> namespace.map(end.namespace()::equals).orElse(true)
                                && name.map(it -> names.isNamed(end, it)).orElse(true));
    }

    /** A number without a protocol stands for all protocols. */
    private static Predicate<Port> portFilter(Arguments options) throws UsageException {
        if (options.option(PORT).isEmpty()) {
            return port -> true;
        }
        String text = Ascii.toLowerCase(options.value(PORT)).replaceFirst("^([a-z]+)/(.*)", "$2/$1");
        if (!text.matches("icmp|[1-9][0-9]{0,4}(/(tcp|udp|sctp))?")) {
            throw new UsageException("fastdp: " + PORT + " is \"" + options.value(PORT)
                    + "\": give a port such as 443 or 53/udp, or icmp");
        }
        return port ->
                port.toString().equals(text) || String.valueOf(port.port()).equals(text);
    }
}
