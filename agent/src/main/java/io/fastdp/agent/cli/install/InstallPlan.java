package io.fastdp.agent.cli.install;

import io.fastdp.agent.cli.launch.SettingWarning;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.feature.cli.Option;
import io.fastdp.feature.flag.FlagException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The configuration that an installation would write, and the results of checking the host against it.
 *
 * @param notices problems and notes, in the order in which they are printed
 */
record InstallPlan(ServiceConfig config, List<InstallCheckResult> notices) {
    /**
     * Reads the host and changes nothing.
     *
     * @throws IOException for an error that {@code --force} must not override, such as invalid flags or a malformed environment file
     */
    static InstallPlan of(InstallHost host, InstallOptions options) throws IOException {
        List<InstallCheckResult> notices = new ArrayList<>();
        WeaveNetChecks weave = new WeaveNetChecks(host);
        boolean replace = options.has(Option.INSTALL_REPLACE_WEAVE);
        Optional<ServiceConfig> present = present(host, notices);
        ServiceConfig next = present.orElse(ServiceConfig.INITIAL)
                .updated(replace ? options.withDefaultRange(weave.range()) : options);
        LaunchConfig launch;
        try {
            List<SettingWarning> warnings = new ArrayList<>(next.lineWarnings());
            launch = next.validate(options.passwordFile());
            warnings.addAll(next.launchWarnings(host.root(), options.passwordFile()));
            warnings.forEach(warning -> notices.add(InstallCheckResult.note(warning.what(), warning.fix())));
        } catch (FlagException e) {
            throw new IOException("the agent would not start: " + e.getMessage(), e);
        }
        boolean hasPassword = launch.mesh().password().isPresent();
        if (hasPassword && options.has(Option.INSTALL_NO_PASSWORD)) {
            throw new IOException(
                    "this host has a password, which --no-password does not remove: leave that option out, or see docs/operate/password.md");
        }
        if (!hasPassword
                && host.exists(ServiceConfig.PASSWORD_FILE)
                && host.exists(ServiceConfig.FILE)
                && present.filter(ServiceConfig::isEmpty).isPresent()) {
            throw new IOException(
                    ServiceConfig.FILE + " sets no variable, so traffic would not be encrypted: add --password-file "
                            + ServiceConfig.PASSWORD_FILE + ", or delete that file");
        }
        notices.addAll(SystemChecks.run(host, options, launch));
        notices.addAll(NetworkChecks.run(host, options, launch));
        notices.addAll(replace ? weave.mismatches(options, next) : weave.conflicts());
        return new InstallPlan(next, List.copyOf(notices));
    }

    /** Returns the installed configuration, or the initial one on a new host; empty if it cannot be read. */
    private static Optional<ServiceConfig> present(InstallHost host, List<InstallCheckResult> notices)
            throws IOException {
        ServiceConfig installed;
        try {
            installed = ServiceConfig.of(host);
        } catch (AccessDeniedException e) {
            notices.add(InstallCheckResult.note(
                    ServiceConfig.FILE + " cannot be read, so its settings are ignored", "run as root"));
            return Optional.empty();
        }
        Optional<String> error = installed.file().firstError(ServiceConfig.FILE);
        if (error.isPresent()) {
            throw new IOException(error.get());
        }
        return Optional.of(installed);
    }

    /** Returns this plan with other notices before its own. */
    InstallPlan after(List<InstallCheckResult> earlier) {
        return new InstallPlan(
                config, Stream.concat(earlier.stream(), notices.stream()).toList());
    }

    boolean hasProblems() {
        return notices.stream().anyMatch(InstallCheckResult::blocking);
    }
}
