package io.fastdp.netlink;

import java.util.List;

/**
 * The result of a batch of netlink requests. The kernel executes every message of a batch, even if others fail.
 * Immutable.
 *
 * @param failures the messages that the kernel refused, in order; the others succeeded
 */
public record BatchResult(List<Failure> failures) {
    /**
     * A refused message.
     *
     * @param index its place in the batch, from 0
     * @param error the kernel's answer
     */
    public record Failure(int index, NetlinkException error) {}

    public BatchResult {
        failures = List.copyOf(failures);
    }

    /**
     * For callers that need all messages to succeed.
     *
     * @param harmless errors that do not count as failures
     * @throws NetlinkException the first failure, with the others attached as suppressed
     */
    public void orThrow(Errno... harmless) throws NetlinkException {
        List<NetlinkException> errors = failures.stream()
                .map(Failure::error)
                .filter(error -> !error.is(harmless))
                .toList();
        if (!errors.isEmpty()) {
            NetlinkException first = errors.getFirst();
            errors.stream().skip(1).forEach(first::addSuppressed);
            throw first;
        }
    }
}
