package io.fastdp.kubernetes.watch;

import com.google.common.collect.Comparators;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.kubernetes.api.ApiBackoff;
import io.fastdp.kubernetes.api.ApiException;
import io.fastdp.kubernetes.api.ApiServerClient;
import io.fastdp.kubernetes.api.ResponseListener;
import io.fastdp.kubernetes.objects.ApiStatus;
import io.fastdp.kubernetes.objects.ObjectList;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The list-and-watch loop for one Kubernetes resource type: lists its objects page by page, watches from that resource
 * version, and relists when the version has expired. Sends one request at a time. Confined to the watch thread.
 */
final class ResourceWatch implements ResponseListener, ObjectParser.Reader, Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(ResourceWatch.class);
    /** A watch that ends sooner than this is restarted with backoff. */
    private static final Duration SHORT_WATCH = Duration.ofSeconds(5);
    /** The longest silence of a working server, which sends a bookmark each minute or just before it ends the watch. */
    private static final Duration BOOKMARK_TIMEOUT = Duration.ofSeconds(90);

    /** How often the server is asked for a custom resource that it lacks. */
    private static final Duration DISCOVERY_INTERVAL = Duration.ofSeconds(15);

    private static final String UNIDENTIFIED = "it has no name, uid or version";

    private final ApiServerClient api;
    private final ScheduledExecutorService thread;
    private final WatchedResource resource;
    private final ClusterWatch.Limits limits;
    private final KnownObjects known;
    private final WatchAvailability availability;
    private final ApiBackoff backoff =
            new ApiBackoff(() -> ThreadLocalRandom.current().nextDouble());
    /** For the later pages of a list, which must all arrive before their token expires. Each page resets it. */
    private final ApiBackoff pageBackoff =
            new ApiBackoff(() -> ThreadLocalRandom.current().nextDouble());

    private final byte[] octets = new byte[1 << 14];

    /** The version from which to watch; empty if all objects must be listed first. */
    private String version = "";
    /** The token of the next page of the list; empty for the first one. */
    private String next = "";

    private String apiVersion = "v1";
    /** For a custom resource, the API versions that the latest discovery has found and that were not tried yet. */
    private final Queue<String> untried = new ArrayDeque<>();

    /** The answer about a custom resource after which a {@link ServerProbe} has succeeded. */
    private Answer probedAfter = Answer.NONE;

    private ObjectParser parser;
    private ListItemSplitter items;
    /** Cancels the current response; null between requests. */
    private @Nullable Closeable response;
    /** The scheduled retry, or the next check for a stalled response. */
    private @Nullable Future<?> pending;

    private long startNanos;
    private long lastDataNanos;
    /** The source address towards the server when the request started. */
    private String ownAddress = "";

    private boolean isStarted;
    private boolean hasEvents;
    private boolean hasBookmarks;
    private long skipped;

    /** The answers that count only if the server repeats them after a successful probe. */
    private enum Answer {
        NONE,
        ABSENT,
        FORBIDDEN
    }

    /** Sends no request yet. */
    ResourceWatch(
            ApiServerClient api,
            ScheduledExecutorService thread,
            ClusterWatch.Limits limits,
            WatchedResource resource,
            WatchListener listener) {
        this.api = api;
        this.thread = thread;
        this.limits = limits;
        this.resource = resource;
        this.known = new KnownObjects(listener);
        this.availability = new WatchAvailability(resource, known);
        this.parser = parser();
        this.items = new ListItemSplitter(parser);
    }

    private ObjectParser parser() {
        return new ObjectParser(
                limits.maxObjectSize(), isListing() ? resource.itemFields() : resource.eventFields(), this);
    }

    void begin() {
        relist();
        sendRequest();
    }

    private boolean isListing() {
        return version.isEmpty();
    }

    private void relist() {
        version = "";
        next = "";
    }

    private boolean isAtFirstPage() {
        return isListing() && next.isEmpty();
    }

    /** Each list of a custom resource begins with a discovery, because its definition may have changed. */
    private void sendRequest() {
        if (resource.isCustom() && isAtFirstPage()) {
            VersionDiscovery discovery = new VersionDiscovery(resource, this::discovered, this::failed);
            send(discovery.what(), discovery.path(), "application/json", discovery);
        } else {
            listOrWatch();
        }
    }

    private void discovered(List<String> versions) {
        stop();
        untried.clear();
        untried.addAll(versions);
        tryNextVersion();
    }

    private void tryNextVersion() {
        if (!untried.isEmpty()) {
            apiVersion = untried.remove();
            listOrWatch();
            return;
        }
        if (probedAfter != Answer.ABSENT) {
            probe(Answer.ABSENT);
            return;
        }
        known.beginList();
        known.endList();
        availability.watching();
        backoff.reset();
        schedule(Comparators.min(DISCOVERY_INTERVAL, limits.watchTime()), this::sendRequest);
    }

    /** Repeats the request that got this answer, once the server has shown that it works. */
    private void probe(Answer answer) {
        probedAfter = Answer.NONE;
        Runnable onSuccess = () -> {
            stop();
            probedAfter = answer;
            sendRequest();
        };
        send(ServerProbe.WHAT, ServerProbe.TARGET, "application/json", new ServerProbe(onSuccess, this::probeFailed));
    }

    private void probeFailed(ApiException failure) {
        stop();
        availability.failed(failure, false);
        schedule(backoff.after(failure), this::sendRequest);
    }

    private void listOrWatch() {
        if (isAtFirstPage()) {
            known.beginList(); // each first page shows a new revision
        }
        String query = isListing()
                ? "limit=" + limits.pageSize() + (next.isEmpty() ? "" : "&continue=" + ApiServerClient.encoded(next))
                : "watch=true&allowWatchBookmarks=true&timeoutSeconds=" + watchSeconds() + "&resourceVersion="
                        + ApiServerClient.encoded(version);
        send(what(), resource.target(apiVersion) + query, resource.mediaType(isListing()), this);
    }

    private void send(String what, String target, String mediaType, ResponseListener listener) {
        parser = parser();
        items = new ListItemSplitter(parser);
        startNanos = System.nanoTime();
        lastDataNanos = startNanos;
        ownAddress = api.ownAddress();
        isStarted = false;
        hasEvents = false;
        hasBookmarks = false;
        response = api.stream(what, target, mediaType, task -> thread.execute(safe(task)), listener);
        schedule(limits.timeout(), this::checkStalled);
    }

    private String what() {
        return (isListing() ? "list " : "watch ") + resource.name();
    }

    /** Randomized, so that not all watches end at once. */
    private long watchSeconds() {
        long limit = limits.watchTime().toSeconds();
        return Math.max(1, limit - ThreadLocalRandom.current().nextLong(limit / 2 + 1));
    }

    private void schedule(Duration delay, Runnable task) {
        try {
            pending = thread.schedule(safe(task), delay.toMillis(), TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("The watch has stopped");
        }
    }

    /** Logs a task's exceptions and relists; the executor would drop them silently. */
    private Runnable safe(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                LOG.error("Watching the cluster failed with an internal error; relisting", e);
                stop();
                relist();
                schedule(backoff.next(), this::sendRequest);
            }
        };
    }

    private void checkStalled() {
        Duration silence = Duration.ofNanos(System.nanoTime() - lastDataNanos);
        Duration limit = limits.timeout().plus(isStarted && !isListing() ? limits.watchTime() : Duration.ZERO);
        if (!api.ownAddress().equals(ownAddress)) {
            failed(ApiException.noResponse(what(), new IOException("this host's address is no longer " + ownAddress)));
        } else if (silence.compareTo(hasBookmarks && BOOKMARK_TIMEOUT.compareTo(limit) < 0 ? BOOKMARK_TIMEOUT : limit)
                < 0) {
            schedule(limits.timeout(), this::checkStalled);
        } else {
            failed(ApiException.noResponse(what(), new IOException("no data for " + silence.toMillis() + " ms")));
        }
    }

    @Override
    public void started() {
        lastDataNanos = System.nanoTime();
        isStarted = true;
        if (!isListing()) {
            availability.watching();
        }
    }

    @Override
    public void read(ByteBuffer part) {
        while (part.hasRemaining() && response != null) {
            int count = Math.min(part.remaining(), octets.length);
            part.get(octets, 0, count);
            if (isListing()) {
                items.read(octets, count);
            } else {
                parser.readLines(octets, count);
            }
        }
        lastDataNanos = System.nanoTime(); // listeners may have taken long
    }

    @Override
    public void ended() {
        stop();
        if (isListing()) {
            endPage();
        } else if (isShort()) {
            schedule(backoff.next(), this::sendRequest);
        } else {
            backoff.reset();
            if (!hasEvents) {
                // A working server would have sent a bookmark. One restored from an old backup sends nothing either.
                relist();
            }
            sendRequest();
        }
    }

    private boolean isShort() {
        return System.nanoTime() - startNanos < SHORT_WATCH.toNanos();
    }

    private void endPage() {
        ObjectList.Metadata metadata;
        try {
            metadata = items.metadata();
        } catch (IOException e) {
            failed(ApiException.unreadable(what(), e));
            return;
        }
        availability.listSucceeded();
        pageBackoff.reset();
        probedAfter = Answer.NONE;
        next = metadata.next();
        if (next.isEmpty()) {
            version = metadata.resourceVersion();
            known.endList();
        }
        sendRequest();
    }

    @Override
    public void failed(ApiException failure) {
        stop();
        if (resource.isCustom() && failure.isNotFound()) {
            if (isAtFirstPage()) {
                tryNextVersion();
            } else {
                relist();
                schedule(backoff.next(), this::sendRequest);
            }
            return;
        }
        if (resource.isOptional() && failure.isNotFound()) {
            // This lasts until the cluster is upgraded.
            LOG.debug("{}; retrying later", failure.getMessage());
            relist();
            schedule(limits.watchTime(), this::sendRequest);
        } else if (resource.isCustom() && failure.isForbidden() && isListing() && probedAfter != Answer.FORBIDDEN) {
            probe(Answer.FORBIDDEN);
        } else {
            retry(failure);
        }
    }

    private void retry(ApiException failure) {
        if (!failure.isForbidden()) {
            probedAfter = Answer.NONE; // the server may be restarting
        }
        if (!isListing() && !isShort()) {
            backoff.reset();
        }
        boolean isExpected = (failure.isGone() && !isListing()) || (failure.isForbidden() && resource.isOptional());
        if (isExpected) {
            LOG.debug("{}; retrying", failure.getMessage());
        }
        boolean isLasting = isExpected || availability.failed(failure, failure.isForbidden());
        // A role that may not watch may still permit lists.
        if (isListing() ? failure.endsList() : failure.isGone() || (isLasting && failure.isForbidden())) {
            relist();
        }
        schedule((next.isEmpty() ? backoff : pageBackoff).after(failure), this::sendRequest);
    }

    @Override
    public void object(JsonField fields) {
        if (response == null) {
            return; // left over from a cancelled response
        }
        if (!isListing()) {
            event(fields.asLenient(Event.class));
            return;
        }
        ClusterObject object = ClusterObject.of(fields);
        if (object.isIdentified()) {
            known.put(object);
        } else {
            skip(object, UNIDENTIFIED);
        }
    }

    /** The object is of the watched kind, or a Status if the type is {@code ERROR}. */
    private record Event(String type, JsonField object) implements JsonRecord {}

    private void event(Event event) {
        ClusterObject object = ClusterObject.of(event.object());
        boolean isOld = isOlder(object.version(), version);
        hasEvents = true;
        switch (event.type()) {
            case "ERROR" -> {
                ApiStatus status = object.as(ApiStatus.class);
                failed(ApiException.refused(
                        what(), status.code() <= 0 ? 500 : status.code(), status.message(), Optional.empty()));
                return;
            }
            case "BOOKMARK" -> hasBookmarks = true;
            case "DELETED" -> delete(object, UNIDENTIFIED);
            default -> {
                if (!object.isIdentified()) {
                    skip(object, UNIDENTIFIED);
                } else if (!isOld) {
                    known.put(object);
                } else if (!known.has(object)) {
                    // Happens only with a server that was restored from an old backup.
                    failed(gone("events arrived out of order"));
                    return;
                }
            }
        }
        if (!isOld) {
            version = object.version();
        }
    }

    /** Compares versions that are numbers; others have no known order. */
    static boolean isOlder(String version, String than) {
        if (!version.matches("\\d*") || !than.matches("\\d*")) {
            return false;
        }
        return version.length() == than.length() ? version.compareTo(than) < 0 : version.length() < than.length();
    }

    @Override
    public void unreadable(JsonField partial, String why) {
        if (response == null) {
            return;
        }
        Event event = partial.asLenient(Event.class);
        ClusterObject object = ClusterObject.of(isListing() ? partial : event.object());
        if (event.type().equals("DELETED")) {
            delete(object, why);
        } else {
            skip(object, why);
        }
    }

    /** Reports a deletion, for which name and uid suffice. Without them all objects are listed again. */
    private void delete(ClusterObject object, String why) {
        if (object.isIdentified()) {
            known.delete(object.name(), object.uid());
        } else {
            failed(gone("a deletion cannot be parsed because " + why));
        }
    }

    private ApiException gone(String why) {
        return ApiException.refused(what(), 410, why, Optional.empty());
    }

    private void skip(ClusterObject object, String why) {
        skipped++;
        known.keep(object);
        LOG.warn("{}: skipped \"{}\" because {}; {} so far", what(), object.name(), why, skipped);
        known.notifyListener(listener -> listener.skipped(object.name(), why));
    }

    private void stop() {
        Future<?> task = pending;
        if (task != null) {
            task.cancel(false);
        }
        Closeable present = response;
        response = null;
        if (present != null) {
            try {
                present.close();
            } catch (IOException e) {
                LOG.debug("Closing a response failed: {}", e.toString());
            }
        }
    }

    @Override
    public void close() {
        stop();
    }
}
