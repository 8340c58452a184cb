package io.fastdp.tests.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.Need;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the plans that the real end-to-end classes yield. */
@Tag("slow")
class RunPlannerTest {
    /** The units of the run before a release. */
    private static final List<Unit> ALL =
            Stream.concat(plan("all").stream(), plan("long").stream()).toList();

    @Test
    void everySubjectHasASmokeTest() {
        assertThat(subjects(plan("smoke").stream())).isNotEmpty().isEqualTo(subjects(ALL.stream()));
    }

    @Test
    void defaultRunCompilesNoKernelModule() {
        assertThat(plan("smoke"))
                .extracting(unit -> unit.setting().kernel())
                .containsOnly(LabKernel.HOST, LabKernel.AUTO);
    }

    @Test
    void continuousIntegrationTriesTheMainConfiguration() {
        assertThat(subjects(plan("rest").stream().filter(RunPlannerTest::isMain)))
                .contains("cni", "docker", "dns", "policy", "diagnostics", "install");
    }

    @Test
    void wholeRunHasEveryTestMethod() {
        for (Class<?> test : TestClasses.endToEnd()) {
            Set<Method> declared = Stream.of(Configuration.values())
                    .flatMap(configuration -> TestClasses.methods(test, Scope.THOROUGH, configuration).stream())
                    .collect(Collectors.toSet());
            Stream<Method> planned = ALL.stream()
                    .filter(unit -> unit.test() == test)
                    .flatMap(unit ->
                            TestClasses.methods(
                                    test, unit.setting().scope(), unit.setting().configuration())
                                    .stream());

            assertThat(planned).as(test.getName()).isNotEmpty().containsAll(declared);
        }
    }

    @Test
    void randomSeedsAndTheNewestKernelRunOnlyInTheLongSuite() {
        Predicate<Unit> isLong =
                unit -> unit.setting().seed().isPresent() || unit.setting().kernel() == LabKernel.NEWEST;

        assertThat(plan("all")).noneMatch(isLong);
        assertThat(plan("long")).allMatch(isLong).containsAll(plan("newest"));
    }

    @Test
    void wholeRunRepeatsHalfOfTheIndependentClassesInTheMainConfiguration() {
        Predicate<Class<?>> independent = test -> test.isAnnotationPresent(AnyConfiguration.class);
        long repeated = ALL.stream()
                .filter(RunPlannerTest::isMain)
                .map(Unit::test)
                .filter(independent)
                .distinct()
                .count();

        assertThat(2 * repeated)
                .isGreaterThanOrEqualTo(
                        TestClasses.endToEnd().stream().filter(independent).count());
    }

    @Test
    void unitsDoNotOverwriteEachOthersReports() {
        for (List<Unit> units : List.of(ALL, plan("rest"))) {
            assertThat(units).extracting(unit -> unit.directory(Path.of(""))).doesNotHaveDuplicates();
        }
    }

    @Test
    void shardsHaveEachUnitOnceAndSimilarLengths() throws IOException {
        Durations durations = new Durations(Files.readAllLines(Path.of("durations.txt")));

        List<List<Unit>> shards = IntStream.rangeClosed(1, 3)
                .mapToObj(number -> durations.shard(ALL, new RunOptions.Shard(number, 3)))
                .toList();

        assertThat(shards.stream().flatMap(List::stream)).containsExactlyInAnyOrderElementsOf(ALL);
        int second = shards.get(1).stream().mapToInt(durations::of).sum();
        assertThat(shards.get(2).stream().mapToInt(durations::of).sum()).isBetween(second - 90, second + 90);
    }

    @Test
    void variablesChooseOtherSeeds() {
        RunOptions options = RunOptions.parse(List.of("e2e", "RandomFaultsIT"));

        assertThat(RunPlanner.plan(options, Map.of("FASTDP_E2E_SEED", "100", "FASTDP_E2E_PLANS", "2")))
                .extracting(Unit::name)
                .containsExactly("RandomFaultsIT/100", "RandomFaultsIT/101");
        assertThat(RunPlanner.plan(options, Map.of("FASTDP_E2E_PLAN", "nodes 3; check")))
                .hasSize(1);
    }

    @Test
    void methodAddsItsNeedsOnlyIfItRuns() {
        assertThat(plan("e2e", "DomainNamePolicyIT"))
                .flatExtracting(Unit::needs)
                .contains(Need.LATEST_RELEASE);
        assertThat(plan("rest"))
                .filteredOn(unit -> unit.name().equals("DomainNamePolicyIT"))
                .isNotEmpty()
                .flatExtracting(Unit::needs)
                .doesNotContain(Need.LATEST_RELEASE);
    }

    @Test
    void mistakesInTheOptionsAreNamed() {
        assertThatThrownBy(() -> plan("e2e", "--configuration=main", "VxlanDevicesIT"))
                .hasMessageContainingAll("VxlanDevicesIT", "[vxlan]");
        assertThatThrownBy(() -> plan("e2e", "--configuration=ovs")).hasMessageContainingAll("'ovs'", "openvswitch");
        assertThatThrownBy(() -> plan("all", "--shard=5/4")).hasMessageContaining("5/4");
    }

    private static List<Unit> plan(String... words) {
        return RunPlanner.plan(RunOptions.parse(List.of(words)), Map.of());
    }

    private static boolean isMain(Unit unit) {
        return unit.setting().configuration() == Configuration.MAIN;
    }

    private static Set<String> subjects(Stream<Unit> units) {
        return units.map(unit -> unit.test().getPackageName().replaceAll(".*\\.", ""))
                .collect(Collectors.toSet());
    }
}
