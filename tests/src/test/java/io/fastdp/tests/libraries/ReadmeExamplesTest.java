package io.fastdp.tests.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.mesh.Mesh;
import io.fastdp.netlink.KernelAccess;
import io.fastdp.netlink.NetlinkSocket;
import io.fastdp.odp.OdpClient;
import io.fastdp.sleeve.path.SleevePath;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The examples in the READMEs compile and run with only the module and its declared dependencies. */
@Tag("slow")
class ReadmeExamplesTest {
    private static final Path PROJECT = Path.of("..");
    private static final Map<String, Class<?>> MODULES = Map.of(
            "netlink",
            NetlinkSocket.class,
            "odp",
            OdpClient.class,
            "peer-mesh",
            Mesh.class,
            "sleeve",
            SleevePath.class);

    @TempDir
    private Path folder;

    static List<ReadmeExample> examples() throws IOException {
        List<ReadmeExample> all = new ArrayList<>();
        for (String module : ReadmeExample.MODULES) {
            all.addAll(ReadmeExample.of(PROJECT, module));
        }
        return all;
    }

    @ParameterizedTest
    @MethodSource("examples")
    void programPrintsWhatTheReadmeShows(ReadmeExample example) throws Exception {
        if (example.source().contains("Needs root")) {
            KernelAccess.requireRoot();
        }
        Path source = Files.writeString(folder.resolve(example.name() + ".java"), example.source());
        String libraries = libraries(example.module());

        int compiled = ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-proc:none", "-Xlint:all", "-Werror", "-cp", libraries, source.toString());

        assertThat(compiled).isZero();
        example.check(folder, libraries);
    }

    private static String libraries(String module) throws IOException, URISyntaxException {
        Path built = Path.of(MODULES.get(module)
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        Path declared = built.resolveSibling("runtime-class-path");
        return built + File.pathSeparator + Files.readString(declared);
    }
}
