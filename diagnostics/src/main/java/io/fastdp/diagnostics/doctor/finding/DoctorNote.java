package io.fastdp.diagnostics.doctor.finding;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.google.common.collect.ListMultimap;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.diagnostics.rpc.RpcKind;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A note of {@code fastdp doctor} on how this node's configuration could be improved. That is advice, and not a
 * fault. Immutable.
 *
 * @param details the further fields of the note's JSON form
 */
public record DoctorNote(
        String what, String toDo, @JsonUnwrapped JsonRecord details) implements JsonRecord {

    private static final int MAX_NAMES = 4;

    /** The details of advice that is useless while all other nodes run Weave Net. */
    public interface NeedsOtherAgents extends JsonRecord {}

    public record Versions(Map<String, List<String>> versions) implements JsonRecord {}

    /** The nodes that a note is about, and the code of its reason. */
    public record Peers(Optional<String> reason, List<String> peers) implements JsonRecord {}

    public DoctorNote(String what, String toDo) {
        this(what, toDo, new RpcKind.Empty());
    }

    /** Returns the lines of the note. */
    public String text() {
        return "note: " + what + "\n    fix: " + toDo + "\n";
    }

    public static DoctorNote of(Finding note) {
        return new DoctorNote(note.what(), note.toDo());
    }

    /** Lists a few nodes, and counts the others. */
    public static String names(List<String> names) {
        return names.size() <= MAX_NAMES
                ? String.join(", ", names)
                : String.join(", ", names.subList(0, MAX_NAMES - 1)) + " and " + (names.size() - MAX_NAMES + 1)
                        + " more";
    }

    /** Names the nodes without {@code --isolate-subnets}, if others have it. */
    public static List<DoctorNote> ofIsolation(ListMultimap<Boolean, String> isolating) {
        if (isolating.keySet().size() < 2) {
            return List.of();
        }
        return List.of(new DoctorNote(
                "the isolated networks are open on " + names(isolating.get(false)),
                "start all agents with --isolate-subnets (ISOLATE_SUBNETS=1)",
                new Peers(Optional.empty(), isolating.get(false))));
    }
}
