package io.fastdp.netlink.nft;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.TestNamespace;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Events of the running kernel about changes in a network namespace for each test. */
class NftEventsKernelTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final TableName NAME = new TableName(NftFamily.INET, "own");
    private static final TableChanges TABLE = new TableChanges(NAME);

    private TestNamespace host;
    private NftEvents events;
    private NftNetlink nft;

    @BeforeEach
    void open() throws IOException {
        host = TestNamespace.create();
        nft = host.nftables();
        events = NftEvents.open(host.kernel());
        nft.commit(List.of(TABLE.addTable()));
        assertThat(next()).isInstanceOf(NftEvent.Changed.class);
    }

    @AfterEach
    void close() {
        if (events != null) {
            events.close();
            nft.close();
            host.close();
        }
    }

    private NftEvent next() throws IOException {
        List<NftEvent> received = List.of();
        while (received.isEmpty()) {
            received = events.receive(LONG);
        }
        assertThat(received).hasSize(1);
        return received.get(0);
    }

    @Test
    void aTransactionIsOneEventThatNamesTablesAndProgram() throws IOException {
        host.run(
                "nft",
                "add table ip6 other; add chain inet own x; add rule inet own x accept; add set inet own s { type mark; }");
        assertThat(next()).isInstanceOfSatisfying(NftEvent.Changed.class, event -> {
            assertThat(event.tables()).isEqualTo(Set.of(NAME, new TableName(NftFamily.IP6, "other")));
            assertThat(event.program()).isEqualTo("nft");
            assertThat(event.requester()).isNotEqualTo(nft.portId());
        });

        host.run("nft", "flush", "ruleset");
        assertThat(next())
                .isInstanceOfSatisfying(
                        NftEvent.Changed.class,
                        event -> assertThat(event.tables()).contains(NAME));
    }

    @Test
    void ownChangesAreReported() throws IOException {
        int generation = nft.commit(List.of(TABLE.addChain(NftChain.of("one"))), nft.generation());

        assertThat(next()).isInstanceOfSatisfying(NftEvent.Changed.class, event -> {
            assertThat(event.requester()).isEqualTo(nft.portId());
            assertThat(event.generation()).isEqualTo(generation);
        });
    }

    @Test
    @Tag("slow")
    void lostEventsAreReported() throws IOException {
        NftSet marks = NftSet.of("marks", FieldType.MARK);
        List<NftElement> many = new ArrayList<>();
        IntStream.range(0, 300_000).forEach(i -> many.add(NftElement.of(FieldValue.u32(i))));
        nft.commit(List.of(TABLE.addSet(marks), TABLE.addElements(marks, many)));

        assertThat(next()).isEqualTo(new NftEvent.EventsLost());
        nft.commit(List.of(TABLE.deleteSet(marks.name())));
        assertThat(next()).isInstanceOf(NftEvent.Changed.class);
    }
}
