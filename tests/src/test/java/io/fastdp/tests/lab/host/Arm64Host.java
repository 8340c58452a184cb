package io.fastdp.tests.lab.host;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.run.Need;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An arm64 host that QEMU emulates: the Debian system of {@code scripts/lib/arm64-root}, with one CPU and no network
 * device. It sees the project's directory, read-only, at {@code /project}. Commands go through its serial console.
 *
 * <p>The host's clock advances by 1 ns with each instruction. Its programs therefore see a 1 GHz processor, and their
 * timeouts do not depend on the speed or the load of the real machine.
 */
public final class Arm64Host implements AutoCloseable {
    /** For any one step. Emulated programs take twenty times as long as native ones, and longer on a busy machine. */
    public static final Duration LIMIT = Duration.ofMinutes(20);

    private static final Pattern END = Pattern.compile("\n== exit status (\\d+)\n");

    private final Process qemu;
    private final Path console;

    private Arm64Host(Process qemu, Path console) {
        this.qemu = qemu;
        this.console = console;
    }

    /** Boots the kernel whose pages have this size, 4 or 16 kB. The console's output is kept in the lab's results. */
    public static Arm64Host boot(int pageKilobytes) throws IOException {
        Path files = Need.ARM64_ROOT.location();
        Path console = Files.createDirectories(Environment.results()).resolve("arm64-" + pageKilobytes + "k.log");
        // The Cortex-A76 of the Raspberry Pi 5 has both page sizes. Without ASLR, QEMU reuses its translated code.
        Process qemu = new ProcessBuilder(
                        "sh", "-c", """
                        exec qemu-system-aarch64 -machine virt -icount shift=0 -cpu cortex-a76 -m 2G -nodefaults \
                            -display none -no-reboot -serial stdio -kernel "$1" -initrd "$2" \
                            -append 'console=ttyAMA0 quiet loglevel=1 panic=-1 norandmaps nokaslr mitigations=off' \
                            -fsdev local,id=project,path=.,security_model=none,multidevs=remap,readonly=on \
                            -device virtio-9p-device,fsdev=project,mount_tag=project
                        """, "sh", files + "/kernel-" + pageKilobytes + "k", files + "/initramfs")
                .directory(Environment.installation().getParent().toFile())
                .redirectErrorStream(true)
                .redirectOutput(console.toFile())
                .start();
        Arm64Host host = new Arm64Host(qemu, console);
        try {
            host.await("the boot", 0, Pattern.compile("the host is ready\n"));
        } catch (AssertionError e) {
            host.close();
            throw e;
        }
        return host;
    }

    /** Runs a script that must succeed, and returns its output. */
    public String shell(String script) {
        return run(script).orFail().output().strip();
    }

    /** Runs a script, which may call the functions of {@code scripts/lib/netns-cluster.sh}. Its errors are in its output. */
    public CommandResult run(String script) {
        int start = console().length();
        String line =
                "(set -e; . /project/scripts/lib/netns-cluster.sh; %s\n) </dev/null 2>&1; printf '\\n== exit status %%d\\n' $?\n"
                        .formatted(script);
        try {
            qemu.getOutputStream().write(line.getBytes(StandardCharsets.UTF_8));
            qemu.getOutputStream().flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Matcher end = await(script, start, END);
        return new CommandResult(
                List.of(script), Integer.parseInt(end.group(1)), console().substring(start, end.start()), "");
    }

    private Matcher await(String what, int start, Pattern pattern) {
        Await.until(
                what,
                LIMIT,
                () -> console().substring(start),
                () -> !qemu.isAlive() || pattern.matcher(console()).find(start));
        Matcher matcher = pattern.matcher(console());
        if (!matcher.find(start)) {
            throw new AssertionError(
                    "QEMU exited during " + what + ":\n" + console().substring(start));
        }
        return matcher;
    }

    private String console() {
        try {
            return Files.readString(console, StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        qemu.destroyForcibly().onExit().join();
    }
}
