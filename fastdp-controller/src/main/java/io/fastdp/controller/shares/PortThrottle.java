package io.fastdp.controller.shares;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.firewall.table.HookPriority;
import io.fastdp.firewall.table.ManagedTable;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.PacketField;
import io.fastdp.netlink.route.LinkIndex;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Limits the bridge ports of containers that would fill the bridge's forwarding table or openvswitch's queue of misses.
 * Not thread-safe.
 *
 * <pre>
 * chain sources  from a port with too many MAC addresses, and from none of its first 2048 → drop
 * chain frames   from a port with too many misses, beyond 2000 frames a second → drop
 * </pre>
 */
public final class PortThrottle implements ShareEnforcer.Share {
    /** Twice the number that is announced, so that the agent still sees the excess. */
    static final int MAX_SOURCES = 2048;

    /** Misses per check. A stream to a container that has gone causes fewer, because a flow soon drops its frames. */
    static final int MAX_MISSES = 1500;

    /** All containers miss while lost flows await their repair, which takes fewer checks than this. */
    static final int CHECKS_UNTIL_THROTTLED = 6;

    /** A short pause does not lift the limit. */
    private static final int MAX_SCORE = CHECKS_UNTIL_THROTTLED + 2;

    /** Above {@link #MAX_MISSES}, so that the limit stays for as long as the container goes on. */
    private static final int FRAMES_PER_SECOND = 2000;

    /** The ageing time of the bridge's entries. */
    private static final Duration SOURCE_TIMEOUT = Duration.ofMinutes(5);

    private final ManagedTable table;
    private final ExceededShares shares;
    private final Misses misses;

    /** Each check with too many misses adds one to a port's score, and each other check takes one away. */
    private final Multiset<LinkIndex> scores = HashMultiset.create();

    /** The source of the misses' counts. */
    @FunctionalInterface
    public interface Misses {
        /** Returns the bridge port of each frame that has missed since the last call. */
        Multiset<LinkIndex> takeByPort() throws IOException;
    }

    PortThrottle(NetlinkKernel kernel, ExceededShares shares, Misses misses) {
        this.table = new ManagedTable(kernel, AgentTable.SHARES, NftFamily.BRIDGE);
        this.shares = shares;
        this.misses = misses;
    }

    @Override
    public void check() throws IOException {
        Multiset<LinkIndex> counts = misses.takeByPort();
        for (LinkIndex port :
                Sets.union(counts.elementSet(), scores.elementSet()).immutableCopy()) {
            int score = scores.count(port) + (counts.count(port) > MAX_MISSES ? 1 : -1);
            scores.setCount(port, Math.clamp(score, 0, MAX_SCORE));
        }
        List<Attachment> throttled = scores.isEmpty()
                ? List.of()
                : shares.containers().stream()
                        .filter(each -> scores.count(each.hostIndex()) >= CHECKS_UNTIL_THROTTLED)
                        .toList();
        List<Attachment> crowded = shares.offenders(SharedResource.MAC_ADDRESSES);
        table.maintain(
                throttled.isEmpty() && crowded.isEmpty() ? Optional.empty() : Optional.of(content(crowded, throttled)));
        throttled.forEach(each -> shares.record(each.hostIndex(), SharedResource.MISSES));
    }

    private static TableContent content(List<Attachment> crowded, List<Attachment> throttled) {
        TableContent content = new TableContent();
        List<NftRule> sources = new ArrayList<>();
        for (Attachment each : crowded) {
            NftSet known = NftSet.of("sources-" + each.hostIndex().value(), FieldType.MAC_ADDRESS);
            content.set(known, (to, set) -> to.addExpiringSet(set, SOURCE_TIMEOUT, MAX_SOURCES));
            sources.add(from(each)
                    .is(PacketField.SOURCE_MAC, FieldValue.mac(each.mac()))
                    .accept());
            sources.add(from(each).renew(known.name(), PacketField.SOURCE_MAC).accept());
            sources.add(from(each)
                    .comment("the container sends from too many MAC addresses")
                    .drop());
        }
        List<NftRule> frames = new ArrayList<>();
        for (Attachment each : throttled) {
            frames.add(
                    from(each).limit(FRAMES_PER_SECOND, FRAMES_PER_SECOND / 10).accept());
            frames.add(from(each)
                    .comment("the container sends too many frames that have no flow")
                    .drop());
        }
        return content.chain(HookPriority.SHARES.chain(NftHook.PREROUTING, "sources"), sources)
                .chain(HookPriority.SHARES.chain(NftHook.PREROUTING, "frames"), frames);
    }

    private static NftRule.Builder from(Attachment container) {
        return NftRule.builder().is(PacketField.INCOMING_LINK, FieldValue.link(container.hostIndex()));
    }

    @Override
    public void close() {
        table.close();
    }
}
