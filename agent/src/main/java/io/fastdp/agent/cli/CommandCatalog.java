package io.fastdp.agent.cli;

import io.fastdp.agent.cli.help.AddressHelp;
import io.fastdp.agent.cli.help.CommandHelp;
import io.fastdp.agent.cli.help.ContainerHelp;
import io.fastdp.agent.cli.help.DiagnosticsHelp;
import io.fastdp.agent.cli.help.HelpFormatter;
import io.fastdp.agent.cli.help.KubernetesHelp;
import io.fastdp.agent.cli.help.MeshHelp;
import io.fastdp.agent.cli.help.NodeHelp;
import io.fastdp.agent.cli.launch.LaunchUsage;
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
    record Group(String title, List<CommandHelp> commands) {
        Group(String title, CommandHelp... commands) {
            this(title, List.of(commands));
        }
    }

    private CommandCatalog() {}

    static List<Group> groups() {
        return List.of(
                new Group(
                        "Run a node",
                        LaunchUsage.help(),
                        NodeHelp.START,
                        NodeHelp.STOP,
                        NodeHelp.NEW_PASSWORD,
                        NodeHelp.RESET,
                        NodeHelp.HAND_BACK),
                new Group(
                        "Status and connections", MeshHelp.STATUS, MeshHelp.REPORT, MeshHelp.CONNECT, MeshHelp.FORGET),
                new Group(
                        "Containers and bridges",
                        ContainerHelp.ATTACH,
                        ContainerHelp.DETACH,
                        ContainerHelp.PS,
                        ContainerHelp.EXPOSE,
                        ContainerHelp.HIDE,
                        ContainerHelp.ATTACH_BRIDGE,
                        ContainerHelp.DETACH_BRIDGE,
                        ContainerHelp.BRIDGE_TYPE,
                        ContainerHelp.DOCKER_BRIDGE_IP),
                new Group(
                        "Addresses and names",
                        AddressHelp.IP,
                        AddressHelp.PRIME,
                        AddressHelp.RMPEER,
                        AddressHelp.DNS_ADD,
                        AddressHelp.DNS_REMOVE,
                        AddressHelp.DNS_LOOKUP,
                        AddressHelp.DNS_ARGS),
                new Group(
                        "Troubleshooting",
                        DiagnosticsHelp.DOCTOR,
                        DiagnosticsHelp.VERIFY,
                        DiagnosticsHelp.TRACE,
                        DiagnosticsHelp.CAPTURE,
                        DiagnosticsHelp.EVENTS,
                        DiagnosticsHelp.BUNDLE,
                        DiagnosticsHelp.DATAPATH),
                new Group(
                        "Kubernetes and CNI",
                        KubernetesHelp.POLICY,
                        KubernetesHelp.SETUP_CNI,
                        KubernetesHelp.KUBE_INIT,
                        KubernetesHelp.KUBE_LAUNCH,
                        KubernetesHelp.KUBE_REMOVE),
                new Group("About this program", NodeHelp.VERSION, NodeHelp.COMPLETION, NodeHelp.HELP));
    }

    static List<CommandHelp> commands() {
        return groups().stream().flatMap(group -> group.commands().stream()).toList();
    }

    /** The text of {@code fastdp help}. */
    static String overview() {
        StringBuilder text = new StringBuilder(HEADER);
        for (Group group : groups()) {
            text.append('\n').append(group.title()).append(":\n");
            for (CommandHelp command : group.commands()) {
                text.append("  %-32s  %s\n".formatted(command.headline(), command.summary()));
            }
        }
        return text + FOOTER;
    }

    /** The text of {@code fastdp COMMAND --help}; empty for an unknown or internal command. */
    static Optional<String> help(String command) {
        if (command.equals("launch")) {
            return Optional.of(LaunchUsage.text());
        }
        String name = command.equals("setup") ? KubernetesHelp.SETUP_CNI.name() : command;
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
