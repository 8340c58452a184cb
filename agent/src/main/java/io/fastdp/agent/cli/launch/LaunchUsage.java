package io.fastdp.agent.cli.launch;

import io.fastdp.agent.cli.help.HelpFormatter;
import io.fastdp.agent.feature.Features;
import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.CommandHelp;
import io.fastdp.feature.flag.Flag;
import io.fastdp.feature.flag.LaunchFlag;
import java.util.EnumMap;
import java.util.Map;

/** The help text of {@code fastdp launch}, which lists each {@link LaunchFlag} and {@link LaunchVariable}. */
public final class LaunchUsage {
    static final String WITHOUT_EFFECT = "Flags of Weave Net that are accepted but have no effect";

    private LaunchUsage() {}

    /** The text of {@code fastdp launch --help}, which starts with a capital letter as Weave Net's does. */
    public static String text() {
        return HelpFormatter.help(help()).replaceFirst("^usage", "Usage");
    }

    public static CommandHelp help() {
        CommandHelp.Builder help = CommandHelp.describe(
                        Command.LAUNCH, "[FLAG...] [PEER...]", "run the agent in the foreground")
                .text("Runs the agent, the process that connects this node to the others, in the foreground."
                        + " Run it as root, and stop it with Ctrl-C or SIGTERM. To run the agent as a systemd"
                        + " service instead, use the installer `bootstrap-node`.")
                .text("Write flags as `--flag=value` or `--flag value`. A value in parentheses after a flag is"
                        + " its default. A flag that takes no value is a switch, which is off unless its"
                        + " description says otherwise. A flag overrides its environment variable.")
                .argument(
                        "PEER[:PORT]",
                        "The host name or IP address of another node to connect to. One peer is enough, because"
                                + " the agent learns about the rest from it. The default port is the value of `--port`.");
        Map<LaunchFlag.Group, String> ignored = new EnumMap<>(LaunchFlag.Group.class);
        for (Flag flag : Features.allFlags()) {
            if (flag.hasEffect()) {
                help.entry(flag.group().title, flag.term(), flag.help());
            } else {
                ignored.merge(flag.group(), flag.term(), (first, next) -> first + "\n" + next);
            }
        }
        ignored.forEach((group, terms) -> help.entry(WITHOUT_EFFECT, terms, group.title + " (" + group.reason + ")."));
        for (LaunchVariable variable : LaunchVariable.all()) {
            help.variable(
                    variable.name(),
                    "Sets `" + variable.flag().dashed() + "`"
                            + (variable.isOnWheneverSet() ? " if it is not empty." : "."));
        }
        return help.exit(0, "The agent was stopped, or a flag that does not start the agent succeeded.")
                .exit(1, "The settings are invalid, or the agent failed.")
                .exit(125, "A flag is unknown, or its value has the wrong form.")
                .example("fastdp launch --password-file=/etc/fastdp/password 192.0.2.11")
                .build();
    }
}
