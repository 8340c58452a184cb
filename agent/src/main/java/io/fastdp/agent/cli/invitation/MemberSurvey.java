package io.fastdp.agent.cli.invitation;

import com.google.common.net.HostAndPort;
import io.fastdp.agent.feature.NetworkFlags;
import io.fastdp.controller.config.Secret;
import io.fastdp.controller.overlay.MeshConfigFactory;
import io.fastdp.feature.flag.LaunchFlag;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.wire.Features;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The part of an invitation that the members confirm. Immutable.
 *
 * @param members the first address at which each member has answered, in the invitation's order
 * @param passwords those that are still in use, the oldest first
 * @param flags those of the first member that announces all of its own, or else the invitation's
 */
public record MemberSurvey(Map<PeerName, String> members, List<Secret> passwords, NetworkFlags flags) {
    /** @param accepted the member's features, for each password that it accepts */
    private record Answer(String address, Map<Secret, Features> accepted) {
        Features member() {
            return accepted.values().iterator().next();
        }
    }

    /**
     * Probes all addresses at once, except this host's own.
     *
     * @throws IOException with a message for the operator, if no member answers or the invitation is outdated
     */
    public static MemberSurvey run(Invitation invitation, List<InetAddress> own) throws IOException {
        List<String> failures = new ArrayList<>();
        List<Answer> answers = MemberProbe.runAll(
                invitation.addresses(), address -> probe(address, invitation.passwords(), own), failures);
        if (answers.isEmpty()) {
            throw new IOException(
                    "no member answers at " + String.join(", ", failures)
                            + ": allow that TCP port in the firewalls, or run 'fastdp invite ADDRESS' on a member with an address that this host reaches");
        }
        List<Secret> passwords = inUse(invitation.passwords(), answers);
        Map<PeerName, String> members = new LinkedHashMap<>();
        Optional<NetworkLookup.Member> informed = answers.stream()
                .filter(each -> passwords.stream().anyMatch(each.accepted()::containsKey))
                .map(each -> new NetworkLookup.Member(each.address(), each.member()))
                .filter(NetworkLookup.Member::announcesAllFlags)
                .findFirst();
        NetworkFlags flags = informed.isPresent() ? informed.get().flags() : invitation.flags();
        for (Answer answer : answers) {
            requireCurrent(answer, flags.get(LaunchFlag.IPALLOC_RANGE));
            if (passwords.stream().anyMatch(answer.accepted()::containsKey)) {
                members.putIfAbsent(answer.member().peer().name(), answer.address());
            }
        }
        return new MemberSurvey(members, passwords, flags);
    }

    private static Answer probe(String address, List<Secret> passwords, List<InetAddress> own) throws IOException {
        InetSocketAddress resolved = MemberProbe.resolve(HostAndPort.fromString(address), own);
        Map<Secret, Features> accepted = new HashMap<>();
        for (Secret password : passwords) {
            MemberProbe.Answer answer = MemberProbe.run(resolved, Optional.of(password));
            if (!answer.greeted()) {
                throw new IOException("the connection was closed");
            }
            answer.member().ifPresent(member -> accepted.put(password, member));
        }
        return new Answer(address, accepted);
    }

    /** One refusal is enough, because a host that was shut out goes on accepting the old password. */
    private static void requireCurrent(Answer answer, String range) throws IOException {
        String outdated = "the invitation is outdated, since the node at " + answer.address();
        if (answer.accepted().isEmpty()) {
            throw new IOException(outdated + " refuses its password: " + Invitation.GET_ANOTHER
                    + ", with that member's address if the node is not yours");
        }
        if (!range.isEmpty()
                && !answer.member()
                        .entries()
                        .getOrDefault(MeshConfigFactory.RANGE_FEATURE, range)
                        .equals(range)) {
            throw new IOException(outdated + " has another range than " + range + ": " + Invitation.GET_ANOTHER);
        }
    }

    /** Leaves out an old password that a member has removed, and a new one that all have withdrawn. */
    private static List<Secret> inUse(List<Secret> passwords, List<Answer> answers) {
        return passwords.stream()
                .filter(password -> {
                    long accepting = answers.stream()
                            .filter(each -> each.accepted().containsKey(password))
                            .count();
                    return password.equals(passwords.get(0)) ? accepting == answers.size() : accepting > 0;
                })
                .toList();
    }
}
