package io.fastdp.feature;

import io.fastdp.diagnostics.lookup.ContainerDirectory;
import io.fastdp.diagnostics.trace.Tracer;
import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.CommandHelp;
import io.fastdp.feature.cli.Console;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.feature.client.AgentClient;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/** The commands of a feature, and the forms that it adds to {@code status} and {@code trace}. */
public interface FeatureCommands {
    FeatureCommands NONE = (command, arguments, context) -> OptionalInt.empty();

    /** What a command may use. A method fails if the agent's address is invalid. */
    interface Context {
        Console console();

        InputStream standardInput();

        Map<String, String> environment();

        AgentClient agent() throws IOException;

        Tracer.Agent traceAgent() throws IOException;

        /** Resolves the names of this node's containers. */
        ContainerDirectory containersOfNode() throws IOException;

        /** Like {@link #containersOfNode}, but asks the other nodes as a last resort. */
        ContainerDirectory containersOfNetwork() throws IOException;

        /** Returns a container's full Docker id; the argument itself if Docker is absent or does not know it. */
        String dockerId(String container) throws IOException;
    }

    /** A command of the feature's own, which the help lists next to a built-in one. */
    record Listed(Command neighbour, boolean isAfter, CommandHelp help) {
        public static Listed before(Command next, CommandHelp help) {
            return new Listed(next, false, help);
        }

        public static Listed after(Command previous, CommandHelp help) {
            return new Listed(previous, true, help);
        }
    }

    default List<Listed> help() {
        return List.of();
    }

    /** Returns the help of a built-in command with what this feature adds to that command. */
    default CommandHelp extend(CommandHelp builtIn) {
        return builtIn;
    }

    /** Runs a call and returns its exit status. Returns empty, and prints nothing, if the call is not this feature's. */
    OptionalInt run(String command, List<String> arguments, Context context) throws UsageException, IOException;
}
