package io.fastdp.diagnostics.doctor.check;

import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.doctor.finding.Finding.Severity;
import io.fastdp.diagnostics.loss.Loss;
import java.util.List;
import java.util.Optional;

/** Turns the drop counters that grew during a run of {@code fastdp doctor} into findings. Pure. */
public final class LossFindings {
    /** A working system loses single packets, for example while a key is replaced. */
    private static final int MIN_PACKETS = 3;

    private LossFindings() {}

    public static List<Finding> of(List<Loss> losses) {
        return losses.stream()
                .filter(loss -> loss.packets() >= MIN_PACKETS)
                .flatMap(loss -> severity(loss)
                        .map(severity -> Finding.of(
                                severity,
                                loss.what(),
                                loss.remedy(),
                                loss.packets() + " packets were dropped during the check"))
                        .stream())
                .toList();
    }

    private static Optional<Severity> severity(Loss loss) {
        return switch (loss.cause()) {
            // KernelCheck reports these with a repair.
            case CONNTRACK_FULL, NEIGHBOUR_TABLE_FULL -> Optional.empty();
            // These may be intended: a bandwidth limit, for example, slows TCP down by dropping its packets.
            case QDISC, TC_FILTER, CLOSED_UDP_PORT, NO_ROUTE, IPSEC_UNSENT -> Optional.of(Severity.NOTE);
            default -> Optional.of(Severity.WARNING);
        };
    }
}
