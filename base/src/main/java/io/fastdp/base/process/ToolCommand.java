package io.fastdp.base.process;

import java.util.List;

/**
 * Prepares the process of a system tool that a command of the operator runs. Unlike {@link HostProgram}, it honours the
 * PATH. Stateless.
 */
public final class ToolCommand {
    /** The exit status if the tool is not installed. */
    public static final int NOT_FOUND = 127;

    private ToolCommand() {}

    /** The tool runs in the C locale, and is also found in the sbin directories, which the PATH of cron or su lacks. */
    public static ProcessBuilder of(List<String> command) {
        // Java would search only its own PATH. The image has a shell, but no env.
        ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-c", "exec \"$@\"", "sh");
        builder.command().addAll(command);
        builder.environment().put("LC_ALL", "C");
        builder.environment()
                .merge("PATH", "/usr/local/sbin:/usr/sbin:/sbin:/usr/bin:/bin", (own, more) -> own + ":" + more);
        return builder;
    }
}
