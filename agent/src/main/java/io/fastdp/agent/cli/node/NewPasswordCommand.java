package io.fastdp.agent.cli.node;

import io.fastdp.controller.config.Secret;
import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.Console;
import io.fastdp.feature.cli.UsageException;
import java.security.SecureRandom;
import java.util.List;

/**
 * {@code fastdp new-password}: prints a random password for the mesh, with 190 bits of entropy.
 *
 * <p>The password has only letters and digits, so that it needs no quotes in a shell or an environment file. It starts
 * with a letter, so that YAML never reads it as a number.
 */
public record NewPasswordCommand(Console console) {
    private static final String LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
    private static final String LETTERS_AND_DIGITS = LETTERS + "0123456789";
    private static final int LENGTH = 32;

    /** Prints one password and returns the exit status. */
    public int run(List<String> arguments) throws UsageException {
        Command.NEW_PASSWORD.requireNoArguments(arguments);
        console.out().println(generate().reveal());
        // The output usually goes to a file, and a full disk must not look like success.
        return console.out().checkError() ? console.failed("cannot write the password to standard output") : Console.OK;
    }

    public static Secret generate() {
        SecureRandom random = new SecureRandom();
        StringBuilder password = new StringBuilder();
        while (password.length() < LENGTH) {
            String alphabet = password.isEmpty() ? LETTERS : LETTERS_AND_DIGITS;
            password.append(alphabet.charAt(random.nextInt(alphabet.length())));
        }
        return Secret.of(password.toString());
    }
}
