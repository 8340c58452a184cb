package io.fastdp.agent.cli;

import io.fastdp.base.text.SpellingSuggestion;
import io.fastdp.controller.config.UnavailableFeatureMessages;
import io.fastdp.feature.cli.CommandHelp;

/**
 * Builds the error message for a command that fastdp does not have. For a Weave Net command, the message says what to
 * use instead. For any other, it suggests a similarly spelled command if there is one.
 */
final class UnknownCommands {
    private UnknownCommands() {}

    /** Whether this is a Weave Net command that fastdp does not have. */
    static boolean isWeaveNetOnly(String command) {
        return !alternative(command).isEmpty();
    }

    /** The error message for an unknown command. */
    static String message(String command) {
        String instead = command.equals("start") ? UnavailableFeatureMessages.DOCKER : alternative(command);
        return instead.isEmpty()
                ? "Unknown fastdp command '" + command + "'"
                        + SpellingSuggestion.of(
                                command,
                                CommandCatalog.commands().stream()
                                        .map(CommandHelp::name)
                                        .toList(),
                                "'fastdp help' lists them")
                : "fastdp has no command '" + command + "': " + instead;
    }

    private static String alternative(String command) {
        return switch (command) {
            case "run", "restart" -> UnavailableFeatureMessages.DOCKER;
            case "launch-proxy", "stop-proxy", "launch-plugin", "stop-plugin" -> UnavailableFeatureMessages.DOCKER;
            case "launch-router" -> "use 'fastdp launch'";
            case "stop-router" -> "use 'fastdp stop'";
            default -> "";
        };
    }
}
