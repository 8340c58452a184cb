package io.fastdp.tests.lab.faultplan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PlanTest {
    private static final List<Plan> PLANS = IntStream.rangeClosed(1, 20)
            .mapToObj(seed -> PlanGenerator.generate(seed, Profile.VXLAN_DEVICES))
            .toList();

    @Test
    void printedPlanCanBeReplayed() {
        assertThat(PLANS)
                .allSatisfy(plan -> assertThat(Plan.parse(plan.toString())).isEqualTo(plan));
    }

    @Test
    void seedDeterminesThePlan() {
        assertThat(PLANS).doesNotHaveDuplicates().startsWith(PlanGenerator.generate(1, Profile.VXLAN_DEVICES));
    }

    @Test
    void consecutiveSeedsCoverBothSidesOfEveryTimeout() {
        Stream<String> lengths = steps().filter(step -> step.type() == StepType.OUTAGE)
                .map(step -> step.arguments().get(2));

        assertThat(lengths)
                .containsAll(AgentTimeout.LEARNED_MAC.outagesUpToHere())
                .contains("298", "302");
    }

    @Test
    void seedsUseEveryStepThatHasAWeight() {
        List<StepType> weighted = Stream.of(StepType.values())
                .filter(type -> type.weight(true) > 0)
                .toList();

        assertThat(steps().map(Step::type)).containsAll(weighted);
    }

    @Test
    void malformedStepIsRefusedWithWhatIsExpected() {
        assertThatThrownBy(() -> Plan.parse("nodes 3; rebot 1")).hasMessageContainingAll("'rebot'", "reboot");
        assertThatThrownBy(() -> Plan.parse("nodes 3; stop 1")).hasMessage("stop takes [VICTIM, SIGNAL], not [1]");
    }

    private static Stream<Step> steps() {
        return PLANS.stream().flatMap(plan -> plan.steps().stream());
    }
}
