package io.fastdp.flows.report;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fastdp.base.concurrent.Threads;
import io.fastdp.base.json.Json;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonFieldException;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.diagnostics.rpc.RpcChunks;
import io.fastdp.diagnostics.rpc.RpcClient;
import io.fastdp.diagnostics.rpc.RpcReply;
import io.fastdp.flows.FlowRpc;
import io.fastdp.flows.FlowRpc.Part;
import io.fastdp.flows.FlowRpc.Request;
import io.fastdp.flows.history.NodeHistory;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * One node's encoded history, or the reason why it is missing. This is a line of {@code fastdp flows --export}. Immutable.
 *
 * @param hasPassword whether the node's mesh lets agents fetch each other's histories
 * @param data a {@link NodeHistory} in Base64
 */
public record NodeExport(String node, boolean hasPassword, Optional<String> data, String reason) implements JsonRecord {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final int PARALLEL_DOWNLOADS = 4;
    private static final int LONG_DOWNLOAD_MB = 5;
    private static final int MAX_BYTES = 32 << 20;
    private static final String BAD_SIZE = "its response is empty or too large";

    public NodeExport {
        node = LogMessageFormatter.singleLine(node);
        reason = LogMessageFormatter.singleLine(reason);
    }

    /** Fetches the rows that involve any of the namespaces, or all rows. Blocks, and announces a long download. */
    public static List<NodeExport> fetch(
            RpcClient rpc,
            List<String> nodes,
            List<String> namespaces,
            Optional<Duration> maxAge,
            Consumer<String> progress)
            throws IOException {
        List<RpcReply<Part>> copies = rpc.request(
                FlowRpc.KIND, new Request(namespaces, "", 0, maxAge.map(Duration::toSeconds)), nodes, TIMEOUT);
        long megabytes = copies.stream().mapToLong(each -> each.answer().size()).sum() / 1_000_000;
        if (megabytes >= LONG_DOWNLOAD_MB) {
            progress.accept("fetching " + megabytes + " MB of history from " + copies.size() + " nodes");
        }
        ExecutorService threads = Threads.pool("fastdp-download", PARALLEL_DOWNLOADS, Integer.MAX_VALUE);
        try {
            List<CompletableFuture<NodeExport>> all = copies.stream()
                    .map(each -> CompletableFuture.supplyAsync(() -> download(rpc, each), threads))
                    .toList();
            return all.stream().map(CompletableFuture::join).toList();
        } finally {
            threads.shutdownNow();
        }
    }

    private static NodeExport download(RpcClient rpc, RpcReply<Part> prepared) {
        try {
            Part copy = prepared.answerOrThrow();
            if (copy.size() > MAX_BYTES) {
                throw new IOException(BAD_SIZE);
            }
            RpcChunks.Source source = offset -> rpc.requestOne(
                            FlowRpc.KIND,
                            new Request(List.of(), copy.id(), offset, Optional.empty()),
                            prepared.peer(),
                            TIMEOUT)
                    .answerOrThrow()
                    .data();
            ByteArrayOutputStream all = new ByteArrayOutputStream();
            RpcChunks.download(copy.size(), source, all, BAD_SIZE);
            return new NodeExport(
                    prepared.node(),
                    copy.hasPassword(),
                    Optional.of(Base64.getEncoder().encodeToString(all.toByteArray())),
                    "");
        } catch (IOException | IllegalArgumentException e) {
            return new NodeExport(prepared.node(), false, Optional.empty(), String.valueOf(e.getMessage()));
        }
    }

    /** Reads a whole file. A node's history replaces a line that says why it is missing. */
    public static List<NodeExport> read(InputStream in) throws IOException {
        return read(in, false);
    }

    /** Like {@link #read}, but reads up to an empty line, and no further. */
    public static List<NodeExport> readParagraph(InputStream in) throws IOException {
        return read(in, true);
    }

    private static List<NodeExport> read(InputStream in, boolean endsAtEmptyLine) throws IOException {
        Set<NodeExport> all = new LinkedHashSet<>();
        Lines lines = new Lines(in);
        for (int number = 1; lines.hasMore; number++) {
            String line = lines.next();
            if (!line.isBlank()) {
                all.addAll(parse(line, number));
            } else if (endsAtEmptyLine) {
                break;
            }
        }
        Set<String> present = all.stream()
                .filter(each -> each.data.isPresent())
                .map(NodeExport::node)
                .collect(Collectors.toSet());
        return all.stream()
                .filter(each -> each.data.isPresent() || !present.contains(each.node))
                .toList();
    }

    /** A line has several exports if files without a final line break were concatenated. */
    private static List<NodeExport> parse(String line, int number) throws IOException {
        try {
            return Json.readAll(line.replace("\uFEFF", "")).stream()
                    .map(each -> JsonField.root(each).as(NodeExport.class))
                    .toList();
        } catch (IOException | JsonFieldException e) {
            throw new IOException(
                    "line " + number + " is not from 'fastdp flows --export', or not in UTF-8: " + e.getMessage(), e);
        }
    }

    /** Splits a stream at LF, CR or CRLF. Unlike a {@code BufferedReader}, it leaves the rest of the stream unread. */
    private static final class Lines {
        private final InputStream in;
        private final byte[] block;
        private boolean followsCarriageReturn;
        private boolean hasMore = true;

        Lines(InputStream in) {
            this.in = in;
            this.block = new byte[in.markSupported() ? 4096 : 1];
        }

        String next() throws IOException {
            ByteArrayOutputStream line = new ByteArrayOutputStream();
            while (line.size() < 2 * MAX_BYTES) {
                in.mark(block.length);
                int length = in.read(block);
                if (length < 0) {
                    hasMore = false;
                    break;
                }
                int start = followsCarriageReturn && block[0] == '\n' ? 1 : 0;
                int end = start;
                while (end < length && block[end] != '\n' && block[end] != '\r') {
                    end++;
                }
                line.write(block, start, end - start);
                followsCarriageReturn = end < length && block[end] == '\r';
                if (end + 1 < length) {
                    in.reset();
                    in.skipNBytes(end + 1);
                }
                if (end < length) {
                    break;
                }
            }
            return line.toString(UTF_8);
        }
    }

    public NodeHistory history(NodeHistory.Decoder decoder) throws IOException {
        String encoded = data.orElseThrow(() -> new IOException(reason));
        try {
            return decoder.decode(Base64.getDecoder().decode(encoded));
        } catch (IOException | IllegalArgumentException e) {
            throw new IOException("its history cannot be read: " + e.getMessage(), e);
        }
    }
}
