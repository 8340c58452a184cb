package io.fastdp.agent.cli.install;

import io.fastdp.agent.cli.invitation.Invitation;
import io.fastdp.agent.cli.invitation.MemberSurvey;
import io.fastdp.agent.cli.launch.LaunchCommand;
import io.fastdp.agent.cli.node.NewPasswordCommand;
import io.fastdp.agent.feature.NetworkFlags;
import io.fastdp.controller.config.Secret;
import io.fastdp.feature.cli.Option;
import io.fastdp.feature.flag.Flag;
import io.fastdp.feature.flag.FlagException;
import io.fastdp.feature.flag.LaunchFlag;
import io.fastdp.mesh.peer.PeerName;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Turns {@code bootstrap-node --new} and {@code --join} into ordinary options of the installer. It changes nothing on the host.
 * Repeating either command keeps the installed passwords.
 */
final class Enrolment {
    /** Discovery finds the others, and the agent remembers them. */
    private static final int MAX_PEERS = 3;

    /** Anyone who reaches the mesh port can test guesses offline. 16 random letters and digits have 95 bits. */
    private static final int MIN_PASSWORD_LENGTH = 16;

    static final String SHORT_PASSWORD =
            "the password has fewer than " + MIN_PASSWORD_LENGTH + " characters, which is too short for a new network";
    static final String USE_RANDOM_PASSWORD = "use one from 'fastdp new-password'";

    private static final String LEAVE =
            "'bootstrap-node --uninstall' leaves that network, and disconnects this host's containers";

    private final InstallHost host;
    private final InstallOptions options;
    private final Path staging;
    private final ServiceConfig installed;

    /** @param staging a private directory, from which the script installs {@code password} and {@code password.next} */
    Enrolment(InstallHost host, InstallOptions options, Path staging) throws IOException {
        this.host = host;
        this.options = options;
        this.staging = staging;
        try {
            this.installed = ServiceConfig.of(host);
        } catch (AccessDeniedException e) {
            throw new IOException(ServiceConfig.FILE + " cannot be read: run as root", e);
        }
    }

    InstallOptions create(NamedConfiguration configuration) throws IOException, FlagException {
        boolean isEncrypted = !options.has(Option.INSTALL_NO_PASSWORD);
        InstallOptions resolved = options.inNetwork(configuration.flags(isEncrypted));
        ServiceConfig next = installed.updated(resolved);
        if (configuration == NamedConfiguration.TRUSTED_LAN
                && next.networkFlags().get(LaunchFlag.TRUSTED_SUBNETS).isEmpty()) {
            throw new IOException("trusted-lan needs the subnet of the hosts: add --flags --trusted-subnets=CIDR");
        }
        if (installed.isEmpty()) {
            requireNoAddresses(next);
            Optional<Secret> password = next.givenPassword(options.passwordFile());
            if (password.filter(Enrolment::isShort).isPresent()) {
                throw new IOException(SHORT_PASSWORD + ": " + USE_RANDOM_PASSWORD);
            }
            return password.isEmpty() && isEncrypted
                    ? stage(resolved, List.of(NewPasswordCommand.generate()))
                    : resolved;
        }
        if (!installed.isEnrolled()
                || !installed.values().peers().isEmpty()
                || !installed.networkFlags().equals(next.networkFlags())) {
            throw new IOException(
                    "this host already belongs to a network: leave out --new to change its settings; " + LEAVE);
        }
        return resolved;
    }

    static boolean isShort(Secret password) {
        return password.reveal().strip().codePoints().count() < MIN_PASSWORD_LENGTH;
    }

    InstallOptions join(Invitation invitation) throws IOException, FlagException {
        MemberSurvey survey = MemberSurvey.run(invitation, host.addresses().list());
        if (!installed.isEmpty()) {
            if (Collections.disjoint(installed.passwords(host.root()), survey.passwords())) {
                throw new IOException("this host belongs to another network: " + LEAVE
                        + "; if it has only missed a change of the password, use --password-file");
            }
            requireMatch(installed, survey.flags(), "it belongs to another network, and " + LEAVE);
        }
        InstallOptions resolved = options.inNetwork(survey.flags());
        ServiceConfig next = installed.updated(resolved);
        requireMatch(next, survey.flags(), "leave that flag out");
        List<String> peers = otherMembers(survey, next);
        if (!installed.values().peers().containsAll(peers)) {
            resolved = resolved.withPeers(String.join(" ", peers));
        }
        if (installed.isEmpty()) {
            requireNoAddresses(next);
            return stage(resolved, survey.passwords());
        }
        return resolved;
    }

    private static void requireMatch(ServiceConfig config, NetworkFlags shared, String fix)
            throws IOException, FlagException {
        NetworkFlags own = config.networkFlags();
        Optional<Flag> flag = own.conflictWith(shared);
        if (flag.isPresent()) {
            throw new IOException("this host has %s, but the network has %s: %s"
                    .formatted(own.argument(flag.get()), shared.argument(flag.get()), fix));
        }
    }

    /** A running agent can also answer itself at its router's public address. */
    private List<String> otherMembers(MemberSurvey survey, ServiceConfig next) throws IOException, FlagException {
        Map<PeerName, String> others = new LinkedHashMap<>(survey.members());
        String namesake = host.live() ? others.remove(PeerName.parse(LaunchCommand.peerName(next.values()))) : null;
        if (namesake != null && !host.serviceRuns()) {
            throw new IOException(
                    "the node at " + namesake + " has this host's peer name, probably because the machine was"
                            + " cloned: run 'rm /etc/machine-id && systemd-machine-id-setup' here");
        }
        if (others.isEmpty()) {
            throw new IOException("the invitation leads only to this host itself: use it on another host");
        }
        return others.values().stream().limit(MAX_PEERS).toList();
    }

    /** An agent that was launched by hand, or Weave Net, may have left the state of another network. */
    private void requireNoAddresses(ServiceConfig next) throws IOException, FlagException {
        if (next.hasSavedAddresses(host.root())) {
            throw new IOException("this host has addresses of another network in "
                    + next.values().text(LaunchFlag.DB_PREFIX)
                    + "*: leave that network with 'fastdp reset', and delete those files");
        }
    }

    private InstallOptions stage(InstallOptions resolved, List<Secret> passwords) throws IOException {
        Path first =
                Files.writeString(staging.resolve("password"), passwords.get(0).reveal() + "\n");
        if (passwords.size() > 1) {
            Files.writeString(staging.resolve("password.next"), passwords.get(1).reveal() + "\n");
        }
        return resolved.withPasswordFile(first.toString());
    }
}
