package io.fastdp.agent.cds;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Resources;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.function.Supplier;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DesugaringTest {
    @TempDir
    Path directory;

    @Test
    void desugaredCodeComputesWhatTheOriginalDoes() throws Exception {
        URL[] jar = {desugaredSample("sample.jar").toUri().toURL()};

        try (var loader = new URLClassLoader(jar, ClassLoader.getPlatformClassLoader())) {
            Object sample = loader.loadClass(DesugaringSample.class.getName())
                    .getConstructor()
                    .newInstance();

            assertThat(((Supplier<?>) sample).get()).isEqualTo(new DesugaringSample().get());
        }
    }

    @Test
    void noClassNeedsTheBootstrapMethodsAnyMore() throws IOException {
        try (var jar = new ZipFile(desugaredSample("sample.jar").toFile())) {
            assertThat(Collections.list(jar.entries()))
                    .hasSizeGreaterThan(DesugaringSample.class.getNestMembers().length)
                    .allSatisfy(entry -> assertThat(
                                    new String(jar.getInputStream(entry).readAllBytes(), ISO_8859_1))
                            .doesNotContain("LambdaMetafactory", "ObjectMethods"));
        }
    }

    @Test
    void sameClassesGiveTheSameJar() throws IOException {
        assertThat(desugaredSample("first.jar")).hasSameBinaryContentAs(desugaredSample("the second.jar"));
    }

    /** The time of the entries depends on the name. */
    private Path desugaredSample(String name) throws IOException {
        Path jar = directory.resolve(name);
        try (var zip = new ZipOutputStream(Files.newOutputStream(jar))) {
            for (Class<?> member : DesugaringSample.class.getNestMembers()) {
                var entry = new ZipEntry(member.getName().replace('.', '/') + ".class");
                entry.setTime(name.length() * 100_000_000_000L);
                zip.putNextEntry(entry);
                Resources.copy(Resources.getResource(entry.getName()), zip);
            }
        }
        Desugaring.main(jar.toString());
        return jar;
    }
}
