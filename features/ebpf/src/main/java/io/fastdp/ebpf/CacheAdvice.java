package io.fastdp.ebpf;

import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.doctor.reading.NodeReadings;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.CacheReport;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.bpf.Tcx;
import java.util.Optional;

/** Decides what {@code fastdp doctor} notes about the flag {@code --ebpf}. The network works either way. */
final class CacheAdvice {
    /** In one scan. At about 10,000 packets a second, the ordinary path costs a few percent of a CPU. */
    static final long BUSY = 15_000;

    private CacheAdvice() {}

    /** Whether the cache would work on this kernel. An unknown answer counts as no, since it only omits a note. */
    static boolean kernelHasTcx() {
        try {
            return new Tcx().isSupported();
        } catch (NetlinkException e) {
            return false;
        }
    }

    /** @param wouldHelp whether the containers are busy, and the host has all that the cache needs */
    static Optional<Finding> note(AgentReport report, boolean wouldHelp) {
        if (report.ebpf().isPresent()) {
            return report.ebpf()
                    .filter(CacheReport::hasFailed)
                    .map(cache -> Finding.note(
                            "the eBPF cache is " + cache.summary(), "remove that cause, or the flag --ebpf"));
        }
        if (!wouldHelp || report.declined().contains("ebpf")) {
            return Optional.empty();
        }
        return Optional.of(Finding.note(
                "this node's containers send many packets, and each of them passes the bridge and netfilter",
                "if no rule of the host must see every packet, start the agent with --ebpf (EBPF=1)"));
    }

    static boolean wouldHelp(NodeReadings readings) {
        NodeReadings.Host host = readings.host();
        long sent = readings.pods().stream()
                .mapToLong(pod -> host.increaseOf("received " + pod.port()))
                .sum();
        return sent >= BUSY && !readings.devices().isSecondary() && host.filtersBridged() && kernelHasTcx();
    }
}
