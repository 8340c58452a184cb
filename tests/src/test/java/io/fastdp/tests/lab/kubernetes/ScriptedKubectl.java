package io.fastdp.tests.lab.kubernetes;

import io.fastdp.tests.deploy.Manifest;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.RunningCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Runs the kubectl plugin against scripts in place of kubectl and fastdp, for what a real cluster cannot easily stage.
 * The node {@code nodeNN} has the agent {@code agentNN}. An exec runs on this machine, with the agent's name in {@code $AGENT}.
 */
public record ScriptedKubectl(Path directory) {
    private static final String KUBECTL = """
            #!/bin/bash
            %s
            case "$*" in
                *"get pods -l name=weave-net"*) for each in $(seq -f %%02g %d); do echo "node$each agent$each True"; done ;;
                *" exec agent"*)
                    export KUBECTL_OPTIONS="$*"
                    until [ "$1" = -- ]; do [ "$1" != exec ] || export AGENT=$2; shift; done
                    "${@:2}" || { status=$?; echo "command terminated with exit code $status" >&2; exit $status; } ;;
                *ignore-not-found*) ;;
                *) exit 1 ;;
            esac
            """;

    /**
     * Writes both scripts into a directory.
     *
     * @param kubectl shell commands that run first in each call of kubectl
     * @param fastdp the shell commands of fastdp in the agents' pods
     */
    public static ScriptedKubectl of(Path directory, int nodes, String kubectl, String fastdp) throws IOException {
        script(directory.resolve("kubectl"), KUBECTL.formatted(kubectl, nodes));
        script(directory.resolve("fastdp"), "#!/bin/bash\n" + fastdp);
        return new ScriptedKubectl(directory);
    }

    private static void script(Path file, String text) throws IOException {
        Files.setPosixFilePermissions(Files.writeString(file, text), PosixFilePermissions.fromString("rwx------"));
    }

    /** Runs the plugin in the directory of the scripts. The arguments pass through a shell. */
    public CommandResult plugin(String arguments) {
        return RunningCommand.run(
                Lab.COMMAND_LIMIT,
                "sh",
                "-c",
                "cd \"$0\" && PATH=$0:$PATH \"$1\" " + arguments,
                directory.toString(),
                Manifest.DEPLOY.resolve("kubectl-fastdp").toAbsolutePath().toString());
    }
}
