package io.fastdp.flows.cli;

import com.google.common.base.Ascii;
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
import io.fastdp.flows.history.FlowEnd;
import io.fastdp.flows.history.FlowRow;
import io.fastdp.flows.report.ClusterHistory;
import io.fastdp.flows.report.FlowListing;
import io.fastdp.flows.report.NodeExport;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;

/** {@code fastdp flows}: lists the recorded connections of all nodes. Stateless. */
public final class FlowsCommand implements FeatureCommands {
    private static final CommandOption NAMESPACE = new CommandOption.Declared(
            "-n, --namespace NAMESPACE", "Show only connections with an end in this namespace.");
    private static final CommandOption WORKLOAD = new CommandOption.Declared(
            "--workload NAME", "Show only those of this workload, container, node, domain name or address.");
    private static final CommandOption OUTCOME =
            new CommandOption.Declared("--outcome allowed|blocked", "Show only those with this outcome.");
    private static final CommandOption EXPORT = new CommandOption.Declared(
            "--export",
            "Print each node's history as one encoded line, for `--history`. Only `-n` and `--local` apply.");
    private static final CommandSyntax SYNTAX = new CommandSyntax.Declared(
            "flows",
            List.of(CommandSyntax.form(
                    "[% NAMESPACE]",
                    NAMESPACE,
                    WORKLOAD,
                    OUTCOME,
                    HistorySource.SINCE,
                    HistorySource.LOCAL,
                    Option.JSON,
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
                        .build()));
    }

    @Override
    public OptionalInt run(String command, List<String> arguments, Context context) throws UsageException, IOException {
        return command.equals(SYNTAX.toString()) ? OptionalInt.of(list(arguments, context)) : OptionalInt.empty();
    }

    private static int list(List<String> arguments, Context context) throws UsageException, IOException {
        Console console = context.console();
        Arguments options = SYNTAX.parse(arguments).requireWords(0, 0);
        Predicate<FlowRow> wanted = filter(options);
        HistorySource source = new HistorySource(context.agent(), options, context.standardInput(), console);
        Instant since = source.since();
        List<NodeExport> nodes = source.read(options.option(NAMESPACE).stream().toList());
        if (options.has(EXPORT) && nodes.stream().anyMatch(each -> each.data().isPresent())) {
            nodes.forEach(each -> console.out().println(JsonWriter.compact(each)));
            return Console.OK;
        }
        FlowListing listing = FlowListing.of(ClusterHistory.merge(nodes, since), wanted);
        console.out().print(options.has(Option.JSON) ? JsonWriter.compact(listing) + "\n" : listing.text());
        return Console.OK;
    }

    private static Predicate<FlowRow> filter(Arguments options) throws UsageException {
        Optional<String> outcome = options.option(OUTCOME).map(Ascii::toLowerCase);
        if (outcome.filter(it -> !it.matches("allowed|blocked")).isPresent()) {
            throw new UsageException("fastdp: " + OUTCOME + " is \"" + outcome.get() + "\": give allowed or blocked");
        }
        Optional<String> namespace = options.option(NAMESPACE);
        Optional<String> name = options.option(WORKLOAD);
        Predicate<FlowEnd> isWanted =
                end -> namespace.map(end.namespace()::equals).orElse(true)
                        && name.map(end::isNamed).orElse(true);
        return row -> outcome.map(it -> it.equals("blocked") == row.isBlocked()).orElse(true)
                && row.flow().hasEnd(isWanted);
    }
}
