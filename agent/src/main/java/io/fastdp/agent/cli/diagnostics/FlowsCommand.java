package io.fastdp.agent.cli.diagnostics;

import com.google.common.base.Ascii;
import io.fastdp.agent.cli.client.AgentClient;
import io.fastdp.agent.cli.terminal.Arguments;
import io.fastdp.agent.cli.terminal.Command;
import io.fastdp.agent.cli.terminal.Console;
import io.fastdp.agent.cli.terminal.Option;
import io.fastdp.agent.cli.terminal.UsageException;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.flows.history.FlowEnd;
import io.fastdp.flows.history.FlowRow;
import io.fastdp.flows.report.ClusterHistory;
import io.fastdp.flows.report.FlowListing;
import io.fastdp.flows.report.NodeExport;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** {@code fastdp flows}: lists the recorded connections of all nodes. Stateless. */
public record FlowsCommand(AgentClient agent, InputStream standardInput, Console console) {
    public int run(List<String> arguments) throws UsageException, IOException {
        Arguments options = Command.FLOWS.parse(arguments).requireWords(0, 0);
        Predicate<FlowRow> wanted = filter(options);
        HistorySource source = new HistorySource(agent, options, standardInput, console);
        Instant since = source.since();
        List<NodeExport> nodes =
                source.read(options.option(Option.FLOWS_NAMESPACE).stream().toList());
        if (options.has(Option.EXPORT)
                && nodes.stream().anyMatch(each -> each.data().isPresent())) {
            nodes.forEach(each -> console.out().println(JsonWriter.compact(each)));
            return Console.OK;
        }
        FlowListing listing = FlowListing.of(ClusterHistory.merge(nodes, since), wanted);
        console.out().print(options.has(Option.JSON) ? JsonWriter.compact(listing) + "\n" : listing.text());
        return Console.OK;
    }

    private static Predicate<FlowRow> filter(Arguments options) throws UsageException {
        Optional<String> outcome = options.option(Option.OUTCOME).map(Ascii::toLowerCase);
        if (outcome.filter(it -> !it.matches("allowed|blocked")).isPresent()) {
            throw new UsageException(
                    "fastdp: " + Option.OUTCOME + " is \"" + outcome.get() + "\": give allowed or blocked");
        }
        Optional<String> namespace = options.option(Option.FLOWS_NAMESPACE);
        Optional<String> name = options.option(Option.WORKLOAD);
        Predicate<FlowEnd> isWanted =
                end -> namespace.map(end.namespace()::equals).orElse(true)
                        && name.map(end::isNamed).orElse(true);
        return row -> outcome.map(it -> it.equals("blocked") == row.isBlocked()).orElse(true)
                && row.flow().hasEnd(isWanted);
    }
}
