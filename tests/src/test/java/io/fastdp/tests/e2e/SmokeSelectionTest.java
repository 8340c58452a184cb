package io.fastdp.tests.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.ClassNameFilter.includeClassNamePatterns;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectPackage;

import io.fastdp.tests.lab.Smoke;
import io.fastdp.tests.lab.Thorough;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Checks the division of the end-to-end tests between {@code scripts/test} and {@code scripts/test --rest}. */
@Tag("slow")
class SmokeSelectionTest {
    private static final Set<Class<?>> SMOKE = classesWith(Smoke.TAG + " & !" + Thorough.TAG);

    @Test
    void everySubjectHasASmokeTest() {
        assertThat(packagesOf(SMOKE)).isNotEmpty().containsAll(packagesOf(classesWith("any() | none()")));
    }

    /** The script reads the annotation of the class to decide whether the class has tests left for the second run. */
    @Test
    void classIsMarkedIfItHasOnlySmokeTests() {
        Set<Class<?>> withOtherTests = classesWith("!" + Smoke.TAG + " & !" + Thorough.TAG);

        assertThat(SMOKE).allMatch(test -> test.isAnnotationPresent(Smoke.class) || withOtherTests.contains(test));
    }

    private static Set<String> packagesOf(Set<Class<?>> classes) {
        return classes.stream().map(Class::getPackageName).collect(Collectors.toSet());
    }

    private static Set<Class<?>> classesWith(String tagExpression) {
        TestPlan plan = LauncherFactory.create()
                .discover(LauncherDiscoveryRequestBuilder.request()
                        .selectors(selectPackage(SmokeSelectionTest.class.getPackageName()))
                        .filters(includeClassNamePatterns(".*IT"), TagFilter.includeTags(tagExpression))
                        .build());
        return plan.getRoots().stream()
                .flatMap(engine -> plan.getChildren(engine).stream())
                .map(test -> ((ClassSource) test.getSource().orElseThrow()).getJavaClass())
                .collect(Collectors.toSet());
    }
}
