package io.fastdp.agent.cli.install;

import com.google.common.net.InetAddresses;
import io.fastdp.agent.cli.invitation.NetworkLookup;
import io.fastdp.agent.feature.NetworkFlags;
import io.fastdp.controller.config.Secret;
import io.fastdp.feature.cli.Option;
import io.fastdp.feature.flag.FlagException;
import io.fastdp.feature.flag.LaunchFlag;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Chooses the settings of a host that has none, if the operator gives neither {@code --new} nor {@code --join}. It changes
 * nothing on the host (ADR 82).
 *
 * @param staging receives the password of a new network
 * @param notices receives problems and notes for the operator
 */
record FirstInstallation(InstallHost host, InstallOptions options, Path staging, Consumer<InstallCheckResult> notices) {
    private static final String GIVE_FLAGS = "give the flags that its nodes share with --range and --flags";

    /** A migrating host takes its settings from Weave Net's router. A file that cannot be read or parsed may have settings. */
    boolean applies() throws IOException {
        try {
            ServiceConfig installed = ServiceConfig.of(host);
            return !options.has(Option.INSTALL_REPLACE_WEAVE)
                    && installed.isEmpty()
                    && installed.file().firstError(ServiceConfig.FILE).isEmpty();
        } catch (AccessDeniedException e) {
            return false;
        }
    }

    /** Returns the options with the network's settings. */
    InstallOptions resolve() throws IOException, FlagException {
        ServiceConfig given = ServiceConfig.INITIAL.updated(options);
        List<String> peers = given.values().peers();
        Optional<Secret> password = given.givenPassword(options.passwordFile());
        // An agent that was launched by hand, or Weave Net, has made such a host a member.
        boolean isMember = given.hasSavedAddresses(host.root());
        if (password.isEmpty() && !options.has(Option.INSTALL_NO_PASSWORD)) {
            requireNewNetwork(peers, isMember);
        }
        if (peers.isEmpty()) {
            return isMember ? options : new Enrolment(host, options, staging).create(NamedConfiguration.ENCRYPTED);
        }
        int port = given.validate(options.passwordFile()).mesh().port();
        NetworkLookup network = host.live()
                ? NetworkLookup.run(peers, port, password, host.addresses().list())
                : new NetworkLookup(List.of(), List.of(), List.of());
        Optional<NetworkLookup.Member> member = network.bestInformed();
        if (member.isPresent()) {
            return follow(member.get());
        }
        if (!network.refusals().isEmpty()) {
            notices.accept(refused(network.refusals().get(0), password.isPresent()));
            return options;
        }
        return isMember ? options : startNetwork(network.failures(), password);
    }

    /** Only a new network gets a random password, so every other host needs an explicit choice. */
    private void requireNewNetwork(List<String> peers, boolean isMember) throws IOException {
        if (host.exists(ServiceConfig.PASSWORD_FILE)) {
            throw new IOException(ServiceConfig.PASSWORD_FILE + " exists, but " + ServiceConfig.FILE
                    + " sets no variable: add --password-file " + ServiceConfig.PASSWORD_FILE
                    + ", or delete that file");
        }
        if (!peers.isEmpty() || isMember) {
            throw new IOException((isMember ? "this host has addresses of a network" : "this host has peers")
                    + ", so it needs that network's password: add --password-file FILE, or --no-password if its"
                    + " traffic is not encrypted");
        }
    }

    private InstallOptions follow(NetworkLookup.Member member) throws IOException, FlagException {
        NetworkFlags shared = member.flags();
        InstallOptions resolved = member.announcesAllFlags()
                ? options.inNetwork(shared)
                : options.withDefaultRange(shared.get(LaunchFlag.IPALLOC_RANGE));
        NetworkFlags own = ServiceConfig.INITIAL
                .updated(resolved)
                .networkFlags()
                .without(flag -> !member.announcesAllFlags() && !shared.values().containsKey(flag));
        own.conflictWith(shared)
                .ifPresent(flag -> notices.accept(InstallCheckResult.problem(
                        "this host would have %s, but the node at %s has %s"
                                .formatted(own.argument(flag), member.address(), shared.argument(flag)),
                        "leave that setting out")));
        if (!member.announcesAllFlags()) {
            notices.accept(InstallCheckResult.note(
                    "the node at " + member.address() + " runs Weave Net or an earlier release, so it does not tell"
                            + " this host all of the network's settings",
                    GIVE_FLAGS));
        }
        return resolved;
    }

    private static InstallCheckResult refused(NetworkLookup.Refusal refusal, boolean hasPassword) {
        String node = "the node at " + refusal.address();
        if (hasPassword) {
            return InstallCheckResult.problem(
                    node + " refuses this password",
                    "give the network's password with --password-file, or --no-password if it has none");
        }
        return InstallCheckResult.problem(
                node + " refuses this host, so the network's settings cannot be read",
                "run 'fastdp connect " + InetAddresses.toAddrString(refusal.source())
                        + "' on that node to admit this host, or use --password-file if the network has a password");
    }

    /** The hosts of a new network may all be given each other's addresses, so the first one finds no member. */
    private InstallOptions startNetwork(List<String> failures, Optional<Secret> password) {
        notices.accept(InstallCheckResult.note(
                (host.live() ? "no member answers at " + String.join(", ", failures) : "an image cannot ask its peers")
                        + ", so this host gets the settings of a new network",
                "if the network exists, " + GIVE_FLAGS
                        + (password.isEmpty() ? ", and run 'fastdp connect THIS-HOST' on a member" : "")));
        if (password.filter(Enrolment::isShort).isPresent()) {
            notices.accept(InstallCheckResult.problem(
                    Enrolment.SHORT_PASSWORD, Enrolment.USE_RANDOM_PASSWORD + ", or --force if the network exists"));
        }
        return options.inNetwork(NamedConfiguration.ENCRYPTED.flags(password.isPresent()));
    }
}
