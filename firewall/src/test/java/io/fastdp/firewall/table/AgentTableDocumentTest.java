package io.fastdp.firewall.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.nft.TableName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AgentTableDocumentTest {
    /** The first cell of a row names one table, or two that differ only in their family. */
    private static final Pattern ROW = Pattern.compile("(?m)(?:^\\| |\\G, )`(\\w+ fastdp[\\w-]*)`");

    @Test
    void manualListsExactlyTheRegisteredTables() throws IOException {
        String page = Files.readString(Path.of("../docs/reference/node.md"));
        List<String> registered = Stream.of(AgentTable.values())
                .flatMap(table -> table.names().stream())
                .map(TableName::toString)
                .toList();

        assertThat(ROW.matcher(page).results().map(row -> row.group(1)))
                .containsExactlyInAnyOrderElementsOf(registered);
    }
}
