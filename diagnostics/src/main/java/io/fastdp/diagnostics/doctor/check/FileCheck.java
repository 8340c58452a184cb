package io.fastdp.diagnostics.doctor.check;

import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.doctor.finding.Finding.Severity;
import io.fastdp.diagnostics.doctor.reading.NodeReadings;
import io.fastdp.diagnostics.doctor.reading.NodeReadings.HostFiles;
import io.fastdp.diagnostics.report.IpamReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The {@code fastdp doctor} check that the agent can write its state files, and that container runtimes select fastdp's
 * CNI configuration.
 */
final class FileCheck implements Check {
    /** The free space needed to rewrite the journal, which creates a second copy. */
    private static final long MIN_FREE_BYTES = 8L << 20;

    @Override
    public List<Finding> of(NodeReadings readings) {
        HostFiles files = readings.files();
        List<Finding> findings = new ArrayList<>();
        if (files.unwritable().isPresent()) {
            findings.add(Finding.of(
                    // If no agent is running, this is the cause.
                    readings.agent().isDown() ? AgentCheck.severity(readings) : Severity.ERROR,
                    "the agent cannot save its state: " + files.unwritable().get() + consequence(readings),
                    isReadOnly(files)
                            ? "remount the file system read-write; `dmesg` shows whether a disk error made it read-only"
                            : "free up space on that file system",
                    "a test file next to " + files.state() + "state.json could not be written"));
        } else if (files.free() < MIN_FREE_BYTES) {
            findings.add(Finding.of(
                            Severity.WARNING,
                            "the agent's disk is almost full: " + (files.free() >> 10) + " KiB are free",
                            "free up space on the file system of " + files.state() + "state.json")
                    .about("disk space"));
        }
        if (files.ours().isPresent()
                && !files.plugins().get(0).equals(files.ours().get())) {
            String first = files.plugins().get(0);
            String directory = files.cni().configuration();
            findings.add(Finding.of(
                    Severity.CRITICAL,
                    "new pods use another CNI network: " + first + " comes before "
                            + files.ours().get() + " in " + directory,
                    "run `mv " + directory + "/" + first + " " + directory + "/" + first
                            + ".disabled`, then recreate those pods",
                    "container runtimes use the first file in alphabetical order"));
        }
        return findings;
    }

    private static boolean isReadOnly(HostFiles files) {
        return files.unwritable().orElse("").startsWith("Read-only");
    }

    /**
     * On a full disk, the allocator continues until the last block of its journal is full, and then reports a fault.
     */
    private static String consequence(NodeReadings readings) {
        Optional<IpamReport> ipam = readings.agent().ipam();
        if (readings.hasAgent() && ipam.isEmpty()) {
            return ""; // the agent does not allocate addresses
        }
        boolean stopped = readings.agent().isDown()
                || isReadOnly(readings.files())
                || ipam.filter(it -> !it.faults().isEmpty()).isPresent();
        return stopped
                ? "; new containers cannot get an address"
                : "; address allocation will stop when its journal needs more space";
    }
}
