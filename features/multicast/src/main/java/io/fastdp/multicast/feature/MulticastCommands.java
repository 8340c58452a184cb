package io.fastdp.multicast.feature;

import io.fastdp.feature.FeatureCommands;
import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.CommandHelp;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.multicast.status.MulticastStatusCommand;
import io.fastdp.multicast.trace.GroupTraceCommand;
import java.io.IOException;
import java.util.List;
import java.util.OptionalInt;

/** What multicast adds to {@code fastdp status}, {@code trace} and {@code verify}. Stateless. */
final class MulticastCommands implements FeatureCommands {
    @Override
    public CommandHelp extend(CommandHelp builtIn) {
        if (builtIn.command() == Command.STATUS) {
            return builtIn.toBuilder()
                    .subcommand("multicast [GROUP]", """
                            List the multicast groups with their subscribers, and the nodes that are sent all groups.
                            With a group's address, list the subscribers and nodes of that group. The agent must run
                            with `--multicast-snooping`.""")
                    .example("fastdp status multicast 239.1.1.1")
                    .build();
        }
        if (builtIn.command() == Command.TRACE) {
            return builtIn.toBuilder()
                    .text("""
                            For a multicast group, it shows which interface the sender's routing table chooses, which
                            nodes get a copy, and which containers have joined the group and received the probe.""")
                    .argument("GROUP", "An IPv4 or IPv6 multicast address.")
                    .example("fastdp trace camera 239.1.1.1")
                    .build();
        }
        if (builtIn.command() == Command.VERIFY) {
            return builtIn.toBuilder().text("""
                            It also tests multicast. The endpoints join a random group, each sends a few datagrams, and
                            each must receive those of the others once. With `--multicast-snooping`, it checks that
                            nodes without a subscriber get no copy. It uses UDP port 6798, so real subscribers on other
                            ports see nothing. A node with `--allow-mcast=false` sends nothing, which is not a fault.""").build();
        }
        return builtIn;
    }

    @Override
    public OptionalInt run(String command, List<String> arguments, Context context) throws UsageException, IOException {
        if (command.equals(Command.STATUS.toString()) && MulticastStatusCommand.handles(arguments)) {
            return OptionalInt.of(
                    new MulticastStatusCommand(context.agent(), context.containersOfNode(), context.console())
                            .run(arguments));
        }
        return command.equals(Command.TRACE.toString())
                ? new GroupTraceCommand(context).run(arguments)
                : OptionalInt.empty();
    }
}
