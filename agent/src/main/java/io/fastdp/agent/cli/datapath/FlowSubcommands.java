package io.fastdp.agent.cli.datapath;

import io.fastdp.base.concurrent.MonotonicTime;
import io.fastdp.feature.cli.Arguments;
import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.Console;
import io.fastdp.feature.cli.Option;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.odp.Datapath;
import io.fastdp.odp.Flow;
import io.fastdp.odp.FlowFailure;
import io.fastdp.odp.FlowMatch;
import io.fastdp.odp.FlowPut;
import io.fastdp.odp.FlowText;
import io.fastdp.odp.FlowTextException;
import io.fastdp.odp.OdpClient;
import io.fastdp.odp.Ufid;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * {@code fastdp datapath flow dump|add|delete}: manages the flows of an openvswitch datapath, in the syntax of {@code
 * ovs-dpctl}. Not thread-safe.
 */
record FlowSubcommands(OdpClient odp, Console console) {
    /** What follows the match in a line of the dump. */
    private static final String COUNTERS = ", packets:";

    int run(List<String> arguments) throws UsageException, IOException {
        Arguments read = Command.DATAPATH.parse("flow", arguments);
        List<String> words = read.requireWords(2, Integer.MAX_VALUE).words();
        Datapath datapath = DatapathSubcommands.named(odp, words.get(1));
        String action = words.get(0) + (words.size() - 2);
        try {
            return switch (action) {
                case "dump0" -> dump(datapath, read.has(Option.FLOW_DETAILS));
                case "add2" -> add(datapath, words.get(2), words.get(3));
                case "delete0" -> deleteAll(datapath, read);
                case "delete1" -> delete(datapath, words.get(2));
                default -> throw read.misuse();
            };
        } catch (FlowTextException e) {
            throw new IOException("cannot parse the flow: " + e.getMessage(), e);
        }
    }

    private int dump(Datapath datapath, boolean verbose) throws IOException {
        FlowText text = text(datapath, verbose);
        for (Flow flow : odp.flows().dump(datapath.index())) {
            console.out().println(text.format(flow));
        }
        return Console.OK;
    }

    private int add(Datapath datapath, String match, String actions) throws IOException {
        FlowText text = text(datapath, true);
        FlowPut put = FlowPut.of(text.parseMatch(match), text.parseActions(actions));
        throwIfFailed("add", match, odp.flows().put(datapath.index(), List.of(put)));
        return Console.OK;
    }

    /** Deletes the flow that is given as a match or as a line of the dump. */
    private int delete(Datapath datapath, String match) throws IOException {
        if (match.contains(COUNTERS)) {
            return deleteDumped(datapath, match);
        }
        FlowMatch parsed = text(datapath, true).parseMatch(match);
        throwIfFailed("delete", match, odp.flows().deleteByMatch(datapath.index(), List.of(parsed)));
        return Console.OK;
    }

    private int deleteDumped(Datapath datapath, String line) throws IOException {
        String wanted = withoutCounters(line);
        FlowText brief = text(datapath, false);
        FlowText verbose = text(datapath, true);
        for (Flow flow : odp.flows().dump(datapath.index())) {
            if (Stream.of(brief, verbose).anyMatch(text -> wanted.equals(withoutCounters(text.format(flow))))) {
                Optional<Ufid> ufid = flow.ufid();
                throwIfFailed(
                        "delete",
                        wanted,
                        ufid.isPresent()
                                ? odp.flows().delete(datapath.index(), List.of(ufid.get()))
                                : odp.flows().deleteByMatch(datapath.index(), List.of(flow.match())));
                return Console.OK;
            }
        }
        throw new IOException("cannot delete flow " + wanted + ": there is no such flow");
    }

    private static String withoutCounters(String line) {
        return line.substring(0, line.indexOf(COUNTERS)).strip();
    }

    private int deleteAll(Datapath datapath, Arguments read) throws UsageException, IOException {
        if (!read.has(Option.ALL_FLOWS)) {
            throw read.misuse();
        }
        odp.flows().flush(datapath.index());
        return Console.OK;
    }

    /** The text format for this datapath's flows, with vport names and ages by the kernel's monotonic clock. */
    private FlowText text(Datapath datapath, boolean verbose) throws IOException {
        return (verbose ? FlowText.verbose() : FlowText.brief())
                .withPortNames(DatapathSubcommands.portNames(odp, datapath))
                .at(MonotonicTime.now());
    }

    private static void throwIfFailed(String operation, String match, List<FlowFailure> failures) throws IOException {
        for (FlowFailure failure : failures) {
            String hint = switch (failure.reason()) {
                case OVERLAP -> "another flow matches the same packets";
                case ABSENT -> "there is no such flow";
                case NO_DATAPATH -> "the datapath no longer exists";
                case REFUSED -> "the kernel does not accept it; 'dmesg' may say why";
                case OTHER -> "the kernel failed";
            };
            throw new IOException(
                    "cannot " + operation + " flow " + match + ": " + hint + " ("
                            + failure.error().getMessage() + ")",
                    failure.error());
        }
    }
}
