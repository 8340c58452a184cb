package io.fastdp.agent.cli.install;

import io.fastdp.agent.feature.NetworkFlags;
import io.fastdp.feature.cli.Arguments;
import io.fastdp.feature.cli.Option;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.feature.flag.LaunchFlag;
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
 * @param network the flags of the network that the host creates or joins
 */
record InstallOptions(
        Optional<Path> root,
        Optional<String> range,
        Optional<String> flags,
        Optional<String> peers,
        Optional<String> passwordFile,
        Optional<String> javaHome,
        Set<Option> features,
        Optional<NetworkFlags> network) {

    private static final Set<Option> ACCEPTED = EnumSet.range(Option.INSTALL_ROOT, Option.INSTALL_REPLACE_WEAVE);

    static Arguments parse(List<String> arguments) throws UsageException {
        return Arguments.parse(arguments, ACCEPTED, BootstrapCommand.USAGE).requireWords(0, 0);
    }

    static InstallOptions of(Arguments read) {
        return new InstallOptions(
                nonEmpty(read, Option.INSTALL_ROOT).map(Path::of),
                nonEmpty(read, Option.INSTALL_RANGE),
                read.option(Option.INSTALL_FLAGS),
                nonEmpty(read, Option.INSTALL_PEERS),
                nonEmpty(read, Option.INSTALL_PASSWORD_FILE),
                nonEmpty(read, Option.INSTALL_JAVA_HOME),
                ACCEPTED.stream().filter(read::has).collect(Collectors.toSet()),
                Optional.empty());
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
                root, Optional.of(range.orElse(fallback)), flags, peers, passwordFile, javaHome, features, network);
    }

    InstallOptions inNetwork(NetworkFlags shared) {
        Optional<String> sharedRange = Optional.ofNullable(shared.values().get(LaunchFlag.IPALLOC_RANGE));
        return new InstallOptions(
                root, range.or(() -> sharedRange), flags, peers, passwordFile, javaHome, features, Optional.of(shared));
    }

    InstallOptions withPeers(String others) {
        return new InstallOptions(root, range, flags, Optional.of(others), passwordFile, javaHome, features, network);
    }

    InstallOptions withPasswordFile(String file) {
        return new InstallOptions(root, range, flags, peers, Optional.of(file), javaHome, features, network);
    }
}
