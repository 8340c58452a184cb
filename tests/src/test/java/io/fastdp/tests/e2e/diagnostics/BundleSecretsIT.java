package io.fastdp.tests.e2e.diagnostics;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.run.AnyConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Support bundles contain no passwords, tokens, certificates or keys, even if the host's logs do. */
@AnyConfiguration
class BundleSecretsIT {
    /** Environment files, JSON and URLs write it in other ways. */
    private static final String PASSWORD = "corr3ct \"horse\" b\\ttery&c";

    private static final String EARLIER_PASSWORD = "p4per-clip-0f-before";
    private static final String TOKEN = "sha256~Vq0pJ7mZxw3nLr5tYb9cKd2";
    private static final String CNI_TOKEN = "k9f2ab.0d1e7c35fb2a4468";
    private static final List<String> AUTHORITY = pem("CERTIFICATE", 1);
    private static final List<String> CLIENT = pem("CERTIFICATE", 2);
    private static final List<String> KEY = pem("EC PRIVATE KEY", 3);

    /** It applies to this node's bundle, and again to those of the others. With the default, a slow guest omits parts. */
    private static final Duration BUNDLE_TIMEOUT = Duration.ofMinutes(2);

    private static final Path ACCOUNT = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");
    private static final Path SETTINGS = Path.of("/etc/fastdp");
    private static final Path CNI = Path.of("/etc/cni/net.d");

    /** Later classes share this lab's file system, and the installer takes such files for an earlier installation. */
    @AfterEach
    void removeTheSecrets() {
        Lab.shell("rm -rf " + ACCOUNT + " " + SETTINGS + " " + CNI + "/10-weave.conflist " + CNI + "/weave-kubeconfig");
    }

    @Test
    void noSecretIsInAnyFile() throws IOException {
        write(ACCOUNT.resolve("token"), TOKEN);
        write(ACCOUNT.resolve("ca.crt"), text(AUTHORITY));
        write(SETTINGS.resolve("password"), PASSWORD + "\n");
        write(
                SETTINGS.resolve("fastdp.env"),
                "WEAVE_PASSWORD=\"" + EARLIER_PASSWORD + "\"\nFASTDP_FLAGS=\"--log-level=debug\"\n");
        write(CNI.resolve("10-weave.conflist"), "{\"name\":\"weave\",\"plugins\":[{\"type\":\"weave-net\"}]}");
        write(CNI.resolve("weave-kubeconfig"), kubeconfig());

        try (KubernetesNode first = new KubernetesNode()) {
            KubernetesNode second = new KubernetesNode(first);
            first.api().requireToken(TOKEN);
            String path = "PATH=" + tools(first.lab()) + ":" + System.getenv("PATH");
            first.launch(path, "WEAVE_PASSWORD=" + PASSWORD);
            second.launch(path, "WEAVE_PASSWORD_FILE=" + SETTINGS.resolve("password"));
            Node third = first.lab().node(3);
            Agent agent = third.launch(List.of(first.node(), second.node()), "--password=" + PASSWORD);
            agent.awaitEstablished(Environment.encryptedOverlay(), 2);

            Path folder = first.lab().directory("bundles");
            third.start(
                            "bundle",
                            "env",
                            "-C",
                            folder.toString(),
                            path,
                            Environment.program().toString(),
                            "bundle",
                            "--all",
                            "--timeout=" + BUNDLE_TIMEOUT.toSeconds())
                    .await(BUNDLE_TIMEOUT.multipliedBy(2).plus(Lab.COMMAND_LIMIT))
                    .orFail();

            List<Path> bundles = files(folder);
            assertThat(bundles).hasSize(3);
            for (Path bundle : bundles) {
                Path unpacked = first.lab().directory("of-" + bundle.getFileName());
                third.run("tar", "-xzf", bundle.toString(), "-C", unpacked.toString())
                        .orFail();
                assertThat(files(unpacked))
                        .as(bundle.toString())
                        .anyMatch(file -> file.endsWith("service/unit.txt"))
                        .anyMatch(file -> file.endsWith("service/processes.txt"))
                        .anyMatch(file -> file.endsWith("log.txt"))
                        .allSatisfy(file ->
                                assertThat(Files.readString(file, ISO_8859_1)).doesNotContain(writings()));
            }
        }
    }

    /** How the secrets may be written, the lines of certificates and keys each alone. */
    private static List<String> writings() {
        List<String> all = new ArrayList<>();
        for (String secret : List.of(PASSWORD, EARLIER_PASSWORD, TOKEN, CNI_TOKEN)) {
            all.add(secret);
            all.add(secret.replace("\\", "\\\\").replace("\"", "\\\""));
            all.add(base64(secret));
        }
        for (List<String> pem : List.of(AUTHORITY, CLIENT, KEY)) {
            all.addAll(pem.subList(1, pem.size() - 1));
            all.add(base64(text(pem)));
        }
        return all;
    }

    /** Those of systemd, for a host that has logged everything. */
    private static Path tools(Lab lab) throws IOException {
        Path tools = lab.directory("tools");
        write(tools.resolve("log"), "It said: " + String.join("\nIt said: ", writings()) + "\n");
        write(
                tools.resolve("unit"),
                "[Service]\nEnvironment=\"WEAVE_PASSWORD=" + EARLIER_PASSWORD
                        + "\"\nExecStart=/opt/fastdp/bin/fastdp launch" + " --password " + EARLIER_PASSWORD
                        + " --token=" + CNI_TOKEN + "\n");
        program(tools.resolve("journalctl"), "cat " + tools.resolve("log"));
        program(tools.resolve("systemctl"), "cat " + tools.resolve("unit"));
        return tools;
    }

    private static void program(Path file, String line) throws IOException {
        write(file, "#!/bin/sh\n" + line + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private static String kubeconfig() {
        return """
                apiVersion: v1
                kind: Config
                clusters:
                - name: local
                  cluster:
                    server: https://10.96.0.1:443
                    certificate-authority-data: %s
                users:
                - name: weave
                  user:
                    token: "%s"
                    client-certificate-data: %s
                    client-key-data: %s
                """.formatted(base64(text(AUTHORITY)), CNI_TOKEN, base64(text(CLIENT)), base64(text(KEY)));
    }

    /** Made up, with lines as long as real ones. */
    private static List<String> pem(String type, int seed) {
        byte[] content = new byte[48 * 5];
        new Random(seed).nextBytes(content);
        List<String> lines = new ArrayList<>(List.of("-----BEGIN " + type + "-----"));
        lines.addAll(Base64.getMimeEncoder(64, new byte[] {'\n'})
                .encodeToString(content)
                .lines()
                .toList());
        lines.add("-----END " + type + "-----");
        return lines;
    }

    private static String text(List<String> lines) {
        return String.join("\n", lines) + "\n";
    }

    private static String base64(String text) {
        return Base64.getEncoder().withoutPadding().encodeToString(text.getBytes(UTF_8));
    }

    private static void write(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    private static List<Path> files(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }
}
