package io.fastdp.agent.cli.diagnostics;

import io.fastdp.base.file.IoReason;
import io.fastdp.base.process.ChildProcess;
import io.fastdp.base.process.ToolCommand;
import io.fastdp.controller.device.KernelModules;
import io.fastdp.diagnostics.doctor.reading.AgentProcess;
import io.fastdp.feature.cli.Console;
import io.fastdp.netlink.Sysctl;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Carries out the repair commands of {@code fastdp doctor --fix}. It does the work of {@code sysctl} and {@code pkill}
 * itself, because neither the image nor the package's dependencies have them. In a pod, {@code sysctl} would also find
 * {@code /proc/sys} read-only.
 */
record RepairRunner(Console console) {
    /** A name has slashes instead of dots if one of its components contains a dot. */
    private static final Pattern SYSCTL = Pattern.compile("sysctl -w net([./])(.+)=([0-9]{1,9})");

    /** Prints the command, and the reason if it fails. */
    void run(List<String> command) throws InterruptedException {
        String line = String.join(" ", command);
        console.err().println("+ " + line);
        Matcher sysctl = SYSCTL.matcher(line);
        try {
            if (sysctl.matches()) {
                set(sysctl.group(2).replace(sysctl.group(1), "/"), Integer.parseInt(sysctl.group(3)));
            } else if (command.equals(AgentProcess.RESUME_COMMAND)) {
                resumeAgents();
            } else if (command.get(0).equals("modprobe") && !KernelModules.mayLoad()) {
                console.err().println("  failed: this needs the capability SYS_MODULE; run it as root on the node");
            } else {
                execute(command);
            }
        } catch (IOException e) {
            console.err().println("  failed: " + IoReason.of(e));
        }
    }

    private static void set(String path, int value) throws IOException {
        if (!Sysctl.write(path, value)) {
            throw new IOException("there is no " + Sysctl.directory().resolve(path));
        }
    }

    private void resumeAgents() throws IOException, InterruptedException {
        List<String> kill = new ArrayList<>(List.of("sh", "-c", "kill -CONT \"$@\"", "sh"));
        AgentProcess.folders().forEach(process -> kill.add(process.getFileName().toString()));
        execute(kill);
    }

    private void execute(List<String> command) throws IOException, InterruptedException {
        ProcessBuilder repair = ToolCommand.of(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD);
        int status = new ChildProcess(repair).run().status();
        if (status != 0) {
            console.err().println("  failed with exit status " + status);
        }
    }
}
