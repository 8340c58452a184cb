package io.fastdp.agent.status;

import com.google.common.collect.Lists;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.diagnostics.report.IpamReport;
import io.fastdp.ipam.AllocatorStatus;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.mesh.peer.PeerName;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Formats the state of address allocation for {@code /status/ipam} and for the report. Pure. */
public final class IpamFormatter {
    private IpamFormatter() {}

    /** The part of the ring that one peer owns. */
    private record Share(String nickName, boolean known, long size) {
        Share plus(Share other) {
            return new Share(nickName, known, size + other.size());
        }
    }

    /** One line for each peer that owns address space, this peer first, then one for each problem. */
    public static String owners(AllocatorStatus status, String self) {
        StringBuilder page = new StringBuilder();
        Map<PeerName, Share> shares = shares(status);
        shares.forEach((peer, share) -> {
            if (peer.toString().equals(self)) {
                line(page, status, peer, share, "(" + status.active() + " active)");
            }
        });
        shares.forEach((peer, share) -> {
            if (!peer.toString().equals(self)) {
                line(page, status, peer, share, share.known() ? "" : "- unreachable!");
            }
        });
        if (shares.isEmpty()) {
            page.append(undivided(status)).append('\n');
        }
        troubles(status)
                .forEach(trouble ->
                        page.append(LogMessageFormatter.singleLine(trouble)).append('\n'));
        return page.toString();
    }

    private static String undivided(AllocatorStatus status) {
        String why = status.paxos()
                .map(paxos -> {
                    int missing = paxos.quorum() - paxos.knownNodes();
                    String hosts = missing == 1 ? "one more host" : missing + " more hosts";
                    return !paxos.elector() || missing <= 0
                            ? "waiting for the peers that divide it"
                            : "waiting for " + hosts + " to connect";
                })
                .orElse("it will be at the first address request");
        return status.range() + " is not divided yet: " + why;
    }

    private static Map<PeerName, Share> shares(AllocatorStatus status) {
        Map<PeerName, Share> shares = new TreeMap<>();
        for (AllocatorStatus.Entry entry : status.entries()) {
            shares.merge(entry.peer(), new Share(entry.nickName(), entry.known(), entry.size()), Share::plus);
        }
        return shares;
    }

    private static void line(StringBuilder page, AllocatorStatus status, PeerName peer, Share share, String note) {
        page.append(String.format(
                Locale.ROOT,
                "%-37s %8d IPs (%04.1f%% of total) %s\n",
                peer + "(" + LogMessageFormatter.singleLine(share.nickName()) + ")",
                share.size(),
                percent(status, share.size()),
                note));
    }

    private static double percent(AllocatorStatus status, long addresses) {
        return 100.0 * addresses / status.rangeSize();
    }

    private static List<String> troubles(AllocatorStatus status) {
        AllocatorStatus.Problems troubles = status.problems();
        List<String> lines = new ArrayList<>();
        troubles.fault().ifPresent(fault -> lines.add("! " + fault));
        troubles.conflicts()
                .forEach(clash -> lines.add("! " + clash.address() + " of " + clash.identifier() + " clashes with "
                        + clash.other() + ", which uses it too"));
        troubles.strays()
                .forEach(stray -> lines.add("! " + stray.address() + " of " + stray.identifier() + " belongs to "
                        + stray.owner() + ", from which it was requested"));
        troubles.abandonedRanges().forEach(range -> lines.add("! gave way: " + range));
        troubles.gone().stream()
                .sorted()
                .forEach(peer -> lines.add("! " + peer + " is declared gone; not taken over yet"));
        if (troubles.held() > 0) {
            lines.add("! " + troubles.held() + " local IPs are temporarily withheld");
        }
        return lines;
    }

    /** The number of unreachable peers that own address space. */
    public static long unreachableOwners(AllocatorStatus status) {
        return shares(status).values().stream()
                .filter(share -> !share.known() && share.size() > 0)
                .count();
    }

    /** The percentage of the range that unreachable peers own. */
    public static double unreachablePercentage(AllocatorStatus status) {
        return shares(status).values().stream()
                .filter(share -> !share.known())
                .mapToDouble(share -> percent(status, share.size()))
                .sum();
    }

    /** The {@code IPAM} object of the report. */
    public static IpamReport report(AllocatorStatus status) {
        AllocatorStatus.Problems troubles = status.problems();
        return new IpamReport(
                status.paxos().map(paxos -> new IpamReport.Paxos(paxos.elector(), paxos.knownNodes(), paxos.quorum())),
                status.range(),
                status.rangeSize(),
                status.active(),
                status.defaultSubnet().toString(),
                Lists.transform(status.entries(), IpamFormatter::entry),
                Lists.transform(status.pendingClaims(), claim -> claim(claim.identifier(), claim.address())),
                Lists.transform(status.pendingAllocates(), Object::toString),
                troubles.fault().stream().toList(),
                Lists.transform(troubles.conflicts(), IpamFormatter::clash),
                Lists.transform(troubles.strays(), IpamFormatter::clash),
                troubles.abandonedRanges(),
                troubles.gone().stream().sorted().toList());
    }

    public static IpamReport.Status readiness(AllocatorStatus status) {
        boolean works = status.unavailableReason().isEmpty();
        return new IpamReport.Status(
                works && status.pendingAllocates().isEmpty(),
                status.summary(),
                works ? status.pendingReason() : Optional.empty());
    }

    private static IpamReport.Entry entry(AllocatorStatus.Entry entry) {
        return new IpamReport.Entry(
                entry.token(), entry.size(), entry.peer().toString(), entry.nickName(), entry.known(), entry.version());
    }

    private static IpamReport.Claim claim(String identifier, Cidr cidr) {
        return new IpamReport.Claim(
                identifier, new IpamReport.ClaimedAddress(cidr.address().getHostAddress(), cidr.prefixLength()));
    }

    private static IpamReport.Clash clash(AllocatorStatus.AddressConflict clash) {
        return new IpamReport.Clash(
                clash.identifier(),
                clash.address(),
                clash.owner().toString(),
                clash.other().toString());
    }
}
