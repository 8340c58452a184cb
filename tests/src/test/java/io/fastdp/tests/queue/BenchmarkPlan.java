package io.fastdp.tests.queue;

import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.LabKernel;
import java.util.List;
import java.util.stream.Collectors;

/** Prints what {@code scripts/bench} must know about each benchmark: its qualified name, its kernel and its needs. */
final class BenchmarkPlan {
    private BenchmarkPlan() {}

    /**
     * Prints a line for each benchmark.
     *
     * @param names simple names of classes, or none for all
     */
    public static void main(String[] names) {
        for (Class<?> test : TestClasses.named(TestClasses.benchmarks(), List.of(names))) {
            Configuration configuration = TestClasses.usualConfigurations(test).get(0);
            LabKernel kernel = TestClasses.kernel(test).orElse(LabKernel.AUTO);
            String needs = TestClasses.needs(test, TestClasses.methods(test, Scope.THOROUGH, configuration)).stream()
                    .map(need -> " " + need)
                    .collect(Collectors.joining());
            System.out.println(test.getName() + " " + kernel + needs);
        }
    }
}
