package io.fastdp.agent.cli.launch;

import io.fastdp.base.file.IoReason;
import io.fastdp.diagnostics.host.EnvironmentFile;
import io.fastdp.diagnostics.host.EnvironmentFileMistake;
import io.fastdp.feature.flag.FlagException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Checks the service's environment file for lines that systemd misreads. Such a line prevents the start only if it would
 * leave the agent without its password, so that a harmless one does not take a node off the network.
 */
public final class EnvironmentFileCheck {
    /** The variable in which the unit names its {@code EnvironmentFile}. */
    public static final String VARIABLE = "FASTDP_ENVIRONMENT_FILE";

    private EnvironmentFileCheck() {}

    /** Checks the file from which this process got its environment, if there is one. */
    static List<SettingWarning> ofService(List<String> arguments, Map<String, String> environment)
            throws FlagException {
        String name = environment.getOrDefault(VARIABLE, "");
        if (name.isEmpty()) {
            return List.of();
        }
        try {
            EnvironmentFile file = EnvironmentFile.parse(Files.readAllBytes(Path.of(name)));
            List<SettingWarning> warnings = run(file, name, arguments, environment);
            Path password = Path.of(name).resolveSibling("password");
            if (!hasPassword(arguments, environment) && Files.exists(password)) {
                warnings.add(unusedPassword(file, name, password));
            }
            return warnings;
        } catch (IOException e) {
            return List.of(new SettingWarning(
                    name + " cannot be checked for lines that systemd ignores: " + IoReason.of(e),
                    "make it readable for the service"));
        }
    }

    /** A file without any variable was probably emptied by accident, such as by a full disk. */
    private static SettingWarning unusedPassword(EnvironmentFile file, String name, Path password)
            throws FlagException {
        String fix = "add WEAVE_PASSWORD_FILE=" + password + " to " + name + ", or delete " + password;
        if (file.variables().isEmpty()) {
            throw FlagException.fatal(
                    name + " sets no variable, so traffic would not be encrypted: restore that file, or " + fix);
        }
        return new SettingWarning(password + " is not used, so traffic is not encrypted", fix);
    }

    /** The flags are not parsed, because an error would quote a value that may have swallowed the password. */
    private static boolean hasPassword(List<String> arguments, Map<String, String> environment) {
        return arguments.stream().anyMatch(word -> word.matches("--?password(-file)?(=.+)?"))
                || Stream.of(LaunchVariable.WEAVE_PASSWORD, LaunchVariable.WEAVE_PASSWORD_FILE)
                        .anyMatch(variable ->
                                !environment.getOrDefault(variable.name(), "").isEmpty());
    }

    /**
     * Returns a warning for each misread line.
     *
     * @param environment the variables that the agent receives
     * @throws FlagException if such a line sets a password, and the agent receives none
     */
    public static List<SettingWarning> run(
            EnvironmentFile file, String name, List<String> arguments, Map<String, String> environment)
            throws FlagException {
        List<SettingWarning> warnings = new ArrayList<>();
        for (EnvironmentFileMistake mistake : file.mistakes(name, environment)) {
            if (mistake.setsPassword() && !hasPassword(arguments, environment)) {
                throw FlagException.fatal(
                        mistake.text() + ". Its password would be lost, and traffic would not be encrypted");
            }
            warnings.add(new SettingWarning(mistake.what(), mistake.fix()));
        }
        return warnings;
    }
}
