package io.fastdp.agent.cli.datapath;

import io.fastdp.controller.datapath.openvswitch.TunnelVports;
import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.Console;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.odp.OdpClient;
import io.fastdp.odp.OdpUnavailableException;
import java.io.IOException;
import java.util.List;

/**
 * {@code fastdp datapath}: opens the kernel's openvswitch interface and dispatches to the subcommands. Not thread-safe.
 */
public record DatapathCommand(NetlinkKernel kernel, Console console) {
    /**
     * Runs the command and returns its exit status.
     *
     * @throws UsageException if the arguments are invalid
     * @throws IOException with a message for the operator if the kernel rejects a request
     */
    public int run(List<String> arguments) throws UsageException, IOException {
        if (arguments.isEmpty()) {
            throw new UsageException(Command.DATAPATH.usage());
        }
        try (OdpClient odp = OdpClient.open(kernel);
                RouteNetlink route = RouteNetlink.open(kernel)) {
            return dispatch(
                    odp, new TunnelVports(route, odp), arguments.get(0), arguments.subList(1, arguments.size()));
        } catch (OdpUnavailableException e) {
            throw new IOException("the kernel has no openvswitch datapath: load it with 'modprobe openvswitch'", e);
        }
    }

    private int dispatch(OdpClient odp, TunnelVports tunnels, String action, List<String> rest)
            throws UsageException, IOException {
        DatapathSubcommands datapaths = new DatapathSubcommands(odp, tunnels, console);
        return switch (action) {
            case "list" -> {
                Command.DATAPATH.requireNoArguments(rest);
                yield datapaths.list();
            }
            case "show" -> datapaths.show(words(rest, 0, 1));
            case "add" -> datapaths.add(words(rest, 1, 1).get(0));
            case "delete" -> datapaths.delete(words(rest, 1, 1).get(0));
            case "monitor" ->
                new DatapathMonitor(kernel, odp, console).run(words(rest, 1, 1).get(0));
            case "vport" -> new VportSubcommands(odp, tunnels, console).run(rest);
            case "flow" -> new FlowSubcommands(odp, console).run(rest);
            default -> throw new UsageException(Command.DATAPATH.usage());
        };
    }

    private static List<String> words(List<String> words, int min, int max) throws UsageException {
        if (words.size() < min || words.size() > max || words.stream().anyMatch(word -> word.startsWith("-"))) {
            throw new UsageException(Command.DATAPATH.usage());
        }
        return words;
    }
}
