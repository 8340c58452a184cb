package io.fastdp.tests.queue;

import com.google.common.collect.Sets;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.Need;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.IntToDoubleFunction;
import java.util.stream.Stream;

/**
 * Decides whether another lab may start, and on which processor. Tests wait for much of their time, so labs are added
 * while processor time is spare. Their number is limited, because waiting tests may all resume at once.
 *
 * @param mostLabs how many labs the machine's memory allows
 */
record Admission(List<Integer> processors, int mostLabs) {

    /**
     * A running lab. One with a kernel of its own is pinned to a processor.
     *
     * @param isExclusive whether no other guest may use that processor
     */
    record Place(LabKernel kernel, OptionalInt processor, boolean isExclusive) {}

    /** The kinds of lab, in the order in which they are offered a place. */
    enum Priority {
        /** A guest goes first, because it cannot run everywhere. */
        GUEST,
        /** Labs on the host's kernel fill the gaps. */
        HOST,
        /**
         * A guest with Kubernetes makes hardly any progress on half a processor. It goes last, because builds, static
         * checks and labs on the host's kernel use all processors.
         */
        KUBERNETES_GUEST;

        static Priority of(LabKernel kernel, Set<Need> needs) {
            if (kernel == LabKernel.HOST) {
                return HOST;
            }
            return needs.contains(Need.KUBERNETES) ? KUBERNETES_GUEST : GUEST;
        }
    }

    /**
     * Whether there is room for another lab, given the spare share of processor time in the last so many seconds. Only
     * the first lab starts on a busy machine. More would starve Maven, whose modules wait for each other, and which would
     * then finish alone on one processor.
     */
    boolean hasRoom(int running, IntToDoubleFunction spareShare) {
        return running < mostLabs
                && switch (running / processors.size()) {
                    case 0, 1 -> running == 0 || spareShare.applyAsDouble(1) > 0.05;
                    case 2 -> spareShare.applyAsDouble(8) > 0.25;
                    case 3 -> spareShare.applyAsDouble(30) > 0.4;
                    default -> false;
                };
    }

    /**
     * Whether a lab with this kernel may start while the unit tests run. Their load comes in bursts, so time that is spare
     * now may soon be taken. A guest runs all of its agents in one thread, and takes seven times as long on a quarter
     * of a processor.
     */
    boolean fitsBesideUnitTests(LabKernel kernel, List<Place> running) {
        return running.size() < processors.size()
                || (kernel == LabKernel.HOST && running.stream().allMatch(place -> place.kernel() == LabKernel.HOST));
    }

    /**
     * Returns a place for a lab with this kernel.
     *
     * @param mayShare whether it may join other guests on their processor. QEMU never does, and neither does a guest with
     *     Docker or Kubernetes. The latter also waits until there is a processor for every lab
     */
    Optional<Place> place(LabKernel kernel, Set<Need> needs, List<Place> running, boolean mayShare) {
        if (kernel == LabKernel.HOST) {
            return Optional.of(new Place(kernel, OptionalInt.empty(), false));
        }
        if (needs.contains(Need.KUBERNETES) && running.size() >= processors.size()) {
            return Optional.empty();
        }
        boolean isExclusive = kernel == LabKernel.QEMU
                || kernel == LabKernel.NEWEST
                || !demanding(needs).isEmpty();
        int mostOthers = mayShare && !isExclusive ? 1 : 0;
        return processors.stream()
                .filter(number -> guests(running, number).count() <= mostOthers
                        && guests(running, number).noneMatch(Place::isExclusive))
                .min(Comparator.comparingLong(number -> guests(running, number).count()))
                .map(number -> new Place(kernel, OptionalInt.of(number), isExclusive));
    }

    /** The needs whose daemons miss their timeouts in a guest that has only half a processor. */
    static Set<Need> demanding(Set<Need> needs) {
        return Sets.intersection(needs, Set.of(Need.KUBERNETES, Need.DOCKER));
    }

    private static Stream<Place> guests(List<Place> running, int processor) {
        return running.stream().filter(place -> place.processor().equals(OptionalInt.of(processor)));
    }
}
