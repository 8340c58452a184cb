package io.fastdp.tests.queue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Starts the processes of a run, and terminates them when the run is interrupted. Thread-safe. */
final class ChildProcesses {
    private final List<Process> started = new ArrayList<>();
    private boolean isTerminated;

    /** Blocks after {@link #terminate}, because a process that started while the JVM shuts down would outlive it. */
    synchronized Process start(ProcessBuilder builder) throws IOException, InterruptedException {
        while (isTerminated) {
            wait();
        }
        Process process = builder.start();
        started.add(process);
        return process;
    }

    /** Sends SIGTERM to the processes and their descendants. A lab then cleans up. */
    synchronized void terminate() {
        isTerminated = true;
        started.stream()
                .filter(Process::isAlive)
                .flatMap(each -> Stream.concat(Stream.of(each.toHandle()), each.descendants()))
                .toList()
                .forEach(ProcessHandle::destroy);
    }
}
