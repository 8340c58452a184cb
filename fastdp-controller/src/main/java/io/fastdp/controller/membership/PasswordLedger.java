package io.fastdp.controller.membership;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.hash.Hashing;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.controller.config.PasswordSource;
import io.fastdp.controller.config.Secret;
import io.fastdp.controller.forwarding.path.NeighbourPaths;
import io.fastdp.mesh.peer.PeerName;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Records with which password each neighbour has last connected, and decides when the path to it has expired. A password
 * appears only as a fingerprint. Thread-safe.
 */
final class PasswordLedger {
    private final Map<PeerName, String> neighbours = new TreeMap<>();

    /** For each password that a restart has replaced, the end of its grace period in seconds since 1970. */
    private final Map<String, Long> deadlines = new TreeMap<>();

    private List<String> accepted = List.of();
    private boolean hasTwoFiles;

    /** The file's content. */
    record Saved(
            List<String> accepted, boolean hasTwoFiles, Map<String, String> neighbours, Map<String, Long> deadlines)
            implements JsonRecord {}

    static PasswordLedger decode(byte[] json) throws IOException {
        try {
            Saved saved = JsonField.parse(json).as(Saved.class);
            PasswordLedger ledger = new PasswordLedger();
            ledger.accepted = saved.accepted();
            ledger.hasTwoFiles = saved.hasTwoFiles();
            saved.neighbours().forEach((peer, used) -> ledger.neighbours.put(PeerName.parse(peer), used));
            ledger.deadlines.putAll(saved.deadlines());
            return ledger;
        } catch (RuntimeException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    synchronized Saved saved() {
        Map<String, String> byName = new TreeMap<>();
        neighbours.forEach((peer, used) -> byName.put(peer.toString(), used));
        return new Saved(accepted, hasTwoFiles, byName, Map.copyOf(deadlines));
    }

    /** Four bytes tell a node's few passwords apart, and help a guesser less than a handshake does. */
    private static String fingerprint(Secret password) {
        return Hashing.sha256()
                .hashString("fastdp " + password.reveal(), StandardCharsets.UTF_8)
                .toString()
                .substring(0, 8);
    }

    /** Begins a run of the agent. An inherited path of unknown origin counts as one of the oldest known password. */
    synchronized void restart(PasswordSource.Passwords passwords, Set<PeerName> inherited, Instant now) {
        String oldest = accepted.isEmpty() ? fingerprint(passwords.accepted().get(0)) : accepted.get(0);
        inherited.forEach(peer -> neighbours.putIfAbsent(peer, oldest));
        if (!hasTwoFiles) {
            accepted.forEach(each ->
                    deadlines.put(each, now.plus(NeighbourPaths.HOLD_TIME).getEpochSecond()));
        }
    }

    /** Returns whether a password has been removed without a grace period. */
    synchronized boolean accept(PasswordSource.Passwords passwords) {
        List<String> before = accepted;
        accepted =
                passwords.accepted().stream().map(PasswordLedger::fingerprint).toList();
        hasTwoFiles = accepted.size() > 1 && !passwords.keepsReplaced();
        accepted.forEach(deadlines::remove);
        boolean isRemoved = before.stream().anyMatch(each -> !accepted.contains(each) && !deadlines.containsKey(each));
        if (isRemoved) {
            deadlines.clear();
        }
        return isRemoved;
    }

    synchronized void connected(PeerName peer, Secret password) {
        neighbours.put(peer, fingerprint(password));
    }

    /** Forgets the peers that have neither a connection nor a path, and returns those of the others that have expired. */
    synchronized Set<PeerName> expired(Predicate<PeerName> isNeighbour, Instant now) {
        neighbours.keySet().removeIf(isNeighbour.negate());
        deadlines.values().removeIf(deadline -> deadline <= now.getEpochSecond());
        return Set.copyOf(
                Maps.filterValues(neighbours, used -> !accepted.contains(used) && !deadlines.containsKey(used))
                        .keySet());
    }

    /** The neighbours that have not connected with the newest password. */
    synchronized List<PeerName> outdated() {
        return List.copyOf(Maps.filterValues(neighbours, used -> !used.equals(Iterables.getLast(accepted)))
                .keySet());
    }
}
