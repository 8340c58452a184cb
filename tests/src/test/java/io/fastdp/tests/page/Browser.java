package io.fastdp.tests.page;

import io.fastdp.netlink.KernelAccess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** A headless Chromium with one page, driven through the DevTools protocol on loopback. Not thread-safe. */
public final class Browser implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final long PATIENCE_SECONDS = 60;

    private final Process process;
    private final Path profile;
    private final Wire wire = new Wire();
    private final WebSocket socket;
    private final AtomicInteger calls = new AtomicInteger();
    private String session = "";

    /** What the browser says. */
    private static final class Wire implements WebSocket.Listener {
        private final Map<Integer, CompletableFuture<JsonNode>> answers = new ConcurrentHashMap<>();
        private final Queue<JsonNode> events = new ConcurrentLinkedQueue<>();
        private final StringBuilder text = new StringBuilder();

        @Override
        public CompletionStage<?> onText(WebSocket webSocket, CharSequence data, boolean last) {
            text.append(data);
            if (last) {
                hear(text.toString());
                text.setLength(0);
            }
            webSocket.request(1);
            return CompletableFuture.completedFuture(null);
        }

        private void hear(String message) {
            try {
                JsonNode read = JSON.readTree(message);
                CompletableFuture<JsonNode> asked =
                        answers.remove(read.path("id").asInt(-1));
                if (asked == null) {
                    events.add(read);
                } else {
                    asked.complete(read);
                }
            } catch (JacksonException e) {
                throw new AssertionError(message, e);
            }
        }
    }

    private Browser() throws IOException {
        KernelAccess.requirePrograms("chromium");
        profile = Files.createTempDirectory("fastdp-browser");
        List<String> command = new ArrayList<>(List.of(
                "chromium",
                "--headless=new",
                "--remote-debugging-port=0",
                "--user-data-dir=" + profile,
                "--disable-gpu",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--disable-extensions",
                // Nothing but this machine has an address.
                "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"));
        if ("root".equals(System.getProperty("user.name"))) {
            command.add("--no-sandbox"); // it does not start otherwise, and opens our own page only
        }
        command.add("about:blank");
        try {
            process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(profile.resolve("log").toFile())
                    .start();
        } catch (IOException e) {
            throw new IOException("install the browser, 'apt-get install chromium': " + e.getMessage(), e);
        }
        socket = join(HttpClient.newHttpClient().newWebSocketBuilder().buildAsync(awaitAddress(), wire));
    }

    /** Starts it. */
    public static Browser start() throws IOException {
        Browser browser = new Browser();
        String target = browser.call("Target.createTarget", Map.of("url", "about:blank"))
                .path("targetId")
                .asString();
        browser.session = browser.call("Target.attachToTarget", Map.of("targetId", target, "flatten", true))
                .path("sessionId")
                .asString();
        for (String domain : List.of("Page", "Network", "Runtime", "Log")) {
            browser.call(domain + ".enable", Map.of());
        }
        return browser;
    }

    private URI awaitAddress() throws IOException {
        Path file = profile.resolve("DevToolsActivePort");
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        while (process.isAlive() && System.nanoTime() < deadline) {
            List<String> lines = Files.exists(file) ? Files.readAllLines(file) : List.of();
            if (lines.size() == 2) {
                return URI.create("ws://127.0.0.1:" + lines.get(0) + lines.get(1));
            }
            pause();
        }
        throw new IOException("the browser does not start: " + Files.readString(profile.resolve("log")));
    }

    private static void pause() {
        try {
            TimeUnit.MILLISECONDS.sleep(20);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static <T> T join(CompletableFuture<T> future) {
        try {
            return future.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException | ExecutionException | TimeoutException e) {
            throw new AssertionError(e);
        }
    }

    /** A command of the protocol and its result. */
    JsonNode call(String method, Map<String, ?> parameters) {
        int id = calls.incrementAndGet();
        ObjectNode message = JSON.createObjectNode().put("id", id).put("method", method);
        message.set("params", JSON.valueToTree(parameters));
        if (!session.isEmpty()) {
            message.put("sessionId", session);
        }
        CompletableFuture<JsonNode> answer = new CompletableFuture<>();
        wire.answers.put(id, answer);
        join(socket.sendText(message.toString(), true));
        JsonNode read = join(answer);
        if (read.has("error")) {
            throw new AssertionError(method + ": " + read.get("error"));
        }
        return read.path("result");
    }

    /** Opens a page and waits until its scripts have run; what was heard before is forgotten. */
    public void open(URI address) {
        wire.events.clear();
        call("Page.navigate", Map.of("url", address.toString()));
        await("document.readyState === 'complete' && location.href === " + JSON.valueToTree(address.toString()));
    }

    /** The value of an expression; of a promise what it comes to. */
    public JsonNode evaluate(String expression) {
        JsonNode result =
                call("Runtime.evaluate", Map.of("expression", expression, "returnByValue", true, "awaitPromise", true));
        if (result.has("exceptionDetails")) {
            throw new AssertionError(expression + ": " + result.get("exceptionDetails"));
        }
        return result.path("result").path("value");
    }

    /** Waits until an expression is true. */
    public void await(String expression) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        while (!evaluate(expression).asBoolean()) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError("never true: " + expression);
            }
            pause();
        }
    }

    /** Makes the window so large, and dark or not. */
    void emulateScreen(int width, int height, boolean dark) {
        call(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", width < 500));
        call(
                "Emulation.setEmulatedMedia",
                Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", dark ? "dark" : "light"))));
    }

    /** @param character that the key stands for */
    void press(String key, char character) {
        for (String type : List.of("keyDown", "keyUp")) {
            call(
                    "Input.dispatchKeyEvent",
                    Map.of(
                            "type",
                            type,
                            "key",
                            key,
                            "code",
                            key,
                            "text",
                            type.equals("keyDown") ? String.valueOf(character) : "",
                            "windowsVirtualKeyCode",
                            (int) character));
        }
    }

    /** Events of these kinds since the page was opened. */
    List<JsonNode> events(String... methods) {
        List<String> wanted = List.of(methods);
        return wire.events.stream()
                .filter(event -> wanted.contains(event.path("method").asString()))
                .map(event -> event.path("params"))
                .toList();
    }

    /** What the window shows, as WebP. */
    byte[] picture() {
        String data = call("Page.captureScreenshot", Map.of("format", "webp", "quality", 80))
                .path("data")
                .asString();
        return Base64.getDecoder().decode(data);
    }

    @Override
    public void close() throws IOException {
        session = "";
        try {
            call("Browser.close", Map.of());
            process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            process.destroyForcibly();
            remove(profile);
        }
    }

    private static void remove(Path folder) throws IOException {
        Files.walkFileTree(folder, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                Files.deleteIfExists(file);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path directory, IOException failure) throws IOException {
                Files.deleteIfExists(directory);
                return FileVisitResult.CONTINUE;
            }
        });
    }
}
