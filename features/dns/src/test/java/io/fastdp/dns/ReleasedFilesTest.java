package io.fastdp.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.ipam.address.Cidr;
import io.fastdp.mesh.peer.PeerName;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads the DNS state files that the release 290da586 wrote. */
class ReleasedFilesTest {
    private static final PeerName SELF = PeerName.of(1);
    private static final String RECORDED_BOOT = "6f1c2a34-9b7d-4e58-a0c3-5d2e8f41b769";
    private static final InetSocketAddress IPV4_PORT = new InetSocketAddress("172.17.0.1", 53);

    @TempDir
    private Path folder;

    private long now;

    @Test
    void namesKeepTheirVersionsAndTombstones() throws IOException {
        NameStateFile.Content read = new NameStateFile(prefixWith("names")).read(SELF);

        assertThat(read.entries())
                .containsExactlyInAnyOrder(
                        entry("web", "web", "10.32.0.2", 0, 0),
                        entry("web", "web", "10.33.0.1", 0, 0),
                        entry("db.prod", "db", "10.34.0.7", 0, 0),
                        entry("other", "weave:extern", "10.32.0.1", 1, 1_798_452_580),
                        entry("removed", "old", "10.32.0.1", 1, 1_798_452_580));
    }

    @Test
    void portConflictsApplyAfterAReboot() throws IOException {
        PortConflicts read =
                new PortConflicts(prefixWith("dns-port-conflicts"), "another boot", () -> Duration.ofNanos(now));

        now += PortConflicts.GRACE.toNanos();

        assertThat(read.conflict(IPV4_PORT)).isPresent();
        assertThat(read.conflict(new InetSocketAddress("fd00::1", 5353))).isPresent();
    }

    @Test
    void portConflictsOfTheSameBootEndAfterTheGracePeriod() throws IOException {
        PortConflicts read =
                new PortConflicts(prefixWith("dns-port-conflicts"), RECORDED_BOOT, () -> Duration.ofNanos(now));

        assertThat(read.conflict(IPV4_PORT)).isPresent();
        now += PortConflicts.GRACE.toNanos();
        assertThat(read.conflict(IPV4_PORT)).isEmpty();
    }

    private String prefixWith(String file) throws IOException {
        Files.copy(Path.of("src/test/resources/released/290da586", file), folder.resolve(file));
        return folder + "/";
    }

    private static NameEntry entry(String name, String container, String address, long version, long tombstone) {
        return new NameEntry(name + ".weave.local.", SELF, container, Cidr.parseAddress(address), version, tombstone);
    }
}
