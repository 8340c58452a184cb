package io.fastdp.tests.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.queue.Admission.Place;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class AdmissionTest {
    private final Admission admission = new Admission(List.of(4, 5), 12);

    @Test
    void busyMachineGetsOneLab() {
        assertThat(admission.hasRoom(0, seconds -> 0)).isTrue();
        assertThat(admission.hasRoom(1, seconds -> 0)).isFalse();
    }

    @Test
    void idleMachineGetsMoreLabsUpToALimit() {
        assertThat(admission.hasRoom(7, seconds -> 1)).isTrue();
        assertThat(admission.hasRoom(8, seconds -> 1)).isFalse();
        assertThat(new Admission(List.of(4, 5), 3).hasRoom(3, seconds -> 1)).isFalse();
    }

    @Test
    void guestTakesAFreeProcessorBeforeItSharesOne() {
        List<Place> both = List.of(on(4, LabKernel.UML), on(5, LabKernel.UML));

        assertThat(admission.place(LabKernel.UML, Set.of(), both.subList(0, 1), true))
                .contains(on(5, LabKernel.UML));
        assertThat(admission.place(LabKernel.UML, Set.of(), both, false)).isEmpty();
        assertThat(admission.place(LabKernel.UML, Set.of(), both, true)).isPresent();
    }

    @Test
    void qemuSharesNoProcessorWithAnotherGuest() {
        List<Place> running = List.of(on(4, LabKernel.QEMU), on(5, LabKernel.UML));

        assertThat(admission.place(LabKernel.NEWEST, Set.of(), running, true)).isEmpty();
        assertThat(admission.place(LabKernel.UML, Set.of(), running, true)).contains(on(5, LabKernel.UML));
    }

    @ParameterizedTest
    @EnumSource(names = {"KUBERNETES", "DOCKER"})
    void demandingGuestSharesNoProcessorWithAnotherGuest(Need need) {
        Place demanding =
                admission.place(LabKernel.UML, Set.of(need), List.of(), true).orElseThrow();
        List<Place> running = List.of(demanding, on(5, LabKernel.UML));

        assertThat(admission.place(LabKernel.UML, Set.of(need), running, true)).isEmpty();
        assertThat(admission.place(LabKernel.UML, Set.of(), running, true)).contains(on(5, LabKernel.UML));
    }

    @Test
    void guestWithKubernetesWaitsForLabsOnTheHostKernel() {
        Set<Need> kubernetes = Set.of(Need.KUBERNETES);
        Place host = new Place(LabKernel.HOST, OptionalInt.empty(), false);

        assertThat(Admission.Priority.of(LabKernel.HOST, kubernetes))
                .isGreaterThan(Admission.Priority.of(LabKernel.UML, Set.of()))
                .isLessThan(Admission.Priority.of(LabKernel.UML, kubernetes));
        assertThat(admission.place(LabKernel.UML, kubernetes, List.of(host, host), true))
                .isEmpty();
        assertThat(admission.place(LabKernel.UML, kubernetes, List.of(host), true))
                .isPresent();
    }

    @Test
    void besideUnitTestsAGuestLimitsTheLabsToOneForEachProcessor() {
        Place host = new Place(LabKernel.HOST, OptionalInt.empty(), false);
        Place guest = on(4, LabKernel.UML);

        assertThat(admission.fitsBesideUnitTests(LabKernel.UML, List.of(guest))).isTrue();
        assertThat(admission.fitsBesideUnitTests(LabKernel.UML, List.of(host, host)))
                .isFalse();
        assertThat(admission.fitsBesideUnitTests(LabKernel.HOST, List.of(guest, host)))
                .isFalse();
        assertThat(admission.fitsBesideUnitTests(LabKernel.HOST, List.of(host, host)))
                .isTrue();
    }

    private static Place on(int processor, LabKernel kernel) {
        return new Place(kernel, OptionalInt.of(processor), kernel == LabKernel.QEMU);
    }
}
