package io.fastdp.tests.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.libraries.ReadmeExample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Builds an external Maven project against each published library, following docs/develop/libraries.md. Takes two minutes. */
@AnyConfiguration(repeatedInMain = false)
@Thorough
@Needs(Need.PUBLISHING_PLUGINS)
class PublishedLibrariesIT {
    private static final Path PROJECT = Environment.installation().resolveSibling("");
    private static final int LONGEST_MINUTES = 30;

    @TempDir
    private Path folder;

    @Test
    void aProgramElsewhereUsesEachModuleAsThePageSays() throws Exception {
        Environment.requireRoot();
        String page = Files.readString(PROJECT.resolve("docs/develop/libraries.md"));
        Path clone = Files.createDirectory(folder.resolve("clone"));
        // Where Maven may write. There is no network here: what it needs was downloaded when the project was built.
        run(PROJECT, "tar -c --exclude=.git --exclude=dist --exclude=target . | tar -x -C " + clone);

        run(clone, "set -e; " + found("(?s)```sh\n(.*?)```", page) + "echo \"$version\" >version");

        String version = Files.readString(clone.resolve("version")).strip();
        assertThat(Path.of("/srv/maven/io/fastdp/netlink", version))
                .isDirectoryContaining("glob:**/netlink-" + version + ".jar")
                .isDirectoryNotContaining("glob:**-tests.jar");
        String dependencies =
                found("(?s)```xml\n(.*?)```", page).replaceAll("<version>.*?<", "<version>" + version + "<");
        for (String module : ReadmeExample.MODULES) {
            useElsewhere(module, dependencies);
        }
    }

    private void useElsewhere(String module, String dependencies) throws Exception {
        Path program = folder.resolve(module);
        Path sources = Files.createDirectories(program.resolve("src/main/java"));
        assertThat(dependencies).contains("<artifactId>odp</artifactId>");
        Files.writeString(program.resolve("pom.xml"), """
                <project>
                <modelVersion>4.0.0</modelVersion>
                <groupId>com.example</groupId>
                <artifactId>elsewhere</artifactId>
                <version>1</version>
                <properties>
                  <maven.compiler.release>25</maven.compiler.release>
                  <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
                </properties>
                %s
                <build><plugins>%s%s%s</plugins></build>
                </project>
                """.formatted(
                        dependencies.replace("<artifactId>odp</artifactId>", "<artifactId>" + module + "</artifactId>"),
                        plugin("resources"),
                        plugin("compiler"),
                        plugin("dependency")));
        List<ReadmeExample> examples = ReadmeExample.of(PROJECT, module);
        for (ReadmeExample example : examples) {
            Files.writeString(sources.resolve(example.name() + ".java"), example.source());
        }

        run(program, "mvn compile dependency:build-classpath -Dmdep.outputFile=libraries -Dmdep.includeScope=runtime");

        for (ReadmeExample example : examples) {
            example.check(program.resolve("target/classes"), Files.readString(program.resolve("libraries")));
        }
    }

    /** Of the version that this project uses, which is there without a network. */
    private static String plugin(String name) throws IOException {
        String artifact = "<artifactId>maven-" + name + "-plugin</artifactId>";
        String version = found(artifact + "\\s*(<version>.*?</version>)", Files.readString(PROJECT.resolve("pom.xml")));
        return "<plugin>" + artifact + version + "</plugin>";
    }

    private static String found(String pattern, String text) {
        Matcher matcher = Pattern.compile(pattern).matcher(text);
        assertThat(matcher.find()).as(pattern).isTrue();
        return matcher.group(1);
    }

    private void run(Path directory, String line) throws IOException, InterruptedException {
        Path log = folder.resolve("log");
        Process process = new ProcessBuilder("sh", "-c", line)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor(LONGEST_MINUTES, TimeUnit.MINUTES))
                    .as(line)
                    .isTrue();
            assertThat(process.exitValue())
                    .as("%s%n%s", line, Files.readString(log))
                    .isZero();
        } finally {
            process.destroyForcibly();
        }
    }
}
