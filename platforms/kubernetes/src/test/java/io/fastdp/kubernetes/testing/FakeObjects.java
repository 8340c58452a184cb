package io.fastdp.kubernetes.testing;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The objects of a {@link FakeApiServer}, with their uids, versions and change history. Guarded by the server's lock.
 */
final class FakeObjects {
    /** A real server also compacts its history. A watch that resumes from an older version must list again. */
    private static final int KEPT_CHANGES = 2000;

    /** By resource, such as {@code pods}, then by namespace and name. */
    private final Map<String, SortedMap<String, Map<String, Object>>> present = new TreeMap<>();

    private final List<Change> changes = new ArrayList<>();
    /** The rest of unfinished lists, by the token with which they continue. */
    private final Map<String, Page> pages = new TreeMap<>();

    private long revision = 1;
    private long oldest;

    /** A change after which the cluster has this revision. */
    record Change(String resource, long revision, String type, Map<String, Object> object) {
        Map<String, Object> event() {
            Map<String, Object> event = new LinkedHashMap<>();
            event.put("type", type);
            event.put("object", object);
            return event;
        }
    }

    /** The objects at a revision that are still to be listed. */
    private record Page(long revision, List<Map<String, Object>> objects) {}

    static String key(String namespace, String name) {
        return namespace + "/" + name;
    }

    /** Adds an object, or changes the one of its name. */
    Change put(String resource, Map<String, Object> object) {
        Map<String, Object> metadata = JsonTrees.object(object, "metadata");
        String key = key(JsonTrees.text(metadata, "namespace"), JsonTrees.text(metadata, "name"));
        Optional<Map<String, Object>> before = get(resource, key);
        revision++;
        String uid = before.map(known -> JsonTrees.text(JsonTrees.object(known, "metadata"), "uid"))
                .orElse(new UUID(0, revision).toString());
        Map<String, Object> stored = identified(object, uid);
        all(resource).put(key, stored);
        return noted(new Change(resource, revision, before.isPresent() ? "MODIFIED" : "ADDED", stored));
    }

    /** Removes an object; empty if there is none. */
    Optional<Change> delete(String resource, String key) {
        return Optional.ofNullable(all(resource).remove(key)).map(object -> {
            revision++;
            String uid = JsonTrees.text(JsonTrees.object(object, "metadata"), "uid");
            return noted(new Change(resource, revision, "DELETED", identified(object, uid)));
        });
    }

    private Change noted(Change change) {
        changes.add(change);
        if (changes.size() > KEPT_CHANGES) {
            oldest = changes.remove(0).revision();
        }
        return change;
    }

    /** The object with the current version, and with its metadata first, as a server sends it. */
    private Map<String, Object> identified(Map<String, Object> object, String uid) {
        Map<String, Object> given = JsonTrees.object(object, "metadata");
        Map<String, Object> metadata = new LinkedHashMap<>();
        for (String field : List.of("name", "namespace")) {
            if (given.containsKey(field)) {
                metadata.put(field, given.get(field));
            }
        }
        metadata.put("uid", uid);
        metadata.put("resourceVersion", version());
        given.forEach(metadata::putIfAbsent);
        Map<String, Object> identified = new LinkedHashMap<>();
        identified.put("metadata", metadata);
        object.forEach(identified::putIfAbsent);
        return identified;
    }

    Optional<Map<String, Object>> get(String resource, String key) {
        return Optional.ofNullable(all(resource).get(key));
    }

    Collection<Map<String, Object>> present(String resource) {
        return List.copyOf(all(resource).values());
    }

    /** @param selector has the form {@code key=value} */
    List<Map<String, Object>> labelled(String resource, String namespace, String selector) {
        return present(resource).stream()
                .filter(object -> {
                    Map<String, Object> metadata = JsonTrees.object(object, "metadata");
                    return JsonTrees.text(metadata, "namespace").equals(namespace)
                            && JsonTrees.object(metadata, "labels").entrySet().stream()
                                    .anyMatch(label -> selector.equals(label.getKey() + "=" + label.getValue()));
                })
                .toList();
    }

    private SortedMap<String, Map<String, Object>> all(String resource) {
        return present.computeIfAbsent(resource, name -> new TreeMap<>());
    }

    String version() {
        return String.valueOf(revision);
    }

    /** Changes of a resource; empty if they are forgotten. */
    Optional<List<Change>> since(String resource, long version) {
        return version < oldest
                ? Optional.empty()
                : Optional.of(changes.stream()
                        .filter(change -> change.resource().equals(resource) && change.revision() > version)
                        .toList());
    }

    /** The last changes of all resources. */
    List<Change> last(int count) {
        return List.copyOf(changes.subList(Math.max(0, changes.size() - count), changes.size()));
    }

    /** Forgets all changes and unfinished lists. */
    void compact() {
        changes.clear();
        pages.clear();
        oldest = ++revision;
    }

    /**
     * A part of a list. All parts show the same revision.
     *
     * @param token of the part before; empty for the first
     * @return empty if that revision is forgotten
     */
    Optional<Map<String, Object>> list(String resource, int limit, String token) {
        Page page = token.isEmpty() ? new Page(revision, List.copyOf(present(resource))) : pages.get(token);
        if (page == null) {
            return Optional.empty();
        }
        int count = Math.min(limit, page.objects().size());
        Map<String, Object> metadata = new LinkedHashMap<>();
        metadata.put("resourceVersion", String.valueOf(page.revision()));
        if (count < page.objects().size()) {
            List<Map<String, Object>> left =
                    page.objects().subList(count, page.objects().size());
            String next = resource + "-" + page.revision() + "-" + left.size();
            pages.put(next, new Page(page.revision(), left));
            metadata.put("continue", next);
            metadata.put("remainingItemCount", left.size());
        }
        Map<String, Object> list = new LinkedHashMap<>();
        list.put("kind", "List");
        list.put("metadata", metadata);
        list.put("items", page.objects().subList(0, count));
        return Optional.of(list);
    }
}
