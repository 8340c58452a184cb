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
    private final List<String> published = new ArrayList<>();
    private final AttachedContainers list = new AttachedContainers(event -> {}, AddressOwnership.UNGUARDED);

    @BeforeEach
    void listen() {
        list.follow(all -> published.add(
                String.join(" ", all.stream().map(Attachment::hostLink).sorted().toList())));
    }

    @Test
    void theWholeListIsPublishedAtEachChange() throws IOException {
        list.search(() -> List.of(pod("a"), pod("b")));
        list.attached(pod("c"));
        list.detached("a");

        assertThat(published).containsExactly("a b", "a b c", "b c");
    }

    @Test
    void changeBeforeTheFirstSearchKeepsTheAdoptedContainers() {
        list.adopt(List.of(pod("a"), pod("b")));

        list.attached(pod("c"));

        assertThat(published).containsExactly("a b c");
    }

    @Test
    void aSearchFindsWhatWentByItself() throws IOException {
        list.attached(pod("a"));
        list.search(() -> List.of(pod("b")));

        assertThat(published).last().isEqualTo("b");
    }

    @Test
    void whatChangedDuringASearchIsKnownBetterThanByIt() throws IOException {
        list.attached(pod("old"));
        list.search(() -> {
            list.attached(pod("new"));
            list.detached("old");
            return List.of(pod("old"), pod("other"));
        });

        assertThat(published).last().isEqualTo("new other");
    }

    @Test
    void aSearchIsDiscardedIfALaterOneEndsFirst() throws IOException {
        list.search(() -> {
            list.attached(pod("new"));
            list.search(() -> List.of(pod("new")));
            return List.of(pod("old"));
        });

        assertThat(published).containsExactly("new", "new");
    }

    @Test
    void aSearchThatOverlapsAFailedAttachmentOmitsItsPort() throws IOException {
        list.beginAttachment("failed");
        list.search(() -> {
            list.endAttachment("failed");
            return List.of(pod("failed"), pod("other"));
        });

        assertThat(published).containsExactly("other");
    }

    @Test
    void aRepeatedAttachmentKeepsItsContainerInTheList() throws IOException {
        list.attached(pod("a"));
        list.beginAttachment("a");

        list.search(() -> List.of(pod("a")));

        assertThat(published).containsExactly("a", "a");
    }

    @Test
    void aSearchThatFailsChangesNothing() {
        list.attached(pod("a"));

        assertThatThrownBy(() -> list.search(() -> {
                    throw new IOException("no");
                }))
                .hasMessage("no");
        list.attached(pod("b"));

        assertThat(published).containsExactly("a", "a b");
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
