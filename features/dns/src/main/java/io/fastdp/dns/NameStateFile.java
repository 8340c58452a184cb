package io.fastdp.dns;

import io.fastdp.base.file.AgentFile;
import io.fastdp.base.file.JsonListFile;
import io.fastdp.base.file.StateFile;
import io.fastdp.base.json.Json;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonLenient;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.text.DomainNames;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.mesh.peer.PeerName;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves the DNS entries that this node registered to a file, and reads them after a restart. The file keeps each
 * entry's version number and the tombstones of removed entries, so that other nodes accept the changes of a restarted
 * agent. Used by one thread at a time.
 *
 * <p>File format 1 has only the list {@code names}, without versions, and older agents treat every entry in it as live.
 * Format 2 therefore keeps tombstones in a separate list, so that old and new agents can read both formats.
 */
final class NameStateFile {

    private static final int FORMAT = 2;
    private static final Logger LOG = LoggerFactory.getLogger(NameStateFile.class);

    private final StateFile file;
    private final JsonListFile<NameEntry, NameEntry> lists;

    /**
     * The content of the file. Immutable.
     *
     * @param entries this node's entries, including tombstones
     * @param peersHaveNames whether other nodes had names, which an agent has to learn again after a restart
     */
    record Content(List<NameEntry> entries, boolean peersHaveNames) {
        static final Content EMPTY = new Content(List.of(), false);
    }

    private record Saved(
            @JsonLenient int version,
            List<SavedName> names,
            List<SavedName> removed,
            @JsonLenient boolean peersHaveNames)
            implements JsonRecord {}

    private record SavedName(
            String name, String container, String address, Optional<Long> version, Optional<Long> tombstone)
            implements JsonRecord {}

    NameStateFile(String dbPrefix) {
        file = new StateFile(AgentFile.NAMES.path(dbPrefix));
        lists = new JsonListFile<>(file, 2, each -> each.isLive() ? 0 : 1, NameStateFile::encode);
    }

    Content read(PeerName self) {
        Optional<byte[]> content = file.read();
        if (content.isEmpty()) {
            return Content.EMPTY;
        }
        try {
            Saved saved = JsonField.parse(content.get()).as(Saved.class);
            List<NameEntry> entries = Stream.concat(saved.names().stream(), saved.removed().stream())
                    .map(each -> entry(self, each))
                    .toList();
            return new Content(entries, saved.peersHaveNames());
        } catch (IOException | IllegalArgumentException e) {
            file.reject(String.valueOf(e.getMessage()));
            return Content.EMPTY;
        }
    }

    private static NameEntry entry(PeerName self, SavedName saved) {
        if (!DomainNames.isValid(saved.name())) {
            throw new IllegalArgumentException("\"" + saved.name() + "\" is not a valid DNS name");
        }
        return new NameEntry(
                saved.name(),
                self,
                saved.container(),
                Cidr.parseAddress(saved.address()),
                saved.version().orElse(0L),
                saved.tombstone().orElse(0L));
    }

    /** @param changes since the last call, as {@link NameTable#takeOwnChanges} returns them */
    void save(Map<NameEntry, Optional<NameEntry>> changes, boolean peersHaveNames) {
        try {
            lists.save(
                    List.of(
                            "{\"version\":" + FORMAT + ",\"names\":[",
                            "],\"removed\":[",
                            "],\"peersHaveNames\":" + peersHaveNames + "}"),
                    changes);
        } catch (IOException e) {
            LOG.warn(
                    "Cannot save DNS names to {}, so a restart will lose those added with 'dns-add': {}",
                    file.path(),
                    e.getMessage());
        }
    }

    private static byte[] encode(NameEntry entry) {
        return Json.write(new SavedName(
                entry.hostname(),
                entry.container(),
                entry.address().getHostAddress(),
                Optional.of(entry.version()),
                Optional.of(entry.tombstone())));
    }
}
