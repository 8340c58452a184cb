package io.fastdp.odp;

/**
 * Thrown if text cannot be parsed as a flow, match or action list. The message gives the position and what was
 * expected.
 */
public final class FlowTextException extends IllegalArgumentException {
    FlowTextException(String text, int offset, String problem) {
        super(problem + " at offset " + offset + ", before '"
                + text.substring(Math.min(offset, text.length()), Math.min(text.length(), offset + 20)) + "'");
    }
}
