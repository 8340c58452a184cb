package io.fastdp.tests.lab.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.run.Need;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Unpacks the image from {@code scripts/image} as a container engine would, and verifies its digests. */
public final class OciImage {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final Path layout;
    private final Path root;
    private final JsonNode config;

    private OciImage(Path layout, Path root) throws IOException {
        this.layout = layout;
        this.root = root;
        JsonNode index = JSON.readTree(layout.resolve("index.json").toFile());
        JsonNode manifest = json(index.path("manifests").path(0));
        this.config = json(manifest.path("config"));
        for (JsonNode layer : manifest.path("layers")) {
            run("tar", "-xzf", blob(layer).toString(), "-C", root.toString());
        }
    }

    public static OciImage unpack(Lab lab) throws IOException {
        Path layout = lab.directory("image");
        run("tar", "-xf", archive().toString(), "-C", layout.toString());
        return new OciImage(layout, lab.directory("image-root"));
    }

    /** What scripts/image left. */
    public static Path archive() {
        Need.IMAGE.assertDeclared();
        return Environment.installation().resolveSibling("target/image/fastdp.tar");
    }

    /** The files of all layers. */
    public Path root() {
        return root;
    }

    /** As {@code NAME=value}. */
    List<String> environment() {
        List<String> all = new ArrayList<>();
        config.path("config").path("Env").forEach(variable -> all.add(variable.asString()));
        return all;
    }

    /** The file of a descriptor, if it is what the descriptor says. */
    private Path blob(JsonNode descriptor) {
        String digest = descriptor.path("digest").asString().replace("sha256:", "");
        Path file = layout.resolve("blobs/sha256").resolve(digest);
        try {
            assertThat(Files.size(file)).isEqualTo(descriptor.path("size").asLong());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        assertThat(run("sha256sum", file.toString()).output()).startsWith(digest);
        return file;
    }

    private JsonNode json(JsonNode descriptor) throws IOException {
        return JSON.readTree(blob(descriptor).toFile());
    }

    private static CommandResult run(String... command) {
        return RunningCommand.run(LIMIT, command).orFail();
    }
}
