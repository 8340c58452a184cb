package io.fastdp.diagnostics.bundle;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.google.common.collect.Comparators;
import io.fastdp.base.concurrent.Futures;
import io.fastdp.base.concurrent.Threads;
import io.fastdp.base.file.AgentFile;
import io.fastdp.base.file.PrivateFiles;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.process.ChildProcess;
import io.fastdp.diagnostics.rpc.RpcChunks;
import io.fastdp.diagnostics.rpc.RpcHandler;
import io.fastdp.diagnostics.rpc.RpcKind;
import io.fastdp.mesh.peer.PeerName;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Handles another node's RPC request for this node's support bundle, and transfers it in chunks. A child process
 * creates the bundle, because that needs more memory than the agent has. Thread-safe.
 */
public final class BundleRpcHandler implements RpcHandler<BundleRpcHandler.Request, BundleRpcHandler.Response> {
    public static final RpcKind<Request, Response> KIND =
            RpcKind.of("bundle", RpcKind.Access.WITH_PASSWORD, Request.class, Response.class);

    /**
     * Creates a bundle, waits for one, or fetches its chunk at the offset {@code from}.
     *
     * @param timeoutSeconds extends the time for the creation
     */
    public record Request(
            Optional<Boolean> anonymous, Optional<String> id, Optional<Integer> from, Optional<Long> timeoutSeconds)
            implements JsonRecord {
        public static Request create(boolean anonymous, Duration timeout) {
            return new Request(
                    Optional.of(anonymous), Optional.empty(), Optional.empty(), Optional.of(timeout.toSeconds()));
        }

        public static Request await(Response pending) {
            return new Request(Optional.empty(), pending.id(), Optional.empty(), Optional.empty());
        }

        public static Request chunk(Response created, int from) {
            return new Request(Optional.empty(), created.id(), Optional.of(from), Optional.empty());
        }
    }

    /** Either a chunk in Base64, or the id of a bundle, with its size once it is complete. */
    public record Response(
            Optional<String> id,
            Optional<Integer> size,
            @JsonProperty("piece") Optional<String> chunk) implements JsonRecord {}

    /** The longest time for which a request waits. A slower creation needs several requests. */
    public static final Duration MAX_WAIT = Duration.ofSeconds(15);

    private static final Duration MIN_TIMEOUT = Duration.ofSeconds(40);
    private static final Duration MAX_TIMEOUT = Duration.ofMinutes(10);

    private static final String MAIN = "io.fastdp.agent.cli.Main";
    private static final Path COMMAND_LINE = Path.of("/proc/self/cmdline");

    private final Path file;
    private final String dbPrefix;
    private final Callable<List<String>> program;
    private final Duration maxWait;
    private @Nullable OpenBundle current;

    /**
     * Creates the handler.
     *
     * @param dbPrefix the prefix of this agent's state files, beside which the bundle is written
     */
    public BundleRpcHandler(String dbPrefix) {
        this(dbPrefix, BundleRpcHandler::ownProgram, MAX_WAIT);
    }

    BundleRpcHandler(String dbPrefix, Callable<List<String>> program, Duration maxWait) {
        this.program = program;
        this.maxWait = maxWait;
        this.dbPrefix = dbPrefix;
        this.file = AgentFile.BUNDLE.path(dbPrefix);
    }

    /** The time that a node allows for the creation when this timeout is requested. */
    public static Duration effective(Duration timeout) {
        return Comparators.min(MAX_TIMEOUT, Comparators.max(MIN_TIMEOUT, timeout));
    }

    /** A bundle in an unlinked file, whose disk space is freed when it is closed or the agent exits. */
    private record OpenBundle(String id, Future<FileChannel> content) {}

    @Override
    public synchronized Response handle(PeerName requester, Request request) throws IOException, InterruptedException {
        if (request.id().isEmpty() && request.from().isEmpty()) {
            return start(request);
        }
        OpenBundle bundle = current;
        if (bundle == null || !bundle.id().equals(request.id().orElse(""))) {
            throw new IOException("its bundle was discarded because another node requested one");
        }
        return respond(bundle, request);
    }

    private Response start(Request request) throws IOException, InterruptedException {
        discard();
        Duration timeout = effective(Duration.ofSeconds(request.timeoutSeconds().orElse(0L)));
        FutureTask<FileChannel> content = new FutureTask<>(
                () -> create(program.call(), request.anonymous().orElse(false), timeout));
        Threads.start("fastdp-bundle", content);
        current = new OpenBundle(UUID.randomUUID().toString(), content);
        return respond(current, request);
    }

    private Response respond(OpenBundle bundle, Request request) throws IOException, InterruptedException {
        FileChannel content;
        try {
            content = bundle.content().get(maxWait.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            return new Response(Optional.of(bundle.id()), Optional.empty(), Optional.empty());
        } catch (ExecutionException e) {
            throw new IOException(Futures.message(e), e);
        }
        return request.from().isPresent()
                ? chunk(content, request.from().get())
                : new Response(
                        Optional.of(bundle.id()), Optional.of(Math.toIntExact(content.size())), Optional.empty());
    }

    private static String failure(Duration timeout) {
        return "creating its bundle failed, or took more than " + timeout.toSeconds() + " s";
    }

    private FileChannel create(List<String> launcher, boolean anonymous, Duration timeout)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(launcher);
        command.addAll(List.of("bundle", "--db-prefix=" + dbPrefix, "--timeout=" + timeout.toSeconds() + "s"));
        if (anonymous) {
            command.add("--anonymous");
        }
        command.add("-");
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectOutput(PrivateFiles.recreate(file).toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        try {
            if (new ChildProcess(builder).run(timeout).status() != 0) {
                throw new IOException(failure(timeout));
            }
            return FileChannel.open(file);
        } catch (TimeoutException e) {
            throw new IOException(failure(timeout), e);
        } finally {
            Files.deleteIfExists(file);
        }
    }

    /** The command line of this process, up to the main class. */
    private static List<String> ownProgram() throws IOException {
        List<String> words = Arrays.asList(Files.readString(COMMAND_LINE, UTF_8).split("\0"));
        return words.subList(0, words.indexOf(MAIN) + 1);
    }

    private Response chunk(FileChannel content, int from) throws IOException, InterruptedException {
        String encoded = RpcChunks.encode(Channels.newInputStream(content.position(from)));
        if (RpcChunks.isLast(from, content.size())) {
            discard();
        }
        return new Response(Optional.empty(), Optional.empty(), Optional.of(encoded));
    }

    private void discard() throws IOException, InterruptedException {
        if (current == null) {
            return;
        }
        if (!current.content().isDone()) {
            throw new IOException("it is still creating a bundle for an earlier request; try again later");
        }
        try {
            current.content().get().close();
        } catch (ExecutionException e) {
            // A failed creation has left no file.
        }
        current = null;
    }
}
