package io.fastdp.agent.cli.launch;

import io.fastdp.feature.flag.FlagException;
import io.fastdp.feature.flag.LaunchFlag;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds likely mistakes in the agent's flags, variables and password, for the launch, the installer and the doctor. */
public final class LaunchWarnings {
    /** Weave Net's scripts take any value of these variables for "on". */
    private static final List<String> ON_WHENEVER_SET =
            List.of("WEAVE_NO_FASTDP", "WEAVE_NO_BRIDGED_FASTDP", "WEAVE_DEBUG");

    private LaunchWarnings() {}

    /**
     * Returns the warnings that a launch with these settings would log.
     *
     * @throws FlagException if a setting is invalid, or the password file cannot be read
     */
    public static List<SettingWarning> of(List<String> arguments, Map<String, String> environment)
            throws FlagException {
        FlagValues values = LaunchCommand.values(arguments, environment);
        return of(values, environment, LaunchCommand.readPassword(values));
    }

    /** @param file the file from which the password in the values was read */
    static List<SettingWarning> of(FlagValues values, Map<String, String> environment, Optional<PasswordFile> file) {
        List<SettingWarning> warnings = new ArrayList<>(values.warnings());
        for (String name : ON_WHENEVER_SET) {
            SettingWarning.ofEnabled(name, environment, "remove the variable").ifPresent(warnings::add);
        }
        // A Secret that was created from a file ends with a newline, which all pods receive alike.
        PasswordFile.likelyMistake(values.text(LaunchFlag.PASSWORD).replaceFirst("\r?\n\\z", ""))
                .ifPresent(mistake -> warnings.add(new SettingWarning(
                        "the password" + file.map(each -> " in " + each.path()).orElse("") + " " + mistake
                                + ", and is used exactly as written",
                        "if that is not intended, correct it on all nodes, because they need the same password")));
        return warnings;
    }
}
