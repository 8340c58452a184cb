package io.fastdp.diagnostics.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.diagnostics.doctor.check.Checks;
import io.fastdp.diagnostics.doctor.check.DeviceCheck;
import io.fastdp.diagnostics.doctor.check.HostRulesCheck;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.doctor.reading.DoctorTimeout;
import io.fastdp.diagnostics.doctor.reading.NodeReadings;
import io.fastdp.diagnostics.host.CniDirectories;
import io.fastdp.diagnostics.report.ReportReader;
import io.fastdp.diagnostics.report.StatusSource;
import io.fastdp.diagnostics.testing.FakeNode;
import io.fastdp.netlink.KernelAccess;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetworkNamespace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the whole doctor with a fake kernel. A network namespace hides this machine's sysctls and iptables from it. */
class DoctorKernelTest {
    @TempDir
    Path root;

    private NodeReadings read(NetlinkKernel kernel) throws IOException {
        KernelAccess.requireRoot();
        StatusSource noAgent = new ReportReader("nowhere", page -> {
            throw new IOException("no agent is listening");
        });
        HostResourceNames names = new HostResourceNames("weave", "datapath", root + "/weave");
        Doctor doctor = new Doctor(
                kernel,
                noAgent,
                new Doctor.Environment(names, root, CniDirectories.USUAL, List.of(), List.of()),
                false);
        try (NetworkNamespace own = NetworkNamespace.create()) {
            return own.call(() -> doctor.read(DoctorTimeout.DEFAULT, part -> {}));
        }
    }

    @Test
    void partsThatTheKernelRefusesAreUnknownAndNotFaulty() throws IOException {
        NodeReadings readings = read(FakeNode.REFUSING);

        assertThat(readings.isInconclusive()).isTrue();
        assertThat(String.join("\n", readings.unseen()))
                .contains("devices", "pods", "addresses", "packet filter", "EPERM");
        assertThat(new DeviceCheck().of(readings)).isEmpty();
        assertThat(new HostRulesCheck().of(readings)).isEmpty();
    }

    @Test
    void bridgeThatIsDownIsFound() throws IOException {
        FakeNode node = new FakeNode();
        node.route.links().setDown(node.bridge);

        assertThat(Checks.evaluate(read(node.kernel)))
                .extracting(Finding::what)
                .anyMatch(what -> what.contains("weave is down"));
    }
}
