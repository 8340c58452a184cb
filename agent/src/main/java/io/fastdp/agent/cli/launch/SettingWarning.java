package io.fastdp.agent.cli.launch;

import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.feature.cli.BooleanText;
import java.util.Map;
import java.util.Optional;

/** A setting that is accepted, but probably does not mean what its author intended. Neither text contains a password. */
public record SettingWarning(String what, String fix) {
    /** Returns a warning for a variable that counts as on, unless its value says so too. */
    static Optional<SettingWarning> ofEnabled(String name, Map<String, String> environment, String howToDisable) {
        String value = environment.getOrDefault(name, "");
        return value.isEmpty() || BooleanText.parse(value).orElse(false)
                ? Optional.empty()
                : Optional.of(new SettingWarning(
                        name + "=" + value + " means the same as " + name + "=1", "to turn it off, " + howToDisable));
    }

    /** Returns both texts as one line. */
    public String line() {
        return LogMessageFormatter.singleLine(what + "; " + fix);
    }
}
