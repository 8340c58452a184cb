package io.fastdp.kubernetes.watch;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A listener that keeps the reported objects, and checks that the calls are consistent. Thread-safe. */
final class RecordingListener implements WatchListener {
    private final Map<ObjectName, ClusterObject> objects = new HashMap<>();
    private final List<String> news = new ArrayList<>();
    private final List<String> contradictions = new ArrayList<>();
    private boolean isMistaken;

    @Override
    public synchronized void added(ClusterObject object) {
        if (isMistaken) {
            isMistaken = false;
            throw new IllegalStateException("as the test wishes");
        }
        note("added", object.name());
        expect(objects.put(object.name(), object) == null);
    }

    @Override
    public synchronized void changed(ClusterObject object) {
        note("changed", object.name());
        ClusterObject before = objects.put(object.name(), object);
        expect(before != null
                && before.uid().equals(object.uid())
                && !before.version().equals(object.version()));
    }

    @Override
    public synchronized void deleted(ObjectName name) {
        note("deleted", name);
        expect(objects.remove(name) != null);
    }

    @Override
    public synchronized void listed() {
        news.add("listed");
    }

    @Override
    public synchronized void skipped(ObjectName name, String why) {
        news.add("skipped " + name + ": " + why);
    }

    @Override
    public synchronized void disconnected(Instant since, String why) {
        news.add("away: " + why);
    }

    @Override
    public synchronized void reconnected() {
        news.add("back");
    }

    /** Makes the next call of {@link #added} throw. */
    synchronized void throwOnNextCall() {
        isMistaken = true;
    }

    private void note(String what, ObjectName name) {
        news.add(what + " " + name);
    }

    private void expect(boolean isSense) {
        if (!isSense) {
            contradictions.add(news.get(news.size() - 1));
        }
    }

    /** The calls that contradicted earlier ones. */
    synchronized List<String> contradictions() {
        return List.copyOf(contradictions);
    }

    /** All calls, in order. */
    synchronized List<String> news() {
        return List.copyOf(news);
    }

    /** Versions of the objects, by namespace and name. */
    synchronized Map<String, String> versions() {
        Map<String, String> versions = new TreeMap<>();
        objects.forEach((name, object) -> versions.put(name.toString(), object.version()));
        return versions;
    }
}
