package io.fastdp.tests.queue;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.run.OnKernel;
import io.fastdp.tests.lab.run.RunsIn;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.ReflectionSupport;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Finds test classes, and reads what they declare. */
final class TestClasses {
    static final Launcher LAUNCHER = LauncherFactory.create();

    private TestClasses() {}

    static List<Class<?>> endToEnd() {
        return below("io.fastdp.tests.e2e", "IT");
    }

    static List<Class<?>> benchmarks() {
        return below("io.fastdp.tests.bench", "Bench");
    }

    private static List<Class<?>> below(String root, String suffix) {
        return ReflectionSupport.streamAllClassesInPackage(root, any -> true, name -> name.endsWith(suffix))
                .sorted(Comparator.comparing(Class::getName))
                .toList();
    }

    /** Returns the classes with these simple names, or all if there are no names. */
    static List<Class<?>> named(List<Class<?>> all, List<String> names) {
        return names.isEmpty()
                ? all
                : names.stream()
                        .distinct()
                        .<Class<?>>map(name -> all.stream()
                                .filter(test -> test.getSimpleName().equals(name))
                                .findFirst()
                                .orElseThrow(() -> new IllegalArgumentException("there is no test class " + name)))
                        .toList();
    }

    /** Returns the configurations in which a class runs unless the run chooses one. */
    static List<Configuration> usualConfigurations(Class<?> test) {
        return test.isAnnotationPresent(AnyConfiguration.class)
                ? List.of(Configuration.VXLAN)
                : runsIn(test).orElse(List.of(Configuration.OPENVSWITCH));
    }

    static Optional<LabKernel> kernel(Class<?> test) {
        return AnnotationSupport.findAnnotation(test, OnKernel.class).map(OnKernel::value);
    }

    private static Optional<List<Configuration>> runsIn(AnnotatedElement test) {
        return AnnotationSupport.findAnnotation(test, RunsIn.class).map(declared -> List.of(declared.value()));
    }

    static LauncherDiscoveryRequest request(Class<?> test, Scope scope, Configuration configuration) {
        PostDiscoveryFilter fits = each -> FilterResult.includedIf(each.getSource()
                .flatMap(TestClasses::method)
                .flatMap(TestClasses::runsIn)
                .map(allowed -> allowed.contains(configuration))
                .orElse(true));
        String wanted = test.getName().endsWith("Bench") ? System.getenv().getOrDefault("FASTDP_E2E_METHODS", "") : "";
        PostDiscoveryFilter named =
                each -> FilterResult.includedIf(each.getSource().flatMap(TestClasses::method).stream()
                        .allMatch(method -> Pattern.compile(wanted)
                                .matcher(method.getName())
                                .find()));
        return LauncherDiscoveryRequestBuilder.request()
                .selectors(selectClass(test))
                .filters(TagFilter.includeTags(scope.tags()), fits, named)
                .build();
    }

    /** Returns the test methods that JUnit selects. */
    static List<Method> methods(Class<?> test, Scope scope, Configuration configuration) {
        TestPlan plan = LAUNCHER.discover(request(test, scope, configuration));
        return plan.getRoots().stream()
                .flatMap(engine -> plan.getDescendants(engine).stream())
                .flatMap(each -> each.getSource().flatMap(TestClasses::method).stream())
                .toList();
    }

    private static Optional<Method> method(TestSource source) {
        return source instanceof MethodSource method ? Optional.of(method.getJavaMethod()) : Optional.empty();
    }

    /** Returns the needs of a class and of these of its methods. */
    static Set<Need> needs(Class<?> test, List<Method> methods) {
        return Stream.<AnnotatedElement>concat(Stream.of(test), methods.stream())
                .flatMap(each -> AnnotationSupport.findAnnotation(each, Needs.class).stream())
                .flatMap(needs -> Stream.of(needs.value()))
                .collect(Collectors.toCollection(() -> EnumSet.noneOf(Need.class)));
    }
}
