package io.fastdp.agent.cli;

import io.fastdp.agent.cli.help.AddressHelp;
import io.fastdp.agent.cli.help.ContainerHelp;
import io.fastdp.agent.cli.help.DiagnosticsHelp;
import io.fastdp.agent.cli.help.HelpFormatter;
import io.fastdp.agent.cli.help.KubernetesHelp;
import io.fastdp.agent.cli.help.MeshHelp;
import io.fastdp.agent.cli.help.NodeHelp;
import io.fastdp.agent.cli.launch.LaunchUsage;
import io.fastdp.agent.feature.Features;
import io.fastdp.feature.FeatureCommands;
import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.CommandHelp;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** All commands that users call, in the groups and the order of {@code fastdp help} and {@code docs/reference/commands.md}. */
final class CommandCatalog {
    private static final String HEADER = "Usage: fastdp COMMAND [ARGUMENT...]\n";
    private static final String FOOTER = """

            'fastdp COMMAND --help' explains a command. Most commands talk to the agent on
            this host, at 127.0.0.1:6784 or at the address in the variable WEAVE_HTTP_ADDR.
            The installer is a separate program: /opt/fastdp/bootstrap-node --help
            The manual is in /usr/share/doc/fastdp on an installed host.
            """;

    /** Commands under one heading. */
    record Group(String title, List<CommandHelp> commands) {}

    private CommandCatalog() {}

    static List<Group> groups() {
        List<CommandHelp> node = new ArrayList<>(NodeHelp.COMMANDS);
        node.add(0, LaunchUsage.help());
        return List.of(
                group("Run a node", node),
                group("Status and connections", MeshHelp.COMMANDS),
                group("Containers and bridges", ContainerHelp.COMMANDS),
                group("Addresses and names", AddressHelp.COMMANDS),
                group("Troubleshooting", DiagnosticsHelp.COMMANDS),
                group("Kubernetes and CNI", KubernetesHelp.COMMANDS),
                group("About this program", NodeHelp.PROGRAM));
    }

    /** Inserts the features' commands next to the built-in ones that they name. */
    private static Group group(String title, List<CommandHelp> builtIn) {
        List<FeatureCommands.Listed> added = Features.commandHelp();
        List<CommandHelp> commands = new ArrayList<>();
        for (CommandHelp command : builtIn) {
            int position = commands.size();
            commands.add(Features.extend(command));
            for (FeatureCommands.Listed each : added) {
                if (each.neighbour().equals(command.command())) {
                    commands.add(each.isAfter() ? commands.size() : position++, each.help());
                }
            }
        }
        return new Group(title, commands);
    }

    static List<CommandHelp> commands() {
        return groups().stream().flatMap(group -> group.commands().stream()).toList();
    }

    /** Whether {@code -h} is an option with a value in this command, as in Weave Net's commands that register a name. */
    static boolean takesName(String command) {
        return commands().stream()
                .filter(each -> each.name().equals(command))
                .flatMap(each -> each.command().options().stream())
                .anyMatch(option -> option.spellings().contains("-h"));
    }

    /** The text of {@code fastdp help}. */
    static String overview() {
        StringBuilder text = new StringBuilder(HEADER);
        for (Group group : groups()) {
            text.append('\n').append(group.title()).append(":\n");
            for (CommandHelp command : group.commands()) {
                text.append(HelpFormatter.summary(command));
            }
        }
        return text + FOOTER;
    }

    /** The text of {@code fastdp COMMAND --help}; empty for an unknown or internal command. */
    static Optional<String> help(String command) {
        if (command.equals("launch")) {
            return Optional.of(LaunchUsage.text());
        }
        String name = Command.named(command).map(Command::toString).orElse(command);
        return commands().stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .map(HelpFormatter::help);
    }

    /** The text of {@code fastdp help --all}. */
    static String helpOfAll() {
        return commands().stream().map(HelpFormatter::help).collect(Collectors.joining("\n\n"));
    }
}
