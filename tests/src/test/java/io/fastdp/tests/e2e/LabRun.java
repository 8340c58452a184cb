package io.fastdp.tests.e2e;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.SharedPair;
import io.fastdp.tests.lab.Thorough;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.StreamSupport;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.reporting.legacy.xml.LegacyXmlReportGeneratingListener;

/**
 * Runs end-to-end classes sequentially inside a lab. Several labs may share one list: each claims the next class that
 * no other has started, preferring one that can reuse the running {@link SharedPair}.
 */
final class LabRun {

    private final Launcher launcher = LauncherFactory.create();
    private final PrintWriter output = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
    private final List<Class<?>> left;

    private LabRun(List<Class<?>> classes) {
        left = new ArrayList<>(classes);
    }

    /**
     * Ends with status 0 if all tests passed.
     *
     * @param names simple names of end-to-end classes or benchmarks
     */
    public static void main(String[] names) throws IOException, ClassNotFoundException, URISyntaxException {
        Files.createDirectories(Environment.results());
        List<Class<?>> classes = new ArrayList<>();
        for (String name : names) {
            classes.add(find(name));
        }
        boolean passed = new LabRun(classes).allPass();
        SharedPair.Network.close();
        System.exit(passed ? 0 : 1); // whatever threads a failed test has left
    }

    private static Class<?> find(String simpleName) throws IOException, ClassNotFoundException, URISyntaxException {
        Path root = Path.of(
                LabRun.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        for (String tree : List.of("io.fastdp.tests.e2e", "io.fastdp.tests.bench")) {
            try (DirectoryStream<Path> subjects =
                    Files.newDirectoryStream(root.resolve(tree.replace('.', '/')), Files::isDirectory)) {
                for (Path subject : subjects) {
                    if (Files.exists(subject.resolve(simpleName + ".class"))) {
                        return Class.forName(tree + "." + subject.getFileName() + "." + simpleName);
                    }
                }
            }
        }
        throw new ClassNotFoundException("no end-to-end class or benchmark is named " + simpleName);
    }

    private boolean allPass() throws IOException {
        boolean passed = true;
        for (Optional<Class<?>> next = next(); next.isPresent(); next = next()) {
            long begun = System.nanoTime();
            ClassOutcome outcome = run(next.get());
            printProgress(
                    next.get().getSimpleName(),
                    outcome.describe(Environment.kernel(), (System.nanoTime() - begun) / 1e9));
            passed &= !outcome.failed();
        }
        return passed;
    }

    private Optional<Class<?>> next() {
        while (!left.isEmpty()) {
            Class<?> next =
                    left.stream().filter(SharedPair.Network::suits).findFirst().orElse(left.get(0));
            left.remove(next);
            if (isOurs(next)) {
                return Optional.of(next);
            }
        }
        return Optional.empty();
    }

    private static boolean isOurs(Class<?> test) {
        if (Environment.part().isEmpty()) {
            return true;
        }
        try {
            Files.createDirectory(
                    Environment.shared().resolve("begun-" + Environment.kernel() + "-" + test.getSimpleName()));
            return true;
        } catch (FileAlreadyExistsException e) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Prints the result of a class, with the number of classes that have finished in all labs. */
    private void printProgress(String name, String result) throws IOException {
        if (Environment.part().isEmpty()) {
            return;
        }
        Files.createDirectory(Environment.shared().resolve("ended-" + Environment.kernel() + "-" + name));
        long ended;
        try (DirectoryStream<Path> all = Files.newDirectoryStream(Environment.shared(), "ended-*")) {
            ended = StreamSupport.stream(all.spliterator(), false).count();
        }
        int classes = Environment.number("FASTDP_E2E_CLASSES", 1);
        double elapsed = System.currentTimeMillis() / 1e3 - Environment.number("FASTDP_E2E_BEGUN", 0);
        double left = elapsed * (classes - ended) / ended / 60;
        output.printf(
                Locale.ROOT,
                "%3d of %d classes: %s%s%n",
                ended,
                classes,
                result,
                // The first few classes are too small a sample for an estimate.
                ended < 5 ? "" : ", about %.0f min left".formatted(left));
    }

    private ClassOutcome run(Class<?> test) throws IOException {
        LauncherDiscoveryRequestBuilder request =
                LauncherDiscoveryRequestBuilder.request().selectors(selectClass(test));
        if (!Environment.thorough()) {
            request.filters(TagFilter.excludeTags(Thorough.TAG));
        }
        Environment.tags().ifPresent(expression -> request.filters(TagFilter.includeTags(expression)));
        SummaryGeneratingListener summary = new SummaryGeneratingListener();
        ClassOutcome outcome = new ClassOutcome(test.getSimpleName(), output);
        Path reports = Environment.results().resolve(test.getSimpleName());
        launcher.execute(request.build(), summary, new LegacyXmlReportGeneratingListener(reports, output), outcome);
        summary.getSummary().printFailuresTo(output);
        if (outcome.passed()) {
            // scripts/test --all does not repeat a class that has this file.
            Files.write(reports.resolve("passed"), new byte[0]);
        }
        return outcome;
    }
}
