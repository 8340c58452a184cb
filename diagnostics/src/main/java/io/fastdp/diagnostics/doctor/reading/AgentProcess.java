package io.fastdp.diagnostics.doctor.reading;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.primitives.Longs;
import io.fastdp.base.file.Directories;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * A snapshot of an agent's process, read from {@code /proc}. Two snapshots show whether an unresponsive agent is
 * starved of CPU time, is blocked, or has just started. Immutable.
 *
 * @param stopped whether it is stopped by a signal or a debugger, or its container is paused
 * @param age the time since it started
 * @param tasks its threads by thread id
 */
public record AgentProcess(boolean stopped, Duration age, Map<String, Task> tasks) {
    /** The command with which an operator resumes a stopped agent. */
    public static final List<String> RESUME_COMMAND = List.of("pkill", "-CONT", "-f", "io.fastdp");

    private static final Path PROCESSES = Path.of("/proc");
    private static final Path OWN_NETWORK = Path.of("/proc/thread-self/ns/net");
    private static final Path UPTIME = PROCESSES.resolve("uptime");
    /** Matches the start of the command line of the JVM, or of the shell script that starts it. */
    private static final String PROGRAM = "(?s)(?:.*\0io\\.fastdp\\.[^\0]*|[^\0]*sh\0[^\0]*fastdp)\0";

    private static final Pattern AGENT = Pattern.compile(PROGRAM + "(?:.*\0)?(?:kube-)?launch\0.*");
    private static final Pattern ANY_COMMAND = Pattern.compile(PROGRAM + ".*");

    /** The name of the agent's HTTP thread. The kernel keeps only 15 characters of a name. */
    private static final String HTTP_THREAD = "fastdp-http";

    /** Matches the {@code wchan} of a process in a frozen cgroup. */
    private static final Pattern FROZEN = Pattern.compile("do_freezer_trap|__refrigerator");

    /** A line of {@code /proc/PID/cgroup}: the controllers, none for version 2, and the path. */
    private static final Pattern CPU_CGROUP = Pattern.compile("(?m)^\\d+:(|cpu|cpu,cpuacct|cpuacct,cpu):/([ -~]*)$");

    private static final Pattern THROTTLED = Pattern.compile("(?m)^nr_throttled [1-9]");

    /** For this long after its start, an agent is busy loading and compiling classes. */
    private static final Duration WARM_UP = Duration.ofMinutes(1);

    private static final int TICKS_PER_SECOND = 100;
    /** The index of the start time in {@code /proc/PID/stat}, counted from the state field. */
    private static final int START_TIME_FIELD = 19;

    private static final int PARENT_FIELD = 1;

    /**
     * One thread of the process.
     *
     * @param waits whether it is running, runnable or waiting for the disk (state R or D)
     * @param ran its total CPU time in nanoseconds
     * @param waited its total time on a run queue in nanoseconds
     */
    record Task(String name, boolean waits, long ran, long waited) {}

    /** Returns the {@code /proc} directories of all agents, in any network namespace. */
    public static List<Path> folders() throws IOException {
        return agentsIn(PROCESSES);
    }

    static List<Path> agentsIn(Path processes) throws IOException {
        return folders(processes, AGENT);
    }

    private static List<Path> folders(Path processes, Pattern commandLine) throws IOException {
        return Directories.matching(processes, "[0-9]*").stream()
                .filter(process -> {
                    String own = text(process.resolve("cmdline"));
                    return commandLine.matcher(own).matches() && !isForkOrGone(process, own);
                })
                .toList();
    }

    /** A child has its parent's command line until it has executed its own program, such as iptables. */
    private static boolean isForkOrGone(Path process, String commandLine) {
        String[] stat = stat(process);
        return stat.length <= PARENT_FIELD
                || commandLine.equals(
                        text(process.resolveSibling(stat[PARENT_FIELD]).resolve("cmdline")));
    }

    /** Returns this process and all fastdp agents and commands, in any network namespace, that have just started. */
    static List<ProcessHandle> starting() {
        List<ProcessHandle> starting = new ArrayList<>(List.of(ProcessHandle.current()));
        try {
            folders(PROCESSES, ANY_COMMAND).stream()
                    .filter(folder -> read(folder)
                            .filter(agent -> agent.age.compareTo(WARM_UP) < 0)
                            .isPresent())
                    .flatMap(folder ->
                            ProcessHandle.of(Long.parseLong(folder.getFileName().toString())).stream())
                    .filter(agent -> !agent.equals(ProcessHandle.current()))
                    .forEach(starting::add);
        } catch (IOException e) {
            return starting; // other processes are hidden
        }
        return starting;
    }

    /**
     * Whether the CPU quota of the process's cgroup, or of an ancestor, has ever throttled it. Supports cgroup v1 and
     * v2.
     */
    static boolean isThrottled(Path folder) {
        return isThrottled(text(folder.resolve("cgroup")), Path.of("/sys/fs/cgroup"));
    }

    static boolean isThrottled(String membership, Path cgroups) {
        for (MatchResult line : CPU_CGROUP.matcher(membership).results().toList()) {
            Path top = cgroups.resolve(line.group(1));
            for (Path group = top.resolve(line.group(2)).normalize();
                    group != null && group.startsWith(top);
                    group = group.getParent()) {
                if (THROTTLED.matcher(text(group.resolve("cpu.stat"))).find()) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Returns the {@code /proc} directory of the agent in the calling thread's network namespace. Only root can see a
     * process's namespace; for other users, the agent is found only if it is the only one.
     */
    static Optional<Path> folder() {
        try {
            List<Path> all = folders();
            Path own = Files.readSymbolicLink(OWN_NETWORK);
            return all.stream()
                    .filter(process -> network(process).map(own::equals).orElse(all.size() == 1))
                    .findFirst();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static Optional<Path> network(Path process) {
        try {
            return Optional.of(Files.readSymbolicLink(process.resolve("ns/net")));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Returns empty if the process has exited. */
    static Optional<AgentProcess> read(Path folder) {
        String[] stat = stat(folder);
        if (stat.length <= START_TIME_FIELD) {
            return Optional.empty();
        }
        String up = text(UPTIME);
        boolean stopped = stat[0].equalsIgnoreCase("T")
                || FROZEN.matcher(text(folder.resolve("wchan"))).matches();
        long started = number(stat, START_TIME_FIELD) * 1000 / TICKS_PER_SECOND;
        Duration age =
                Duration.ofMillis(Math.round(Double.parseDouble(up.substring(0, up.indexOf(' '))) * 1000) - started);
        return Optional.of(new AgentProcess(stopped, age, tasks(folder)));
    }

    private static Map<String, Task> tasks(Path folder) {
        Map<String, Task> tasks = new HashMap<>();
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(folder.resolve("task"))) {
            for (Path thread : threads) {
                String state = stat(thread)[0];
                String[] times = text(thread.resolve("schedstat")).split(" ", -1);
                tasks.put(
                        thread.getFileName().toString(),
                        new Task(
                                text(thread.resolve("comm")).strip(),
                                state.equals("R") || state.equals("D"),
                                number(times, 0),
                                number(times, 1)));
            }
        } catch (IOException | DirectoryIteratorException e) {
            return tasks; // the process is exiting
        }
        return tasks;
    }

    /** Returns the fields of {@code stat} after the command name, which may contain spaces. */
    private static String[] stat(Path folder) {
        String line = text(folder.resolve("stat"));
        return line.substring(line.lastIndexOf(')') + 1).strip().split(" ", -1);
    }

    /** Returns the empty string if the process has exited or is hidden. */
    private static String text(Path file) {
        try {
            return Files.readString(file, ISO_8859_1);
        } catch (IOException e) {
            return "";
        }
    }

    private static long number(String[] fields, int index) {
        Long value = index < fields.length ? Longs.tryParse(fields[index].strip()) : null;
        return value == null ? 0 : value;
    }

    /** The CPU time of all threads since an earlier snapshot. */
    Duration ranSince(AgentProcess before) {
        return grown(before, Task::ran);
    }

    /** The time that all threads together spent waiting for a CPU since an earlier snapshot. */
    Duration waitedSince(AgentProcess before) {
        return grown(before, Task::waited);
    }

    private Duration grown(AgentProcess before, ToLongFunction<Task> time) {
        return Duration.ofNanos(tasks.entrySet().stream()
                .mapToLong(entry -> {
                    Task was = before.tasks.get(entry.getKey());
                    return time.applyAsLong(entry.getValue()) - (was == null ? 0 : time.applyAsLong(was));
                })
                .sum());
    }

    /**
     * Whether the HTTP thread has slept ever since an earlier snapshot, which means that it is blocked on another
     * thread.
     */
    boolean isStuckSince(AgentProcess before) {
        return tasks.entrySet().stream()
                .filter(entry -> entry.getValue().name().equals(HTTP_THREAD))
                .anyMatch(entry ->
                        !entry.getValue().waits() && entry.getValue().equals(before.tasks.get(entry.getKey())));
    }
}
