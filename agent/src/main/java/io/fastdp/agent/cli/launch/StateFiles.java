package io.fastdp.agent.cli.launch;

import io.fastdp.agent.kubernetes.ServiceRangeDiscovery;
import io.fastdp.controller.state.StateJournal;
import io.fastdp.guard.SourceGuard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The agent's state files under {@code --db-prefix}, such as its IPAM journal, DNS records and event log.
 *
 * @param prefix the value of {@code --db-prefix}
 */
public record StateFiles(String prefix) {
    private static final String JOURNAL = "ipam.journal";
    private static final String EXPOSED = "exposed";
    private static final List<String> FILES = List.of(
            JOURNAL,
            JOURNAL + ".old",
            JOURNAL + ".damaged",
            JOURNAL + ".lock",
            EXPOSED,
            EXPOSED + ".old",
            EXPOSED + ".damaged",
            SourceGuard.FILE,
            SourceGuard.FILE + ".old",
            SourceGuard.FILE + ".damaged",
            "names",
            "names.old",
            "names.damaged",
            "dns-port-conflicts",
            "boot-id",
            "former-range",
            KubeadmNetwork.FILE,
            ServiceRangeDiscovery.FILE,
            ServiceRangeDiscovery.FILE + ".old",
            "no-host-rules",
            "events",
            "events.damaged");
    /** The name of Weave Net's database, after the prefix. */
    static final String WEAVE_DATABASE = "data.db";

    /** Returns the IPAM journal, if it exists. */
    public Optional<Path> ipamJournal() {
        return Optional.of(Path.of(prefix + JOURNAL)).filter(Files::exists);
    }

    /** Returns Weave Net's database, if it exists. The next agent would import the ring from it. */
    public Optional<Path> weaveDatabase() {
        return Optional.of(Path.of(prefix + WEAVE_DATABASE)).filter(Files::exists);
    }

    /**
     * Removes all state files, including Weave Net's database and the saved forwarding state.
     *
     * @throws IOException with a message for the operator
     */
    public void removeAll() throws IOException {
        remove();
        for (String other :
                List.of(WEAVE_DATABASE, "state.json", "state.json.old", "state.json" + StateJournal.SUFFIX)) {
            Files.deleteIfExists(Path.of(prefix + other));
        }
    }

    /**
     * Removes fastdp's address, DNS and event files.
     *
     * @return their paths
     * @throws IOException with a message for the operator
     */
    public List<String> remove() throws IOException {
        List<String> removed = new ArrayList<>();
        for (String name : FILES) {
            Path file = Path.of(prefix + name);
            try {
                if (Files.deleteIfExists(file)) {
                    removed.add(file.toString());
                }
            } catch (IOException e) {
                throw new IOException("cannot remove " + file + ": " + e, e);
            }
        }
        return removed;
    }
}
