package io.fastdp.controller.names;

import io.fastdp.controller.state.StateFile;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.kubernetes.api.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This node's names in a file, so that a restart of the agent withdraws none. Confined to one thread at a time. */
final class SavedNames {
    /** What follows the prefix in the file's name. */
    private static final String FILE = "names";

    private static final int VERSION = 1;
    private static final Logger LOG = LoggerFactory.getLogger(SavedNames.class);

    private final StateFile file;

    SavedNames(String dbPrefix) {
        file = new StateFile(Path.of(dbPrefix + FILE));
    }

    void restore(NameTable table) {
        Optional<byte[]> content = file.read();
        try {
            Map<String, Object> saved = content.isPresent() ? Json.read(content.get()) : Map.of();
            for (Map<String, Object> each : Json.objects(saved, "names")) {
                String name = Json.text(each, "name");
                if (!DomainNames.isValid(name)) {
                    throw new IOException("\"" + name + "\" is no name");
                }
                table.add(name, Json.text(each, "container"), Cidr.parseAddress(Json.text(each, "address")));
            }
        } catch (IOException | IllegalArgumentException e) {
            file.reject(String.valueOf(e.getMessage()));
        }
    }

    void save(List<NameEntry> own) {
        List<Map<String, String>> names = own.stream()
                .map(each -> Map.of(
                        "name",
                        each.hostname(),
                        "container",
                        each.container(),
                        "address",
                        each.address().getHostAddress()))
                .toList();
        try {
            file.write(Json.write(Map.of("version", Json.numeral(VERSION), "names", names)));
        } catch (IOException e) {
            LOG.warn("Names are not saved in {}; a restart loses those of 'dns-add': {}", file.path(), e.getMessage());
        }
    }
}
