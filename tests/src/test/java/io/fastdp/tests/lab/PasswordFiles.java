package io.fastdp.tests.lab;

import java.nio.file.Path;

/** The two password files of one or more agents, which a test changes as an operator does. */
public record PasswordFiles(Path file) {
    public static PasswordFiles create(Path directory, String password) {
        PasswordFiles files = new PasswordFiles(directory.resolve("password"));
        files.add(password);
        files.removeOld();
        return files;
    }

    public String flag() {
        return "--password-file=" + file;
    }

    public void add(String password) {
        Lab.shell("umask 077 && echo '%s' >'%s.next'".formatted(password, file)).orFail();
    }

    public void removeOld() {
        Lab.shell("mv '%s.next' '%1$s'".formatted(file)).orFail();
    }

    /** Waits until the agent's status line about its passwords ends with this text, or is gone if the text is empty. */
    public static void awaitStatus(Agent agent, String end) {
        Await.until("the passwords: " + end, Lab.COMMAND_LIMIT, () -> agent.http("/status") + agent.log(), () -> {
            String status = agent.http("/status").output();
            return end.isEmpty() ? !status.isEmpty() && !status.contains("Passwords:") : status.contains(end + "\n");
        });
    }
}
