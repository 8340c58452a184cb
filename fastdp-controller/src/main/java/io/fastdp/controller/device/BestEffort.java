package io.fastdp.controller.device;

import java.io.IOException;

/**
 * Runs an action on every item of a collection even if some fail, and then throws the first failure with the others
 * suppressed.
 */
public final class BestEffort {
    /** Work that the kernel may refuse. */
    public interface Work<T> {
        void run(T item) throws IOException;
    }

    private BestEffort() {}

    public static <T> void run(Iterable<T> items, Work<T> work) throws IOException {
        IOException failure = null;
        for (T item : items) {
            try {
                work.run(item);
            } catch (IOException e) {
                if (failure == null) {
                    failure = e;
                } else {
                    failure.addSuppressed(e);
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
    }
}
