package io.fastdp.policy.feature;

import static io.fastdp.feature.cli.CommandSyntax.form;

import io.fastdp.feature.cli.CommandHelp;
import io.fastdp.feature.cli.CommandOption;
import io.fastdp.feature.cli.CommandSyntax;
import io.fastdp.feature.cli.Option;
import java.util.List;
import java.util.stream.Stream;

/** The forms, options and help of {@code fastdp policy}. */
final class PolicySyntax {
    static final String NAME = "policy";
    static final CommandOption ALL_PODS =
            new CommandOption.Declared("--all", "Also list the pods that no policy isolates.");
    static final CommandOption THROUGH_SERVICE = new CommandOption.Declared("--service", """
            Judge a connection that reaches DESTINATION through a Service. This matters if a pod connects to itself.""");
    static final CommandOption NAMESPACE = new CommandOption.Declared(
            "-n, --namespace NAMESPACE", "default", "The namespace for policies in FILE that do not specify one.");

    private PolicySyntax() {}

    static CommandSyntax of(ConnectionHistory history) {
        List<CommandOption> check = Stream.concat(Stream.of(NAMESPACE, Option.JSON), history.checkOptions().stream())
                .toList();
        return new CommandSyntax.Declared(
                NAME,
                List.of(
                        form("", ALL_PODS, Option.JSON),
                        form("explain SOURCE DESTINATION PORT", THROUGH_SERVICE, Option.JSON),
                        new CommandSyntax.Form("check FILE [% NAMESPACE]", check, true),
                        new CommandSyntax.Form("suggest NAMESPACE", history.suggestOptions(), true)));
    }

    static CommandHelp help(ConnectionHistory history) {
        return CommandHelp.describe(of(history), "[SUBCOMMAND]", "show the effect of network policies")
                .text("""
                            Shows the effect of Kubernetes network policies. Without a subcommand, it lists the pods of
                            this node that policies isolate, each with its policies. Run it in fastdp's pod on that
                            node. The command changes nothing.""")
                .subcommand("explain", "Show whether the policies allow a connection, and why.")
                .subcommand("check", """
                            Show which connections on this node would be blocked if you applied the policies in a
                            file, and warn of rules that may not last.""")
                .subcommand("suggest", """
                            Print NetworkPolicy objects that allow a namespace's recorded connections and deny the rest.""")
                .text(
                        "If the agents run with `--flows`, `check` also judges the history of all nodes, which `suggest` needs.")
                .argument(
                        "SOURCE, DESTINATION",
                        "A pod as `NAMESPACE/NAME` or `NAME`, a workload such as `deploy/api`, or an IP address. If the source has rules by name, the destination can be a domain name that it has looked up.")
                .argument("PORT", """
                            A port such as `80` or `53/udp`, the name of a port of the destination pod, or `icmp`.""")
                .argument("FILE", "A manifest in YAML or JSON, or `-` for standard input.")
                .exit(0, "The list was shown, or the connections are allowed.")
                .exit(1, "A connection is blocked, or would be.")
                .exit(2, "The answer is unknown, or the command failed.")
                .example("fastdp policy explain shop/web-0 shop/db-0 5432")
                .example("fastdp policy check deny-all.yaml -n shop")
                .example("fastdp policy suggest shop")
                .build();
    }
}
