package io.fastdp.tests.queue;

import io.fastdp.tests.lab.run.AlsoOnKernel;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.Seeds;
import io.fastdp.tests.queue.RunOptions.Suite;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.platform.commons.support.AnnotationSupport;

/** Decides in which configurations and on which kernels each class runs. */
final class RunPlanner {
    private final RunOptions options;
    private final Map<String, String> variables;
    private final List<Unit> units = new ArrayList<>();

    private RunPlanner(RunOptions options, Map<String, String> variables) {
        this.options = options;
        this.variables = variables;
    }

    /** Returns the units of all shards. The environment {@code variables} may choose other seeds. */
    static List<Unit> plan(RunOptions options, Map<String, String> variables) {
        RunPlanner planner = new RunPlanner(options, variables);
        for (Class<?> test : TestClasses.named(TestClasses.endToEnd(), options.classes())) {
            int before = planner.units.size();
            planner.addClass(test);
            if (planner.units.size() == before && !options.classes().isEmpty()) {
                throw new IllegalArgumentException(test.getSimpleName() + " has tests only for the configurations "
                        + TestClasses.usualConfigurations(test));
            }
        }
        return List.copyOf(planner.units);
    }

    private void addClass(Class<?> test) {
        boolean named = !options.classes().isEmpty();
        switch (options.suite()) {
            case SMOKE -> addUsual(test, Scope.SMOKE);
            case E2E -> addUsual(test, named ? Scope.THOROUGH : Scope.USUAL);
            case NEWEST -> addNewest(test, named);
            case REST -> {
                addUsual(test, Scope.REST);
                add(test, Configuration.MAIN, kernel(test, Configuration.MAIN), Scope.MAIN_SMOKE);
            }
            case ALL, LONG -> addForRelease(test);
        }
    }

    /** The random seeds and the newest kernel belong to {@link Suite#LONG}, and everything else to {@link Suite#ALL}. */
    private void addForRelease(Class<?> test) {
        Suite suite = test.isAnnotationPresent(Seeds.class) ? Suite.LONG : Suite.ALL;
        if (options.suite() == suite) {
            addUsual(test, Scope.THOROUGH);
            addRepetitions(test);
        }
        if (options.suite() == Suite.LONG) {
            addNewest(test, false);
        }
        // These runs are divided by configuration instead of being moved to one.
        options.configuration()
                .ifPresent(only -> units.removeIf(unit -> unit.setting().configuration() != only));
    }

    private void addUsual(Class<?> test, Scope scope) {
        List<Configuration> usual = TestClasses.usualConfigurations(test);
        Optional<Configuration> chosen =
                options.configuration().filter(any -> !options.suite().isForRelease());
        for (Configuration configuration : chosen.map(List::of).orElse(usual)) {
            if (usual.contains(configuration)) {
                add(test, configuration, kernel(test, configuration), scope);
            } else if (test.isAnnotationPresent(AnyConfiguration.class)) {
                add(test, configuration, kernel(test, configuration), scope == Scope.THOROUGH ? Scope.WHOLE : scope);
            }
        }
    }

    private void addRepetitions(Class<?> test) {
        AnyConfiguration any = test.getAnnotation(AnyConfiguration.class);
        if (any != null) {
            add(
                    test,
                    Configuration.MAIN,
                    kernel(test, Configuration.MAIN),
                    any.repeatedInMain() ? Scope.WHOLE : Scope.MAIN_SMOKE);
        }
        furtherKernel(test)
                .filter(kernel -> kernel != LabKernel.NEWEST)
                .ifPresent(kernel -> add(test, Configuration.OPENVSWITCH, kernel, Scope.THOROUGH));
    }

    private void addNewest(Class<?> test, boolean named) {
        boolean whole = named || furtherKernel(test).equals(Optional.of(LabKernel.NEWEST));
        add(test, Configuration.OPENVSWITCH, LabKernel.NEWEST, whole ? Scope.THOROUGH : Scope.SMOKE);
    }

    private static Optional<LabKernel> furtherKernel(Class<?> test) {
        return AnnotationSupport.findAnnotation(test, AlsoOnKernel.class).map(AlsoOnKernel::value);
    }

    private LabKernel kernel(Class<?> test, Configuration configuration) {
        // The default run must not wait for the compilation of modules.
        boolean quick = options.suite() == Suite.SMOKE;
        return TestClasses.kernel(test)
                .or(options::kernel)
                .orElse(
                        switch (configuration) {
                            case VXLAN -> quick ? LabKernel.HOST : LabKernel.ANY;
                            case OPENVSWITCH -> quick ? LabKernel.AUTO : LabKernel.FULL;
                            case MAIN -> LabKernel.FULL;
                        });
    }

    private void add(Class<?> test, Configuration configuration, LabKernel kernel, Scope scope) {
        List<Method> methods = TestClasses.methods(test, scope, configuration);
        if (methods.isEmpty()) {
            return;
        }
        for (OptionalInt seed : seeds(test)) {
            units.add(new Unit(
                    test, new Unit.Setting(configuration, kernel, scope, seed), TestClasses.needs(test, methods)));
        }
    }

    private List<OptionalInt> seeds(Class<?> test) {
        Seeds declared = test.getAnnotation(Seeds.class);
        if (declared == null || variable("FASTDP_E2E_PLAN").isPresent()) {
            return List.of(OptionalInt.empty());
        }
        Optional<Integer> first = variable("FASTDP_E2E_SEED").map(Integer::valueOf);
        Optional<Integer> count = variable("FASTDP_E2E_PLANS").map(Integer::valueOf);
        int start = first.orElse(declared.value()[0]);
        IntStream seeds = first.isEmpty() && count.isEmpty()
                ? IntStream.of(declared.value())
                : IntStream.range(start, start + count.orElse(declared.value().length));
        return seeds.mapToObj(OptionalInt::of).toList();
    }

    private Optional<String> variable(String name) {
        return Optional.ofNullable(variables.get(name)).filter(value -> !value.isBlank());
    }
}
