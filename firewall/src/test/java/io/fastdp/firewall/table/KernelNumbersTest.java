package io.fastdp.firewall.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import io.fastdp.firewall.table.AgentMark.Kind;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.TableName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the registered marks, hook priorities and channels with each other, with the manual and with the C headers. */
class KernelNumbersTest {
    /** The bits of portmap and kube-proxy. */
    private static final int FOREIGN_BITS = 0xe000;

    @Test
    void noBitOfAMarkHasTwoMeanings() {
        for (Kind kind : List.of(Kind.PACKET_BITS, Kind.CONNECTION_BITS)) {
            int taken = FOREIGN_BITS;
            for (AgentMark mark : marks(kind)) {
                assertThat(mark.bits() & taken)
                        .as("the shared bits of %s", mark)
                        .isZero();
                taken |= mark.bits();
            }
        }
    }

    @Test
    void noCombinationOfBitsIsTakenForAWholeMark() {
        int used = FOREIGN_BITS | union(Kind.PACKET_BITS);

        assertThat(marks(Kind.PACKET_VALUE))
                .extracting(mark -> mark.bits() & ~used)
                .doesNotContain(0)
                .doesNotHaveDuplicates();
        assertThat(AgentMark.SECONDARY.bits() & used).isZero();
    }

    @Test
    void eachChannelHasOneUse() {
        assertThat(PacketChannel.values()).extracting(PacketChannel::toString).doesNotHaveDuplicates();
    }

    @Test
    void chainsShareAPriorityOnlyWhereTheirOrderChangesNoVerdict() {
        assertThat(Sets.combinations(EnumSet.allOf(HookPriority.class), 2))
                .filteredOn(pair -> collide(Iterables.get(pair, 0), Iterables.get(pair, 1)))
                .containsExactlyInAnyOrder(
                        // They are on different devices.
                        Set.of(HookPriority.DIRECT_EGRESS, HookPriority.PROBE_REPLIES),
                        // The first of each pair only drops, whatever the second does to the packet.
                        Set.of(HookPriority.REFLECTED, HookPriority.POLICY_UNROUTED),
                        Set.of(HookPriority.HOST_ONLY, HookPriority.POLICY_EGRESS));
    }

    private static boolean collide(HookPriority one, HookPriority other) {
        return one.layer == other.layer
                && one.priority == other.priority
                && (one.hooks.isEmpty() || !Collections.disjoint(one.hooks, other.hooks));
    }

    /** These two ingress chains are on no container's port. */
    @Test
    void samplingPrecedesTheOtherChains() {
        assertThat(HookPriority.values())
                .filteredOn(each -> each.priority <= HookPriority.SAMPLING)
                .containsExactly(HookPriority.OFFLOAD, HookPriority.DIRECT_INGRESS);
    }

    @Test
    void unregisteredHookIsRefused() {
        assertThatThrownBy(() -> HookPriority.EBPF.chain(NftHook.INPUT)).hasMessageContaining("not registered");
    }

    @Test
    void manualListsThePrioritiesOfEachTable() throws IOException {
        for (AgentTable table : AgentTable.values()) {
            for (TableName name : table.names()) {
                String priorities = Stream.of(HookPriority.values())
                        .filter(each -> each.table == table && isIn(name.family(), each.layer))
                        .map(each -> String.valueOf(each.priority))
                        .distinct()
                        .collect(Collectors.joining(", "));
                assertThat(inManual("`" + name + "`(?:, `[^`]+`)? \\| (.*?) \\|"))
                        .as("%s", name)
                        .containsExactly(priorities.isEmpty() ? "–" : priorities);
            }
        }
        assertThat(inManual("in several families \\| (\\S+)")).containsExactly(String.valueOf(HookPriority.SAMPLING));
    }

    private static boolean isIn(NftFamily family, HookPriority.Layer layer) {
        return switch (layer) {
            case DEVICE_INGRESS, DEVICE_EGRESS -> family == NftFamily.NETDEV;
            case BRIDGE -> family == NftFamily.BRIDGE;
            case IP -> family != NftFamily.NETDEV && family != NftFamily.BRIDGE;
        };
    }

    @Test
    void manualListsExactlyTheMarksAndChannels() throws IOException {
        assertThat(hex(inManual("`0x(\\w+)` of the packet mark")).sum()).isEqualTo(union(Kind.PACKET_BITS));
        assertThat(hex(inManual("`0x(\\w+)` of the connection mark")).sum()).isEqualTo(union(Kind.CONNECTION_BITS));
        assertThat(hex(inManual("packet mark(?:s from)? `0x(\\w+)`")))
                .hasSameElementsAs(Lists.transform(marks(Kind.PACKET_VALUE), AgentMark::bits));
        assertThat(inManual("((?:NFLOG group|NFQUEUE) \\d+)"))
                .hasSameElementsAs(Stream.of(PacketChannel.values())
                        .map(PacketChannel::toString)
                        .toList());
    }

    @ParameterizedTest
    @CsvSource({
        "cache.h,ESTABLISHED,CACHE_ESTABLISHED",
        "cache.h,TRANSLATED,CACHE_TRANSLATED",
        "resets.h,COPY,RESET_COPY",
        "closes.h,CLOSING_COPY,CLOSING_COPY"
    })
    void ebpfProgramsUseTheRegisteredMarks(String header, String macro, AgentMark mark) throws IOException {
        assertThat(hex(find("../features/ebpf/src/main/c/" + header, "#define " + macro + " 0x(\\w+)")))
                .containsExactly(mark.bits());
    }

    private static List<AgentMark> marks(Kind kind) {
        return Stream.of(AgentMark.values()).filter(mark -> mark.kind() == kind).toList();
    }

    private static int union(Kind kind) {
        return marks(kind).stream().mapToInt(AgentMark::bits).reduce(0, (all, next) -> all | next);
    }

    private static IntStream hex(List<String> numbers) {
        return numbers.stream().mapToInt(each -> Integer.parseUnsignedInt(each, 16));
    }

    private static List<String> inManual(String pattern) throws IOException {
        return find("../docs/reference/node.md", pattern);
    }

    private static List<String> find(String file, String pattern) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(Path.of(file)))
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
