package io.fastdp.controller.config;

import java.io.IOException;
import java.util.List;

/**
 * The agent's one or two passwords, which follow their files (ADR 65). It lasts as long as the process, so that a restart
 * within the process does not bring back a removed password. Thread-safe.
 */
public final class PasswordSource {
    private final Reader reader;
    private List<Secret> lastRead;
    private List<Secret> applied;
    private Passwords current;

    /** Returns one or two different passwords, the oldest first. */
    public interface Reader {
        List<Secret> read() throws IOException;
    }

    /**
     * The passwords in force, the oldest first.
     *
     * @param keepsReplaced whether the first is in no file any more, because it was the only one and has been overwritten
     */
    public record Passwords(List<Secret> accepted, boolean keepsReplaced) {}

    public PasswordSource(Reader reader) throws IOException {
        this.reader = reader;
        applied = reader.read();
        lastRead = applied;
        current = new Passwords(applied, false);
    }

    public synchronized Passwords current() {
        return current;
    }

    /** Reads the files, and applies what the previous call has read too. After an exception, nothing has changed. */
    public synchronized void poll() throws IOException {
        List<Secret> before = lastRead;
        lastRead = List.of();
        lastRead = reader.read();
        if (lastRead.equals(before) && !lastRead.equals(applied)) {
            Secret oldest = current.accepted().get(0);
            boolean isOverwritten = applied.size() == 1 && lastRead.size() == 1 && !lastRead.contains(oldest);
            applied = lastRead;
            current = new Passwords(isOverwritten ? List.of(oldest, applied.get(0)) : applied, isOverwritten);
        }
    }
}
