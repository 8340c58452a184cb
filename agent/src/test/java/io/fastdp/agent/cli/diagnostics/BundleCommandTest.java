package io.fastdp.agent.cli.diagnostics;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.agent.cli.ScriptedAgent;
import io.fastdp.feature.client.AgentClient;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BundleCommandTest {
    private static final String PASSWORD = "wfvAwt7sj";
    private static final String TOKEN = "s3cr3tT0ken";
    private static final String CERTIFICATE = "MIIBszCCAVmgAwIBAgIUe";

    @AutoClose
    private final ScriptedAgent agent = new ScriptedAgent();

    @TempDir
    private Path folder;

    @Test
    void noSecretOfTheNodeIsInside() throws Exception {
        Path cni = Files.createDirectory(folder.resolve("net.d"));
        Files.writeString(
                cni.resolve("10-x.conflist"),
                "{\"token\": \"" + TOKEN + "\", \"certificate-data\": \"" + CERTIFICATE + "\"}");
        Files.writeString(cni.resolve("x-kubeconfig"), "    token: " + TOKEN + "\n");
        agent.on("GET /status", 200, "said " + PASSWORD + " and " + TOKEN + "\n")
                .on("GET /report", 200, "-----BEGIN CERTIFICATE-----\n" + CERTIFICATE + "\n-----END CERTIFICATE-----");

        String all = bundle(cni, Map.of("WEAVE_PASSWORD", PASSWORD));

        assertThat(all)
                .contains("fastdp-bundle/agent/status.txt", "said <redacted> and <redacted>\n", "10-x.conflist")
                .doesNotContain(PASSWORD)
                .doesNotContain(TOKEN)
                .doesNotContain(CERTIFICATE);
    }

    @Test
    void tablesOfALargeClusterAreOmittedAndNamed() throws Exception {
        String routes = String.join(",", Collections.nCopies(101, "{\"Dest\": \"a\", \"Via\": \"b\"}"));
        agent.on("GET /report?tables=false", 200, "{\"Router\": {\"UnicastRoutes\": [" + routes + "]}}")
                .on("GET /report", 200, "every pair of peers")
                .on("GET /status/peers", 200, "every pair of peers");

        assertThat(bundle(folder, Map.of()))
                .contains("UnicastRoutes", "peers.txt is missing: omitted", "more than 100 nodes")
                .doesNotContain("every pair of peers");
    }

    @Test
    void anonymousReplacesAddressesAndNames() throws Exception {
        agent.on("GET /report", 200, "\"tcp :0-\\u003e10.99.0.1:6783\", \"NickName\": \"berlin\"")
                .on("GET /status", 200, "berlin is at 10.99.0.1\n");

        String all = bundle(folder, Map.of(), "--anonymous");

        assertThat(all)
                .containsPattern("tcp :0->10[.0-9]+:6783\", \"NickName\": \"name-\\d+\"")
                .doesNotContain("berlin")
                .doesNotContain("10.99.0.1");
    }

    @Test
    void missingPartIsNamedWithTheReason() throws Exception {
        Path nowhere = folder.resolve("none");
        agent.hangsUpOn("GET /status");

        String all = bundle(nowhere, Map.of());

        assertThat(all)
                .contains("agent/status.txt is missing: no agent answers")
                .contains("service/cni.txt is missing: cannot list " + nowhere + ": there is no " + nowhere)
                .contains("events.txt is missing: cannot read " + folder.resolve("weaveevents"))
                .contains("kernel/memory.txt\n");
    }

    @Test
    void podHasTheCniConfigurationOfItsNodeWithoutSecrets() throws Exception {
        Path cni = Files.createDirectory(folder.resolve("net.d"));
        Files.writeString(cni.resolve("10-x.conflist"), "{\"type\": \"portmap\"}");
        Files.writeString(cni.resolve("x-kubeconfig"), "    token: " + TOKEN + "\n");
        agent.on("GET /status", 200, "said " + TOKEN + "\n");

        String all = bundle(Path.of("/net.d"), Map.of("HOST_ROOT", folder.toString()));

        assertThat(all).contains("{\"type\": \"portmap\"}", "said <redacted>").doesNotContain(TOKEN);
    }

    @Test
    @Tag("slow")
    void longerTimeoutWaitsForASlowAgent() throws Exception {
        agent.slowOn("GET /metrics", Duration.ofSeconds(7), "late metrics");

        assertThat(bundle(folder, Map.of(), "--timeout=2m")).contains("late metrics");
    }

    @Test
    void timeoutBelowTheDefaultIsRefused() {
        assertThat(agent.run("bundle --timeout=5s -")).isOne();
        assertThat(agent.err()).contains("--timeout must be at least 30s");
    }

    @Test
    void anExistingFileStays() throws Exception {
        Path file = Files.writeString(folder.resolve("mine"), "x");

        int status = command(folder, Map.of()).run(List.of(file.toString()));

        assertThat(status).isEqualTo(1);
        assertThat(agent.err()).contains(file + " already exists");
        assertThat(file).hasContent("x");
    }

    private BundleCommand command(Path cni, Map<String, String> environment) {
        return new BundleCommand(new AgentClient(agent.address()), environment, cni, agent.console());
    }

    /** Returns the content of all files in the bundle. */
    private String bundle(Path cni, Map<String, String> environment, String... more) throws Exception {
        Path file = folder.resolve("bundle.tar.gz");
        List<String> arguments = new ArrayList<>(List.of("--db-prefix=" + folder.resolve("weave"), file.toString()));
        arguments.addAll(List.of(more));

        int status = command(cni, environment).run(arguments);

        assertThat(status).as(agent.err()).isZero();
        assertThat(agent.out()).isEqualTo(file + "\n");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        return content(file);
    }

    private static String content(Path file) throws IOException {
        try (InputStream in = new GZIPInputStream(new FileInputStream(file.toFile()))) {
            return new String(in.readAllBytes(), ISO_8859_1);
        }
    }
}
