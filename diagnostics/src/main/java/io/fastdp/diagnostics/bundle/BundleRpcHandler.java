package io.fastdp.diagnostics.bundle;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fastdp.base.file.AgentFile;
import io.fastdp.base.json.JsonMember;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.process.ChildProcess;
import io.fastdp.diagnostics.rpc.RpcHandler;
import io.fastdp.diagnostics.rpc.RpcKind;
import io.fastdp.mesh.peer.PeerName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Handles another node's RPC request for this node's support bundle, and transfers it in chunks. A child process
 * creates the bundle, because that needs more memory than the agent has. Thread-safe.
 */
public final class BundleRpcHandler implements RpcHandler<BundleRpcHandler.Request, BundleRpcHandler.Response> {
    public static final RpcKind<Request, Response> KIND =
            RpcKind.of("bundle", RpcKind.Access.WITH_PASSWORD, Request.class, Response.class);

    /** Without {@code from}, it creates a bundle. With it, it fetches that bundle's chunk at this offset. */
    public record Request(Optional<Boolean> anonymous, Optional<String> id, Optional<Integer> from)
            implements JsonRecord {}

    /** Either the id and size of a new bundle, or a chunk in Base64. */
    public record Response(
            Optional<String> id,
            Optional<Integer> size,
            @JsonMember("piece") Optional<String> chunk) implements JsonRecord {}

    /** The largest chunk that fits into a response. */
    private static final int MAX_CHUNK_SIZE = 180_000;

    private static final String MAIN = "io.fastdp.agent.cli.Main";
    private static final Path COMMAND_LINE = Path.of("/proc/self/cmdline");
    private static final int TIMEOUT_SECONDS = 40;

    private final Path file;
    private final String dbPrefix;
    private @Nullable OpenBundle current;

    /**
     * Creates the handler.
     *
     * @param dbPrefix the prefix of this agent's state files, beside which the bundle is written
     */
    public BundleRpcHandler(String dbPrefix) {
        this.dbPrefix = dbPrefix;
        this.file = AgentFile.BUNDLE.path(dbPrefix);
    }

    /** A bundle in an unlinked file, whose disk space is freed when it is closed or the agent exits. */
    private record OpenBundle(String id, FileChannel content) {}

    @Override
    public synchronized Response handle(PeerName requester, Request request) throws IOException, InterruptedException {
        return request.from().isPresent()
                ? chunk(request.id().orElse(""), request.from().get())
                : create(request.anonymous().orElse(false));
    }

    private Response create(boolean anonymous) throws IOException, InterruptedException {
        discard();
        List<String> command = new ArrayList<>(program());
        command.addAll(List.of("bundle", "--db-prefix=" + dbPrefix, "--timeout=" + TIMEOUT_SECONDS + "s"));
        if (anonymous) {
            command.add("--anonymous");
        }
        command.add("-");
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectOutput(file.toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        String failure = "creating its bundle failed, or took more than " + TIMEOUT_SECONDS + " s";
        try {
            if (new ChildProcess(builder)
                            .run(Duration.ofSeconds(TIMEOUT_SECONDS))
                            .status()
                    != 0) {
                throw new IOException(failure);
            }
            current = new OpenBundle(UUID.randomUUID().toString(), FileChannel.open(file));
        } catch (TimeoutException e) {
            throw new IOException(failure, e);
        } finally {
            Files.deleteIfExists(file);
        }
        int size = Math.toIntExact(current.content().size());
        return new Response(Optional.of(current.id()), Optional.of(size), Optional.empty());
    }

    /** The command line of this process, up to the main class. */
    private static List<String> program() throws IOException {
        List<String> words = Arrays.asList(Files.readString(COMMAND_LINE, UTF_8).split("\0"));
        return words.subList(0, words.indexOf(MAIN) + 1);
    }

    private Response chunk(String id, int from) throws IOException {
        OpenBundle bundle = current;
        if (bundle == null || !bundle.id().equals(id)) {
            throw new IOException("its bundle was discarded because another node requested one");
        }
        ByteBuffer chunk = ByteBuffer.allocate(MAX_CHUNK_SIZE);
        int length = Math.max(0, bundle.content().read(chunk, from));
        if (from + length >= bundle.content().size()) {
            discard();
        }
        String encoded = Base64.getEncoder().encodeToString(Arrays.copyOf(chunk.array(), length));
        return new Response(Optional.empty(), Optional.empty(), Optional.of(encoded));
    }

    private void discard() throws IOException {
        if (current != null) {
            current.content().close();
            current = null;
        }
    }
}
