package io.fastdp.agent.cli.launch;

import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.base.log.LogOutput;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.config.ProgramVersion;
import io.fastdp.controller.config.Secret;
import io.fastdp.feature.flag.FlagException;
import io.fastdp.feature.flag.LaunchFlag;
import io.fastdp.mesh.Mesh;
import io.fastdp.netlink.NetlinkException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToIntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code fastdp launch}: parses flags and environment variables, logs the resulting configuration, and runs the agent.
 * To keep the agent's start time and memory low, it loads no class that only other subcommands need.
 *
 * @param environment variables that provide defaults for flags
 * @param agent runs the agent with the parsed configuration and returns the exit status
 */
public record LaunchCommand(
        Map<String, String> environment, PrintStream out, PrintStream err, ToIntFunction<LaunchConfig> agent) {
    /** Runs until the agent exits, and returns the exit status. */
    public int run(List<String> arguments) {
        if (SystemdService.isJournal(environment, Path.of("/proc/self/fd/2"))) {
            LogOutput.standardError().formatForJournal();
        }
        try {
            EnvironmentFileCheck.ofService(arguments, environment).forEach(LaunchCommand::warn);
            FlagValues values = values(arguments, environment);
            if (values.on(LaunchFlag.HELP)) {
                out.print(LaunchUsage.text());
                return 0;
            }
            if (values.on(LaunchFlag.VERSION)) {
                out.println("weave " + ProgramVersion.text());
                return 0;
            }
            if (values.on(LaunchFlag.PRINT_PEER_NAME)) {
                out.println(peerName(values));
                return 0;
            }
            if (values.on(LaunchFlag.CHECK)) {
                Optional<PasswordFile> passwordFile = readPassword(values);
                LaunchWarnings.of(values, environment, passwordFile)
                        .forEach(warning -> err.println("warning: " + warning.line()));
                check(values);
                PasswordReader.open(values, passwordFile);
                return 0;
            }
            return launch(values);
        } catch (FlagException e) {
            printError(e);
            return e.exitStatus();
        }
    }

    /**
     * Does what {@code fastdp launch --check} does, and returns the configuration.
     *
     * @throws FlagException if a flag, variable or peer is invalid
     */
    public static LaunchConfig check(List<String> arguments, Map<String, String> environment) throws FlagException {
        FlagValues values = values(arguments, environment);
        readPassword(values);
        return check(values);
    }

    private static LaunchConfig check(FlagValues values) throws FlagException {
        LaunchConfig config = LaunchConfigReader.read(values, new HostIdentity().hostName());
        LaunchConfigReader.checkComplete(values);
        for (String peer : values.peers()) {
            // A real launch only skips an invalid peer.
            Optional<String> fault = Mesh.faultOf(peer);
            if (fault.isPresent()) {
                throw FlagException.fatal(fault.get());
            }
        }
        return config;
    }

    /** Parses the flags, with the variables as their defaults. */
    public static FlagValues values(List<String> arguments, Map<String, String> environment) throws FlagException {
        FlagValues values = FlagParser.parse(arguments);
        LaunchVariable.apply(environment, values);
        return values;
    }

    /** Reads the passwords that an agent with these values would accept, the oldest first. */
    public static List<Secret> passwords(FlagValues values) throws FlagException {
        return PasswordReader.open(values, readPassword(values))
                .map(source -> source.current().accepted())
                .orElse(List.of());
    }

    /** Reads the password file, if one applies, into {@code --password}. Returns that file. */
    static Optional<PasswordFile> readPassword(FlagValues values) throws FlagException {
        Optional<PasswordFile> file = PasswordFile.of(values);
        if (file.isPresent()) {
            PasswordFile present = PasswordFile.next(values, file)
                    .filter(next -> file.get().isAbsent() && !next.isAbsent())
                    .orElse(file.get());
            values.set(LaunchFlag.PASSWORD, present.read());
        }
        return file;
    }

    private int launch(FlagValues values) throws FlagException {
        Optional<PasswordFile> passwordFile = readPassword(values);
        LaunchConfig read = LaunchConfigReader.read(values, new HostIdentity().hostName());
        LaunchConfigReader.checkComplete(values);
        LogOutput.standardError().level(read.logLevel());
        if (new IsolationDefault(read, values).apply()) {
            read = LaunchConfigReader.read(values, new HostIdentity().hostName());
        }
        LaunchConfig config = PasswordReader.open(values, passwordFile)
                .map(read::with)
                .orElse(read)
                .withPeerName(peerName(values));
        Logger log = LoggerFactory.getLogger(LaunchCommand.class);
        log.info("{}", config.optionLine());
        log.info("weave  {}", ProgramVersion.text());
        if (values.isGiven(LaunchFlag.PASSWORD)
                && values.text(LaunchFlag.PASSWORD).isEmpty()) {
            log.warn("--password is empty: traffic is not encrypted, and peers with a password cannot connect");
        }
        config.withoutEffect().forEach(line -> log.warn("{}", line));
        passwordFile
                .filter(PasswordFile::isWorldReadable)
                .ifPresent(file -> log.warn("The password file is world-readable: chmod 600 {}", file.path()));
        LaunchWarnings.of(values, environment, passwordFile).forEach(LaunchCommand::warn);
        LostSettingsCheck.run(config, values);
        return agent.applyAsInt(config);
    }

    private static void warn(SettingWarning warning) {
        LoggerFactory.getLogger(LaunchCommand.class).warn("{}", warning.line());
    }

    /** Returns the value of {@code --name}, or else a peer name derived from the bridge or the machine id. */
    public static String peerName(FlagValues values) throws FlagException {
        Optional<String> given = LaunchConfigReader.givenName(values);
        if (given.isPresent()) {
            return given.get();
        }
        HostIdentity host = new HostIdentity();
        String bridge = values.text(LaunchFlag.WEAVE_BRIDGE);
        try {
            return new PeerNameDerivation(host, values.text(LaunchFlag.HOST_ROOT), values.text(LaunchFlag.DB_PREFIX))
                    .derive(host.macOf(bridge), new SecureRandom());
        } catch (NetlinkException e) {
            throw FlagException.fatal("cannot look up the bridge " + bridge + ", whose MAC address is the peer's name: "
                    + e.getMessage());
        }
    }

    private void printError(FlagException e) {
        if (e.exitStatus() == FlagException.BAD_FLAG) {
            err.println(LogMessageFormatter.singleLine(String.valueOf(e.getMessage())));
        } else {
            LogOutput.standardError().fatal(String.valueOf(e.getMessage()));
        }
    }
}
