package io.fastdp.diagnostics.trace;

import io.fastdp.base.log.LogMessageFormatter;
import java.io.IOException;

/**
 * Signals that a trace or capture cannot start, for example because an endpoint is unknown. The message is for the
 * operator.
 */
public final class CannotTraceException extends IOException {
    private static final long serialVersionUID = 1;

    private final boolean isFault;

    CannotTraceException(String message) {
        super(message);
        isFault = false;
    }

    CannotTraceException(Obstacle obstacle) {
        super(LogMessageFormatter.singleLine(obstacle.what()) + "\nTo do: " + obstacle.toDo());
        isFault = true;
    }

    /** Whether the message is a result: the application fails in the same way. */
    public boolean isFault() {
        return isFault;
    }
}
