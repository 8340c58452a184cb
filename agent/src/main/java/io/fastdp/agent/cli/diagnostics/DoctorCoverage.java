package io.fastdp.agent.cli.diagnostics;

import io.fastdp.base.text.Plural;
import io.fastdp.diagnostics.doctor.DoctorRpcHandler;
import io.fastdp.diagnostics.doctor.finding.DoctorNote;
import io.fastdp.diagnostics.doctor.reading.DoctorTimeout;
import io.fastdp.diagnostics.rpc.RpcReply;
import io.fastdp.feature.client.AgentTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What one run of {@code fastdp doctor} has checked, and what it could not check. Confined to one thread. */
final class DoctorCoverage {
    private static final int MAX_LINES_PER_NODE = 10;

    private final List<String> unseen = new ArrayList<>();
    private final List<String> incomplete = new ArrayList<>();
    private final List<String> responded = new ArrayList<>();
    private boolean includesThisNode;
    private boolean hasLateResponse;

    void addOwn(List<String> unseenParts, boolean hasTimedOut, boolean isConclusive) {
        unseen.addAll(unseenParts);
        includesThisNode = isConclusive;
        if (hasTimedOut) {
            incomplete.add("this node");
        }
    }

    void add(RpcReply<DoctorRpcHandler.Response> reply) {
        hasLateResponse |= reply.isLate();
        reply.refusal()
                .ifPresentOrElse(why -> unseen.add(reply.node() + ": " + why), () -> responded.add(reply.node()));
        if (reply.answer().timedOut().orElse(false)) {
            incomplete.add(reply.node());
            reply.answer().notSeen().stream()
                    .limit(MAX_LINES_PER_NODE)
                    .forEach(line -> unseen.add(reply.node() + ": " + line));
        }
    }

    /** Records that the local agent did not deliver the responses of the other nodes. */
    void addFailedQuery(Throwable cause) {
        hasLateResponse |= cause instanceof AgentTimeoutException;
        unseen.add("other nodes: " + cause.getMessage());
    }

    void addUnseen(String line) {
        unseen.add(line);
    }

    /** Returns a line for each part and each node that could not be checked. */
    List<String> unseen() {
        return List.copyOf(unseen);
    }

    boolean hasOtherNodes() {
        return !responded.isEmpty();
    }

    /** Whether so little could be checked that an absence of findings means nothing. */
    boolean isInconclusive() {
        return !includesThisNode && responded.isEmpty();
    }

    /** Returns the first line of a conclusive run without findings. */
    String summary() {
        if (!incomplete.isEmpty()) {
            return "Some checks timed out on " + DoctorNote.names(incomplete) + ". The other checks found no fault.";
        }
        String others = responded.isEmpty() ? "" : " and " + Plural.of(responded.size(), "other");
        return "Nothing is wrong with " + (includesThisNode ? "this node" + others : DoctorNote.names(responded))
                + ", as far as can be checked from here.";
    }

    /** Says how to complete the checks, if any timed out. */
    Optional<String> advice(DoctorTimeout used) {
        long minutes = Math.max(2, 2 * used.total().toMinutes());
        return hasLateResponse || !incomplete.isEmpty()
                ? Optional.of("To wait longer, run 'fastdp doctor --timeout " + minutes + "m' on the slow node.")
                : Optional.empty();
    }
}
