package io.fastdp.agent.cli.install;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.fastdp.base.process.ChildProcess;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

/**
 * Gives the installer access to the files and programs of the host on which fastdp is being installed.
 *
 * @param root the host's root directory
 * @param live true for the running system; false for a file system image given by {@code --root}, in which nothing runs
 */
record InstallHost(Path root, boolean live, Programs programs, Addresses addresses) {
    private static final Duration PROGRAM_TIMEOUT = Duration.ofSeconds(30);

    /** Runs the host's programs. */
    @FunctionalInterface
    interface Programs {
        /** Returns the standard output, or empty if the program is missing or fails. */
        Optional<String> output(String... command);
    }

    /** Lists the addresses of the host's interfaces. An image has none. */
    @FunctionalInterface
    interface Addresses {
        List<InetAddress> list() throws IOException;
    }

    static InstallHost of(Optional<Path> root) {
        return new InstallHost(
                root.orElse(Path.of("/")),
                root.isEmpty(),
                InstallHost::runFromPath,
                root.isEmpty() ? InstallHost::kernelAddresses : List::of);
    }

    private static List<InetAddress> kernelAddresses() throws IOException {
        try (RouteNetlink route = RouteNetlink.open(NetlinkKernel.host())) {
            return route.addresses().list().stream()
                    .map(each -> each.prefix().address())
                    .toList();
        }
    }

    /** Searches the PATH, so that the program is the one that the script runs. */
    private static Optional<String> runFromPath(String... command) {
        try {
            ChildProcess.Result result = new ChildProcess(new ProcessBuilder(command)).run(PROGRAM_TIMEOUT);
            return result.status() == 0 ? Optional.of(result.output()) : Optional.empty();
        } catch (IOException | TimeoutException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    /** Resolves a path of the host, with or without its leading slash. */
    Path path(String name) {
        return Path.of(root.toString(), name);
    }

    boolean exists(String name) {
        return Files.exists(path(name));
    }

    /** Returns a file's text without surrounding whitespace, or empty if it cannot be read. */
    Optional<String> read(String name) {
        try {
            return Optional.of(Files.readString(path(name), ISO_8859_1).strip());
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Returns the whitespace-separated fields of each line of a file. An unreadable file has no lines. */
    List<List<String>> table(String name) {
        return read(name).stream()
                .flatMap(String::lines)
                .map(line -> List.of(line.strip().split("\\s+", -1)))
                .toList();
    }

    /** Returns whether the agent's service is active or still starting. */
    boolean serviceRuns() {
        return live
                && (programs.output("systemctl", "show", "-p", "SubState", "fastdp")
                                .filter(state -> state.strip().equals("SubState=start"))
                                .isPresent()
                        || programs.output("systemctl", "is-active", "--quiet", "fastdp")
                                .isPresent());
    }
}
