package io.fastdp.base.log;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.fastdp.base.json.JsonCode;
import io.fastdp.base.json.JsonLenient;
import io.fastdp.base.json.JsonRecord.Capitalized;
import java.util.List;
import java.util.Optional;

/**
 * A current problem of an agent, as shown by {@code fastdp status} and listed in the report. Immutable.
 *
 * @param code the reason code, on which programs branch
 * @param text one line for people; never parsed
 * @param peer the name of the peer concerned, for codes that refer to one
 * @param subject distinguishes simultaneous problems that have the same code and no peer; known only inside the agent
 */
public record Problem(
        @JsonCode(ifUnknown = "OTHER") ProblemCode code,
        String text,
        Optional<String> peer,
        @JsonIgnore @JsonLenient String subject)
        implements Capitalized {

    /** Identifies a problem for as long as it lasts, even if counts and times in its text change. */
    public record Key(Enum<?> code, String subject) {}

    /** Escapes control characters, because a text may quote other nodes and containers. */
    public Problem {
        text = LogMessageFormatter.singleLine(text);
    }

    public Problem(ProblemCode code, String text, Optional<String> peer) {
        this(code, text, peer, "");
    }

    public Problem(ProblemCode code, String text) {
        this(code, text, Optional.empty());
    }

    /** One problem for each line, which is also its subject. */
    public static List<Problem> all(ProblemCode code, List<String> lines) {
        return lines.stream().map(line -> new Problem(code, line).about(line)).toList();
    }

    /** Returns a copy with this subject. */
    public Problem about(String what) {
        return new Problem(code, text, peer, what);
    }

    public Key key() {
        return new Key(code, peer.orElse(subject));
    }
}
