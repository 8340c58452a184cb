package io.fastdp.diagnostics.doctor.finding;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_DEFAULT;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.fastdp.base.json.JsonCode;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.log.Problem;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.diagnostics.report.Advice;
import io.fastdp.mesh.peer.ConnectionFailure;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * A fault that {@code fastdp doctor} found. Each text is reduced to one line without control characters, so it is safe
 * to print on a terminal whatever its origin. Immutable.
 *
 * @param what the fault and its consequence
 * @param since when it began, if that is known
 * @param advice the advice for the operator, in the markup of {@link Advice#parse}
 * @param evidence the observations behind it, one per line
 * @param repair the arguments of a command that repairs it and is safe to run; empty if there is none
 * @param identity replaces the text as the {@link #key}, if the text has changing counts; not sent to other nodes
 * @param isAboutPeer whether it says that another node is unreachable, so that the node which found it is only a witness
 */
public record Finding(
        Severity severity,
        String what,
        Optional<Instant> since,
        String advice,
        List<String> evidence,
        List<String> repair,
        Optional<Problem.Key> identity,
        boolean isAboutPeer) {
    private static final int MAX_LENGTH = 500;
    /** The maximum number of list elements accepted from another node. */
    private static final int MAX_TEXTS = 20;

    /** The severity of a finding, the most severe first. */
    public enum Severity {
        /** Pods on this node have lost some or all connectivity. */
        CRITICAL,
        /** Something does not work, or will not at the next start. */
        ERROR,
        /** Traffic flows but is slower, or something is about to fail. */
        WARNING,
        /** Not a fault, but advice, for example about an optional setting. */
        NOTE
    }

    public Finding {
        what = plain(what);
        advice = plain(advice);
        evidence = evidence.stream().map(Finding::plain).toList();
        repair = repair.stream().map(Finding::plain).toList();
    }

    public Finding(
            Severity severity,
            String what,
            Optional<Instant> since,
            String advice,
            List<String> evidence,
            List<String> repair) {
        this(severity, what, since, advice, evidence, repair, Optional.empty(), false);
    }

    public static Finding of(Severity severity, String what, String advice, String... evidence) {
        return new Finding(severity, what, Optional.empty(), advice, Arrays.asList(evidence), List.of());
    }

    public static Finding note(String what, String advice) {
        return of(Severity.NOTE, what, advice);
    }

    /** The advice as plain text. */
    public String toDo() {
        return Advice.parse(advice).text();
    }

    /** Identifies the fault across runs of the doctor. A problem that the agent reported keeps its key. */
    public Problem.Key key() {
        return identity.orElseGet(() -> new Problem.Key(ProblemCode.OTHER, what));
    }

    public Finding identifiedBy(Problem.Key key) {
        return new Finding(severity, what, since, advice, evidence, repair, Optional.of(key), isAboutPeer(key));
    }

    public Finding about(String subject) {
        return identifiedBy(new Problem.Key(ProblemCode.OTHER, subject));
    }

    public Finding repairedBy(String... command) {
        return new Finding(severity, what, since, advice, evidence, Arrays.asList(command), identity, isAboutPeer);
    }

    private static boolean isAboutPeer(Problem.Key key) {
        return key.code() == ProblemCode.IPAM_OWNER_UNREACHABLE
                || (key.code() instanceof ConnectionFailure failure
                        && (failure.isDialFailure() || failure == ConnectionFailure.TIMEOUT));
    }

    public Plain withoutMarkup() {
        return new Plain(severity, what, since, toDo(), evidence, repair, isAboutPeer());
    }

    /** A finding as other nodes and programs get it, with its advice as plain text. */
    public record Plain(
            @JsonCode Severity severity,
            String what,
            Optional<Instant> since,
            String toDo,
            List<String> evidence,
            List<String> repair,
            @JsonInclude(NON_DEFAULT) boolean aboutPeer)
            implements JsonRecord {
        /** Accepts what another node sent, truncating long values. Returns empty if it names no fault. */
        public Optional<Finding> toFinding() {
            return what.isBlank()
                    ? Optional.empty()
                    : Optional.of(new Finding(
                            severity,
                            what,
                            since,
                            toDo,
                            limited(evidence),
                            limited(repair),
                            Optional.empty(),
                            aboutPeer));
        }
    }

    private static List<String> limited(List<String> texts) {
        return texts.stream().limit(MAX_TEXTS).toList();
    }

    /**
     * Replaces control and formatting characters. Peer and pod names are untrusted, and could contain terminal escape
     * sequences or right-to-left overrides.
     */
    private static String plain(String text) {
        String visible = text.codePoints()
                .limit(MAX_LENGTH)
                .map(c -> isPlain(c) ? c : c == '\t' ? ' ' : '?')
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
        return visible.strip();
    }

    private static boolean isPlain(int character) {
        return switch (Character.getType(character)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.SURROGATE,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.PRIVATE_USE,
                    Character.UNASSIGNED -> false;
            default -> true;
        };
    }
}
