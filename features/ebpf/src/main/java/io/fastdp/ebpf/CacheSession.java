package io.fastdp.ebpf;

import com.google.common.collect.Sets;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.ebpf.CachePrograms.Program;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.bpf.BpfProgram;
import io.fastdp.netlink.bpf.Tcx.Direction;
import io.fastdp.netlink.bpf.Tcx.Hook;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one loaded set of programs attached to the right links, and renews their lease. The lease is renewed only
 * after everything else has succeeded. Not thread-safe.
 */
final class CacheSession {
    private static final Logger LOG = LoggerFactory.getLogger(CacheSession.class);

    private static final Duration BUSY_INTERVAL = Duration.ofMillis(250);
    private static final Duration RENEWAL_INTERVAL = Duration.ofSeconds(1);
    private static final Duration AUDIT_INTERVAL = Duration.ofSeconds(4);
    /** Each attachment blocks all changes of links for some milliseconds, so many are spread over several ticks. */
    private static final Duration ATTACH_TIME = Duration.ofMillis(100);

    private final CachePrograms programs;
    private final ContainerMap map;
    private final CacheLinks links;
    private final MarkTables tables;
    private final String bridge;
    private final CacheHooks hooks = new CacheHooks();
    private final Deque<LinkIndex> unchecked = new ArrayDeque<>();
    /** The ports and cards whose foreign tc filters or programs would miss cached packets. */
    private final Set<LinkIndex> filtered = new HashSet<>();

    private Set<LinkIndex> ports = Set.of();
    private Set<LinkIndex> veths = Set.of();
    private Set<LinkIndex> cards = Set.of();
    private Set<LinkIndex> tunnelPorts = Set.of();

    /** The programs of tunnel ports only cost time on cleartext paths, so they wait for the first encrypted one. */
    private boolean usesTunnelPorts;

    private CacheTraffic traffic = CacheTraffic.NONE;
    private long nextRenewal = System.nanoTime();
    private long nextAudit = nextRenewal;

    CacheSession(CachePrograms programs, ContainerMap map, CacheLinks links, MarkTables tables, String bridge) {
        this.programs = programs;
        this.map = map;
        this.links = links;
        this.tables = tables;
        this.bridge = bridge;
    }

    CacheStatus tick(List<Attachment> containers, ConnectionCache.Peers peers, boolean qdiscsChanged)
            throws IOException {
        long now = System.nanoTime();
        boolean audits = now - nextAudit >= 0;
        Set<LinkIndex> portsNow = containers.stream().map(Attachment::hostIndex).collect(Collectors.toSet());
        if (audits || qdiscsChanged || !ports.containsAll(portsNow)) {
            links.reload();
        }
        ports = portsNow;
        if (audits) {
            nextAudit = now + AUDIT_INTERVAL.toNanos();
            audit();
        }
        Set<Link> cardsNow = links.cards(peers.cleartext());
        usesTunnelPorts |= peers.anyEncrypted();
        want(links.veths(ports), cardsNow.stream().map(Link::index).collect(Collectors.toSet()));
        if (qdiscsChanged) {
            unchecked.removeAll(cards);
            cards.forEach(unchecked::addFirst);
        }
        long deadline = System.nanoTime() + ATTACH_TIME.toNanos();
        while (!unchecked.isEmpty() && System.nanoTime() - deadline < 0) {
            reconcile(unchecked.remove());
        }
        Set<LinkIndex> eligible = Set.copyOf(Sets.difference(veths, Sets.union(links.observed(), filtered)));
        map.setEligible(eligible);
        if (now - nextRenewal >= 0) {
            nextRenewal = now + RENEWAL_INTERVAL.toNanos();
            TrackedEntries.relaxChecks();
            if (tables.followBridgeNetfilter()) {
                programs.clear();
            }
            for (IpVersion version : IpVersion.values()) {
                programs.setCopyLink(
                        version, tables.isTracked(version) ? links.receiver(bridge, version) : Optional.empty());
            }
            programs.renewLease();
            traffic = programs.traffic();
        }
        return new CacheStatus(
                CacheStatus.State.ON,
                Optional.empty(),
                eligible.size(),
                ports.size() - eligible.size(),
                cardsNow.stream().map(Link::name).sorted().toList(),
                cardsNow.stream()
                        .filter(card -> filtered.contains(card.index()))
                        .map(Link::name)
                        .sorted()
                        .toList(),
                usesTunnelPorts,
                traffic);
    }

    /** The time until the next tick, unless containers or queueing disciplines change before. */
    Duration interval() {
        return unchecked.isEmpty() ? RENEWAL_INTERVAL : BUSY_INTERVAL;
    }

    private void audit() throws NetlinkException {
        if (tables.repair()) {
            LOG.info("Restored the nftables rules of the eBPF cache, which another program had changed");
        }
        links.forgetRoutes();
        if (unchecked.isEmpty()) {
            unchecked.addAll(links.all());
        }
    }

    private void want(Set<LinkIndex> vethsNow, Set<LinkIndex> cardsNow) {
        Sets.symmetricDifference(veths, vethsNow).forEach(unchecked::addFirst);
        Sets.difference(cardsNow, cards).forEach(unchecked::addFirst);
        Set<LinkIndex> tunnelPortsNow = usesTunnelPorts ? links.tunnelPorts(bridge) : Set.of();
        unchecked.addAll(Sets.difference(tunnelPortsNow, tunnelPorts));
        tunnelPorts = tunnelPortsNow;
        veths = vethsNow;
        cards = cardsNow;
    }

    private boolean isFiltered(LinkIndex link) throws NetlinkException {
        Hook ingress = new Hook(link, Direction.INGRESS);
        if (veths.contains(link)) {
            return hooks.hasForeign(ingress) || hooks.hasForeign(new Hook(link, Direction.EGRESS));
        }
        return cards.contains(link) && (hooks.hasForeign(ingress) || links.hasIngressFilter(link));
    }

    private void reconcile(LinkIndex link) throws NetlinkException {
        if (isFiltered(link)) {
            filtered.add(link);
        } else {
            filtered.remove(link);
        }
        if (!veths.contains(link) && !cards.contains(link) && links.isBridgedVeth(link)) {
            return; // An earlier agent's programs must follow the connections until they are replaced.
        }
        for (Hook hook : CacheHooks.of(link)) {
            hooks.reconcile(hook, programOf(hook));
        }
    }

    private Optional<BpfProgram> programOf(Hook hook) {
        boolean ingress = hook.direction() == Direction.INGRESS;
        if (veths.contains(hook.link())) {
            return Optional.of(programs.get(ingress ? Program.FROM_POD : Program.TO_POD));
        }
        if (tunnelPorts.contains(hook.link())) {
            return Optional.of(programs.get(ingress ? Program.FROM_TUN : Program.TO_TUN));
        }
        return cards.contains(hook.link()) && !(ingress && filtered.contains(hook.link()))
                ? Optional.of(programs.get(ingress ? Program.FROM_NET : Program.TO_NET))
                : Optional.empty();
    }
}
