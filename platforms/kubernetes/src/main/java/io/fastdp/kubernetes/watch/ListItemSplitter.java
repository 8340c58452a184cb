package io.fastdp.kubernetes.watch;

import io.fastdp.base.json.JsonField;
import io.fastdp.kubernetes.objects.ObjectList;
import java.io.ByteArrayOutputStream;
import java.io.IOException;

/**
 * Splits a streamed Kubernetes list response into its items, so the whole list is never held in memory. It finds the
 * end of an item by counting the brackets outside JSON strings, and validates nothing else. It can therefore get past a
 * malformed item whose brackets are balanced. Not thread-safe.
 */
final class ListItemSplitter {
    private static final int MAX_ENVELOPE_SIZE = 1 << 16;
    private static final int IN_LIST = 2;

    private final ObjectParser items;
    /** The enclosing object, with its item array left empty. */
    private final ByteArrayOutputStream envelope = new ByteArrayOutputStream();

    private int depth;
    private boolean isInList;
    private boolean isInString;
    private boolean isEscaped;

    ListItemSplitter(ObjectParser items) {
        this.items = items;
    }

    /** Reads the next bytes of the response. */
    void read(byte[] octets, int count) {
        int from = 0;
        for (int i = 0; i < count; i++) {
            byte octet = octets[i];
            boolean isBegin = false;
            if (isInString) {
                isInString = isEscaped || octet != '"';
                isEscaped = !isEscaped && octet == '\\';
            } else if (octet == '"') {
                isInString = true;
            } else if (octet == '{' || octet == '[') {
                depth++;
                if (depth == IN_LIST) {
                    isInList = octet == '[';
                    isBegin = true;
                } else if (depth == IN_LIST + 1) {
                    from = i;
                }
            } else if (octet == '}' || octet == ']') {
                depth--;
                if (isInList && depth == IN_LIST) {
                    items.read(octets, from, i + 1);
                    items.end();
                }
            }
            if ((!isInList || depth < IN_LIST || isBegin) && envelope.size() < MAX_ENVELOPE_SIZE) {
                envelope.write(octet);
            }
        }
        if (isInList && depth > IN_LIST) {
            items.read(octets, from, count);
        }
    }

    /**
     * The metadata of the completed list.
     *
     * @throws IOException if the response is incomplete or not a list
     */
    ObjectList.Metadata metadata() throws IOException {
        ObjectList.Metadata metadata = JsonField.parse(envelope.toByteArray())
                .asLenient(ObjectList.class)
                .metadata();
        if (metadata.resourceVersion().isEmpty()) {
            throw new IOException("it is not a list");
        }
        return metadata;
    }
}
