package io.fastdp.agent.cli.install;

import io.fastdp.agent.cli.terminal.Arguments;
import io.fastdp.agent.cli.terminal.Option;
import io.fastdp.agent.cli.terminal.UsageException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The command-line options that the installer script {@code bootstrap-node} passes to {@code fastdp bootstrap plan}. If
 * an option is absent, the corresponding setting of an existing installation is kept.
 *
 * @param root the root file system to install into, if it is not the running host's
 * @param range the container address range
 * @param flags further flags for {@code fastdp launch}, as one string that may contain quotes; an empty string removes
 *     the flags configured so far
 * @param peers the peers to connect to, separated by spaces
 * @param javaHome the directory of a Java runtime that the systemd service would not find by itself
 * @param features the options without a value that were given, such as {@code --cni}
 */
record InstallOptions(
        Optional<Path> root,
        Optional<String> range,
        Optional<String> flags,
        Optional<String> peers,
        Optional<String> passwordFile,
        Optional<String> javaHome,
        Set<Option> features) {

    static InstallOptions parse(List<String> arguments) throws UsageException {
        Set<Option> accepted = EnumSet.range(Option.INSTALL_ROOT, Option.INSTALL_REPLACE_WEAVE);
        Arguments read =
                Arguments.parse(arguments, accepted, BootstrapCommand.USAGE).requireWords(0, 0);
        return new InstallOptions(
                nonEmpty(read, Option.INSTALL_ROOT).map(Path::of),
                nonEmpty(read, Option.INSTALL_RANGE),
                read.option(Option.INSTALL_FLAGS),
                nonEmpty(read, Option.INSTALL_PEERS),
                nonEmpty(read, Option.INSTALL_PASSWORD_FILE),
                nonEmpty(read, Option.INSTALL_JAVA_HOME),
                accepted.stream().filter(read::has).collect(Collectors.toSet()));
    }

    private static Optional<String> nonEmpty(Arguments read, Option option) {
        return read.option(option).filter(value -> !value.isEmpty());
    }

    boolean has(Option feature) {
        return features.contains(feature);
    }

    /** Returns these options with the given range, unless they have one already. */
    InstallOptions withDefaultRange(String fallback) {
        return new InstallOptions(
                root, Optional.of(range.orElse(fallback)), flags, peers, passwordFile, javaHome, features);
    }
}
