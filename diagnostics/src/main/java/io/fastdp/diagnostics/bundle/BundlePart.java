package io.fastdp.diagnostics.bundle;

import java.io.IOException;
import java.time.Duration;

/**
 * One file of a support bundle, and the source of its content.
 *
 * @param name its path in the archive
 * @param config whether the file holds configuration settings; in such a file, redaction removes everything from a
 *     secret to the end of its line
 */
public record BundlePart(String name, boolean config, Source source) {
    /** Creates a part that holds no settings. */
    public BundlePart(String name, Source source) {
        this(name, false, source);
    }

    /** Produces the text of a part. Called on a worker thread, which is abandoned if it takes too long. */
    @FunctionalInterface
    public interface Source {
        /**
         * Reads the text.
         *
         * @throws Exception with a message that says why the part is missing
         */
        String read(Duration timeout) throws Exception;

        /** Returns a source that reads the other one if this one fails or has no text. */
        default Source or(Source other) {
            return timeout -> {
                String reason = "";
                try {
                    String text = read(timeout);
                    if (!text.isBlank()) {
                        return text;
                    }
                } catch (IOException e) {
                    reason = e.getMessage() + "; ";
                }
                try {
                    return other.read(timeout);
                } catch (IOException e) {
                    throw new IOException(reason + e.getMessage(), e);
                }
            };
        }
    }
}
