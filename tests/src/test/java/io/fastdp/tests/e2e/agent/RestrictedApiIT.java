package io.fastdp.tests.e2e.agent;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.SharedPair;
import io.fastdp.tests.lab.run.AnyConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Only root on the node controls the agent and reads its private files. */
@AnyConfiguration
class RestrictedApiIT {
    private static final String NOBODY = "setpriv --reuid=65534 --regid=65534 --clear-groups";
    private static final String ALONE = "--ipalloc-init=consensus=1";
    private static final String CAPTURE = "-d kind=capture 127.0.0.1:6784/ask";

    @Test
    void onlyRootOnTheNodeChangesAnything() {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            Agent agent = node.launch(List.of(), ALONE, "--http-addr=:6784");
            agent.awaitReady();
            assertThat(curl(node, "", "-X POST 127.0.0.1:6784/ip/web")).endsWith("200");

            assertThat(curl(node, NOBODY, "-X DELETE 127.0.0.1:6784/ip/web"))
                    .contains("user 65534", "sudo")
                    .endsWith("403");
            assertThat(curl(lab.node(2), "", "-X DELETE " + node.address() + ":6784/ip/web"))
                    .contains("cannot be identified")
                    .endsWith("403");

            assertThat(curl(node, NOBODY, "127.0.0.1:6784/ip/web")).endsWith("200");
            assertThat(curl(node, NOBODY, "127.0.0.1:6784/status")).endsWith("200");
            assertThat(curl(node, NOBODY, "-H Accept:application/json 127.0.0.1:6784/report"))
                    .containsPattern("\"RestrictedAPI\": ?true");
            assertThat(curl(node, "", "-g -X DELETE [::1]:6784/ip/web")).endsWith("204");
        }
    }

    @Test
    void callersAreIdentifiedBehindSourceNatButNotBehindDestinationNat() {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            node.run("nft", """
                    table inet host {
                        chain source { type nat hook postrouting priority 100; masquerade fully-random; }
                        chain destination { type nat hook output priority -100; tcp dport 80 redirect to 6784; }
                    }""").orFail();
            node.launch(List.of(), ALONE).awaitReady();

            assertThat(curl(node, "", "-X POST 127.0.0.1:6784/ip/web")).endsWith("200");
            assertThat(curl(node, NOBODY, "-X DELETE 127.0.0.1:6784/ip/web"))
                    .contains("user 65534")
                    .endsWith("403");
            assertThat(curl(node, "", "-X DELETE 127.0.0.1:80/ip/web"))
                    .contains("cannot be identified")
                    .endsWith("403");
        }
    }

    @Test
    void unrestrictedApiStillShowsPacketsOnlyToRoot() {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            node.launch(List.of(), ALONE, "--restrict-api=false").awaitReady();

            assertThat(curl(node, NOBODY, "-d kind=drops 127.0.0.1:6784/ask")).endsWith("403");
            assertThat(curl(node, NOBODY, CAPTURE))
                    .contains("capturing packets needs root")
                    .endsWith("403");
            assertThat(curl(node, "", CAPTURE)).endsWith("200");
            assertThat(curl(node, NOBODY, "-X POST 127.0.0.1:6784/ip/web")).endsWith("200");
        }
    }

    @Test
    void onlyRootReadsTheFilesWithEventsAndFingerprints() throws IOException {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            Path state = lab.directory(node.name());
            List<String> left = List.of("weaveevents.damaged", "weavepassword-use.damaged", "weavebundle.tar.gz");
            for (String name : left) {
                Files.setPosixFilePermissions(
                        Files.createFile(state.resolve(name)), PosixFilePermissions.fromString("rw-r--r--"));
            }

            Agent agent = node.launch(List.of(), ALONE, SharedPair.PASSWORD);
            Await.until(
                    "the fingerprints",
                    Lab.COMMAND_LIMIT,
                    agent::log,
                    () -> Files.exists(state.resolve("weavepassword-use")));

            for (String name : Iterables.concat(left, List.of("weaveevents", "weavepassword-use"))) {
                assertThat(Files.getPosixFilePermissions(state.resolve(name)))
                        .as(name)
                        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
            }
        }
    }

    private static String curl(Node node, String user, String arguments) {
        return node.run("sh", "-fc", user + " curl -qsS -w %{http_code} " + arguments)
                .orFail()
                .output()
                .strip();
    }
}
