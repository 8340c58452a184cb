package io.fastdp.kubernetes.watch;

import io.fastdp.base.json.JsonField;
import io.fastdp.kubernetes.objects.JsonFieldFilter;
import io.fastdp.kubernetes.objects.JsonTreeBuilder;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.async.ByteArrayFeeder;

/**
 * An incremental JSON parser for the objects of a Kubernetes list or watch, which keeps only selected fields. The
 * caller marks the end of each object, so a malformed or oversized one does not affect the next. Not thread-safe.
 */
final class ObjectParser {
    /**
     * The parser is replaced regularly because it caches all field names, and a pod's managed fields contain its
     * address.
     */
    private static final int OBJECTS_PER_PARSER = 1000;

    /** Receives the parsed objects in order. */
    interface Reader {
        void object(JsonField fields);

        /**
         * Reports an object that cannot be parsed.
         *
         * @param partial the fields read so far
         */
        void unreadable(JsonField partial, String why);
    }

    private final int maxSize;
    private final JsonTreeBuilder object;
    private final Reader reader;
    private @Nullable JsonParser parser;
    private int length;
    private int count;
    private boolean isComplete;
    private String fault = "";

    /** @param maxSize the maximum size of an object in bytes */
    ObjectParser(int maxSize, JsonFieldFilter wanted, Reader reader) {
        this.maxSize = maxSize;
        this.object = new JsonTreeBuilder(wanted);
        this.reader = reader;
    }

    /** Reads the next bytes of the current object. */
    void read(byte[] octets, int from, int to) {
        if (from == to || !fault.isEmpty()) {
            return;
        }
        int more = Math.min(to - from, maxSize - length);
        length += more;
        try {
            JsonParser present = parser();
            ((ByteArrayFeeder) present.nonBlockingInputFeeder()).feedInput(octets, from, from + more);
            while (present.nextToken() != JsonToken.NOT_AVAILABLE) {
                isComplete = object.add(present);
            }
        } catch (IOException | JacksonException e) {
            fault = "it is malformed: "
                    + String.valueOf(e.getMessage()).lines().findFirst().orElse("");
        }
        if (more < to - from) {
            fault = "it is larger than " + maxSize + " bytes";
        }
    }

    /** Reads the next bytes of a watch, where each object is a line. */
    void readLines(byte[] octets, int count) {
        int from = 0;
        for (int i = 0; i < count; i++) {
            if (octets[i] == '\n') {
                read(octets, from, i);
                end();
                from = i + 1;
            }
        }
        read(octets, from, count);
    }

    private JsonParser parser() {
        JsonParser present = parser;
        if (present == null) {
            present = JsonTreeBuilder.FACTORY.createNonBlockingByteArrayParser(ObjectReadContext.empty());
            parser = present;
        }
        return present;
    }

    /** Ends the current object. */
    void end() {
        if (length == 0) {
            return;
        }
        if (fault.isEmpty() && !isComplete) {
            fault = "it is truncated";
        }
        JsonField fields = JsonField.root(object.take());
        String why = fault;
        length = 0;
        isComplete = false;
        fault = "";
        count++;
        if (!why.isEmpty() || count % OBJECTS_PER_PARSER == 0) {
            parser = null; // it may wait for the rest
        }
        if (why.isEmpty()) {
            reader.object(fields);
        } else {
            reader.unreadable(fields, why);
        }
    }
}
