package io.fastdp.diagnostics.doctor.check;

import io.fastdp.base.log.ProblemCode;
import io.fastdp.controller.device.NetAdminCapability;
import io.fastdp.controller.secondary.IsolationTables;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.doctor.finding.Finding.Severity;
import io.fastdp.diagnostics.doctor.reading.DoctorScan;
import io.fastdp.diagnostics.doctor.reading.NodeReadings;
import io.fastdp.diagnostics.doctor.reading.NodeReadings.Devices;
import io.fastdp.firewall.InstalledRules;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.TableName;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;

/**
 * The {@code fastdp doctor} check that fastdp's firewall rules are installed and effective, so that pods can reach
 * other networks through this host.
 */
public final class HostRulesCheck implements Check {
    @Override
    public List<Finding> of(NodeReadings readings) {
        boolean off = readings.service().stream()
                .flatMap(service -> service.flags().stream())
                .anyMatch("--host-rules=off"::equals);
        // Only traffic between pods and other networks needs rules, and there is none unless the bridge has an address.
        boolean needed = !off && !readings.devices().addresses().isEmpty();
        Optional<InstalledRules> rules = readings.filter().rules();
        if (!needed || rules.isEmpty()) {
            return List.of();
        }
        boolean agentIsDown = readings.agent().isDown();
        String flaw = rules.get().problem();
        if (rules.get().backends().isEmpty()) {
            return agentIsDown
                    ? List.of(flushed(flaw))
                    : List.of(); // a running agent restores them unless they are off
        }
        // The agent checks its rules once a minute, and then reports the problem itself.
        boolean reported =
                readings.agent().problems().stream().anyMatch(problem -> problem.code() == ProblemCode.HOST_RULES);
        return flaw.isEmpty() || reported
                ? List.of()
                : List.of(Finding.of(
                        Severity.CRITICAL,
                        flaw,
                        "add rules there that accept traffic from and to "
                                + readings.devices().bridge()
                                + (agentIsDown ? ", or start the agent, which chooses where its rules belong" : ""),
                        "fastdp's rules are in " + String.join(", ", rules.get().backends())));
    }

    /**
     * Checks the tables that isolate a secondary network from its host. Without root, the scan already reports the
     * packet filter as unknown.
     */
    public static List<Finding> isolation(NetlinkKernel kernel, DoctorScan scan, Devices devices) {
        if (!devices.isSecondary() || !NetAdminCapability.isGiven()) {
            return List.of();
        }
        return scan.read(
                "packet filter",
                List.of(),
                () -> IsolationTables.missing(kernel, devices.bridge()).stream()
                        .map(table -> Finding.of(
                                Severity.CRITICAL,
                                "the nftables table " + table + " is missing or incomplete, so pods of the secondary"
                                        + " network may reach this host",
                                "start the agent, which restores it; if it runs, its log says why it cannot"))
                        .toList());
    }

    /** Finds the registered tables that have lost their rules, which matters only while no agent restores them. */
    public static List<Finding> flushedTables(NetlinkKernel kernel) throws NetlinkException {
        List<Finding> found = new ArrayList<>();
        // The methods above report these two, with their consequences.
        for (AgentTable entry : EnumSet.complementOf(EnumSet.of(AgentTable.HOST_RULES, AgentTable.SECONDARY))) {
            for (TableName table : entry.present(kernel)) {
                try (NftNetlink nft = NftNetlink.open(kernel)) {
                    if (nft.rules(table).isEmpty()) {
                        found.add(Finding.of(
                                Severity.WARNING,
                                "the nftables table " + table + " was flushed, so it has no effect",
                                "start the agent, which restores it"));
                    }
                }
            }
        }
        return found;
    }

    private static Finding flushed(String flaw) {
        return Finding.of(
                Severity.CRITICAL,
                "fastdp's rules were flushed from the firewall, so containers cannot reach other networks",
                "start the agent, which restores them",
                flaw.isEmpty() ? "none were found in nftables or iptables" : flaw);
    }
}
