package io.fastdp.tests.lab.host;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ObjectArrays;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.manual.Terminal;
import io.fastdp.tests.lab.run.Need;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * A Debian host with a real systemd and Docker, booted by {@code scripts/lib/systemd-host}.
 */
public final class SystemdHost implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final Path SCRIPT = Environment.installation().resolveSibling("scripts/lib/systemd-host");

    private final int number;

    private SystemdHost(int number) {
        this.number = number;
    }

    /** Returns the first host after its first boot. */
    public static SystemdHost create() {
        return create(1);
    }

    /** Returns the host with this number, from 1 to 9, after its first boot. */
    public static SystemdHost create(int number) {
        return create(number, Need.SYSTEMD_ROOT);
    }

    /** The same with another root file system. */
    public static SystemdHost create(int number, Need files) {
        String root = files.location().toString();
        SystemdHost host = new SystemdHost(number);
        host.script("create", root).orFail();
        host.script("boot").orFail();
        return host;
    }

    public String address() {
        return "192.0.2.1" + number;
    }

    /** Connects the host to the other connected hosts, until it reboots. */
    public void connect() {
        script("connect").orFail();
    }

    /** Returns the lab's end of a connected host's link. */
    public String uplink() {
        return "uplink" + number;
    }

    /** Returns where the lab sees a file of the host's disk. */
    public Path file(String path) {
        return Path.of("/run/systemd-host-" + number, path);
    }

    /** Opens a root shell on the host. */
    public Terminal terminal() {
        return new Terminal(List.of(command("run")), "/run/terminal", this::journal);
    }

    public void reboot() {
        script("shutdown").orFail();
        script("boot").orFail();
    }

    public void copy(String file, String target) {
        RunningCommand.run(LIMIT, "cp", file, file(target).toString()).orFail();
    }

    /** Installs the package of {@link Need#PACKAGE}. */
    public void installPackage() {
        Need.PACKAGE.assertDeclared();
        Lab.shell("cp '%s'/fastdp_*.deb '%s'"
                        .formatted(
                                Environment.installation().resolveSibling("target/package"), file("root/fastdp.deb")))
                .orFail();
        shell("dpkg --install /root/fastdp.deb");
    }

    /** Puts an invitation into the file {@code /root/invitation} of each guest. */
    public void invite(String addresses, SystemdHost... guests) {
        shell("fastdp invite " + addresses + " >/root/issued");
        for (SystemdHost guest : guests) {
            guest.copy(file("root/issued").toString(), "root/invitation");
        }
    }

    /** Runs a line as the host's operator. */
    public CommandResult attempt(String line) {
        return script("run", "sh", "-ec", line);
    }

    /** What a line prints, which must succeed. */
    public String shell(String line) {
        CommandResult outcome = attempt(line);
        assertThat(outcome.succeeded()).as(() -> outcome + journal()).isTrue();
        return outcome.output().strip();
    }

    /** Waits until a line succeeds. */
    public void await(String line) {
        Await.until(line, Lab.COMMAND_LIMIT, this::journal, () -> attempt(line).succeeded());
    }

    private String journal() {
        return attempt("journalctl -b -n 80 -u fastdp -u fastdp-docker -u docker")
                .output();
    }

    private CommandResult script(String... arguments) {
        return RunningCommand.run(LIMIT, command(arguments));
    }

    private String[] command(String... arguments) {
        String[] script = {SCRIPT.toString(), "--host", String.valueOf(number)};
        return ObjectArrays.concat(script, arguments, String.class);
    }

    @Override
    public void close() {
        script("destroy").orFail();
    }
}
