package io.fastdp.controller.attach;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.LinkIndex;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AttachedContainersTest {
    private final List<String> told = new ArrayList<>();
    private final AttachedContainers list = new AttachedContainers(event -> {}, AddressOwnership.UNGUARDED);

    @BeforeEach
    void listen() {
        list.follow(all -> told.add(
                String.join(" ", all.stream().map(Attachment::hostLink).sorted().toList())));
    }

    @Test
    void theWholeListIsPublishedAtEachChange() throws IOException {
        list.search(() -> List.of(pod("a"), pod("b")));
        list.attached(pod("c"));
        list.detached("a");

        assertThat(told).containsExactly("a b", "a b c", "b c");
    }

    @Test
    void changeBeforeTheFirstSearchKeepsTheAdoptedContainers() {
        list.adopt(List.of(pod("a"), pod("b")));

        list.attached(pod("c"));

        assertThat(told).containsExactly("a b c");
    }

    @Test
    void aSearchFindsWhatWentByItself() throws IOException {
        list.attached(pod("a"));
        list.search(() -> List.of(pod("b")));

        assertThat(told).last().isEqualTo("b");
    }

    @Test
    void whatChangedDuringASearchIsKnownBetterThanByIt() throws IOException {
        list.attached(pod("old"));
        list.search(() -> {
            list.attached(pod("new"));
            list.detached("old");
            return List.of(pod("old"), pod("other"));
        });

        assertThat(told).last().isEqualTo("new other");
    }

    @Test
    void aSearchIsDiscardedIfALaterOneEndsFirst() throws IOException {
        list.search(() -> {
            list.attached(pod("new"));
            list.search(() -> List.of(pod("new")));
            return List.of(pod("old"));
        });

        assertThat(told).containsExactly("new", "new");
    }

    @Test
    void aSearchThatOverlapsAFailedAttachmentOmitsItsPort() throws IOException {
        list.beginAttachment("failed");
        list.search(() -> {
            list.endAttachment("failed");
            return List.of(pod("failed"), pod("other"));
        });

        assertThat(told).containsExactly("other");
    }

    @Test
    void aRepeatedAttachmentKeepsItsContainerInTheList() throws IOException {
        list.attached(pod("a"));
        list.beginAttachment("a");

        list.search(() -> List.of(pod("a")));

        assertThat(told).containsExactly("a", "a");
    }

    @Test
    void aSearchThatFailsChangesNothing() {
        list.attached(pod("a"));

        assertThatThrownBy(() -> list.search(() -> {
                    throw new IOException("no");
                }))
                .hasMessage("no");
        list.attached(pod("b"));

        assertThat(told).containsExactly("a", "a b");
    }

    private static Attachment pod(String hostLink) {
        return new Attachment(
                hostLink,
                new LinkIndex(7),
                MacAddress.of(2),
                Set.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }
}
