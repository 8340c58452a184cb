package io.fastdp.controller.membership;

import com.google.common.collect.Maps;
import io.fastdp.base.file.SaveFailures;
import io.fastdp.base.file.StateFile;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.base.retry.SupervisedLoop;
import io.fastdp.controller.config.PasswordSource;
import io.fastdp.controller.config.Secret;
import io.fastdp.mesh.Mesh;
import io.fastdp.mesh.MeshEvent;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.wire.Password;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies changes of the password files to the mesh, and revokes the paths of removed passwords (ADR 65). It works on the
 * thread {@code fastdp-password}, because the disk may be slow. Thread-safe.
 */
public final class PasswordRotation implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PasswordRotation.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final String CAUSE = "password files";

    private final PasswordSource source;
    private final Mesh mesh;
    private final PathRevoker paths;
    private final StateFile file;
    private final OpenProblems problems;
    private final SaveFailures saveFailures;
    private final PasswordLedger ledger;
    private final SupervisedLoop loop;

    /** Every password that the mesh may have, also while it is being changed. */
    private final Map<Password, Secret> known = new ConcurrentHashMap<>();

    private volatile PasswordSource.Passwords applied;

    // These are confined to the thread.
    private Optional<PasswordLedger.Saved> saved = Optional.empty();
    private boolean isRemovalPending;
    private Optional<String> problem = Optional.empty();

    /**
     * The state of a change.
     *
     * @param outdated the neighbours whose connection or held path still has the old password
     */
    public record Status(List<PeerName> outdated) {}

    /** Registers with the mesh, which must not have started yet. */
    public PasswordRotation(
            PasswordSource source, Mesh mesh, PathRevoker paths, StateFile file, OpenProblems problems) {
        this.source = source;
        this.mesh = mesh;
        this.paths = paths;
        this.file = file;
        this.problems = problems;
        saveFailures = new SaveFailures(file, problems);
        loop = new SupervisedLoop("password", "Changes of the password are not applied", problems);
        ledger = file.read(PasswordLedger::decode).orElseGet(PasswordLedger::new);
        applied = source.current();
        ledger.restart(applied, paths.state().get().links().neighbours(), Instant.now());
        mesh.addListener(this::onMeshEvent);
    }

    /** Gives the mesh its passwords, and starts the thread. */
    public void start() {
        apply(applied);
        loop.start(this::run, error -> {});
    }

    /** Returns empty while the agent has only one password. */
    public Optional<Status> status() {
        return applied.accepted().size() > 1 ? Optional.of(new Status(ledger.outdated())) : Optional.empty();
    }

    private void onMeshEvent(MeshEvent event) {
        if (event instanceof MeshEvent.ConnectionAdded added) {
            PeerName peer = added.remote().name();
            Optional.ofNullable(mesh.passwordsInUse().get(peer))
                    .map(known::get)
                    .ifPresent(used -> ledger.connected(peer, used));
        }
    }

    private void run() {
        while (loop.nextRound()) {
            poll();
            revokeExpired();
            save();
            loop.pause(INTERVAL);
        }
        save();
    }

    private void poll() {
        try {
            source.poll();
        } catch (IOException e) {
            report(Optional.of(e.getMessage() + "; the agent keeps its passwords, but could not start like this"));
            return;
        }
        PasswordSource.Passwords next = source.current();
        if (!next.equals(applied)) {
            LOG.info(
                    "The password files have changed; accepting {}",
                    next.accepted().size() > 1 ? "two passwords" : "one password");
            apply(next);
        }
        report(
                next.keepsReplaced()
                        ? Optional.of(
                                "The only password was overwritten, so the old one is still accepted: restart the agent when all nodes have the new one")
                        : Optional.empty());
    }

    private void apply(PasswordSource.Passwords next) {
        Map<Password, Secret> all = Maps.uniqueIndex(next.accepted(), each -> Password.of(each.reveal()));
        known.putAll(all);
        mesh.setPasswords(List.copyOf(all.keySet())).toCompletableFuture().join();
        known.keySet().retainAll(all.keySet());
        isRemovalPending |= ledger.accept(next);
        applied = next;
    }

    private void revokeExpired() {
        Set<PeerName> withPath = paths.state().get().links().neighbours();
        Set<PeerName> expired = ledger.expired(
                peer -> withPath.contains(peer) || mesh.passwordsInUse().containsKey(peer), Instant.now());
        if (isRemovalPending || !expired.isEmpty()) {
            paths.revoke(expired, "its password is no longer accepted");
            isRemovalPending = false;
        }
    }

    private void report(Optional<String> text) {
        if (!text.equals(problem)) {
            problem = text;
            text.ifPresent(line -> LOG.warn("{}", line));
            text.ifPresentOrElse(
                    line -> problems.report(CAUSE, ProblemCode.PASSWORD_FILE, line), () -> problems.resolve(CAUSE));
        }
    }

    private void save() {
        Optional<PasswordLedger.Saved> next = Optional.of(ledger.saved());
        try {
            if (!next.equals(saved)) {
                file.write(JsonWriter.compact(next.get()).getBytes(StandardCharsets.UTF_8));
                saved = next;
            }
            saveFailures.clear();
        } catch (IOException e) {
            saveFailures.add(e, "after a restart, the keys of a removed password could last five minutes");
        }
    }

    @Override
    public void close() {
        loop.stopAndJoin(INTERVAL);
    }
}
