package io.fastdp.tests.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.run.Configuration;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.reporting.legacy.xml.LegacyXmlReportGeneratingListener;

class SkipAuditTest {
    private static final String ASSUMPTION = "ClassOutcomeTest$Example.lacksRouter: needs a router";
    private static final String DISABLED = "ClassOutcomeTest$Example.disabled: switched off";

    @Test
    void skipMustBeListedWithItsReason(@TempDir Path reports) throws IOException {
        TestClasses.LAUNCHER.execute(
                TestClasses.request(ClassOutcomeTest.Example.class, Scope.WHOLE, Configuration.MAIN),
                new LegacyXmlReportGeneratingListener(reports, new PrintWriter(Writer.nullWriter())));

        assertThat(SkipAudit.unexpected(reports, List.of("", "# A comment.")))
                .containsExactlyInAnyOrder(ASSUMPTION, DISABLED);
        assertThat(SkipAudit.unexpected(reports, List.of(ASSUMPTION.replace("router", "kernel"), DISABLED)))
                .containsExactly(ASSUMPTION);
    }

    @Test
    void classThatNeverStartedIsASkip(@TempDir Path reports) throws IOException {
        Files.writeString(reports.resolve("skipped"), "DockerPluginIT: needs dockerd\n");

        assertThat(SkipAudit.unexpected(reports, List.of())).containsExactly("DockerPluginIT: needs dockerd");
    }
}
