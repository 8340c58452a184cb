package io.fastdp.multicast.feature;

import io.fastdp.diagnostics.doctor.finding.DoctorNote;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.doctor.reading.DoctorScan;
import io.fastdp.diagnostics.doctor.reading.NodeReadings;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.verify.VerifyExtension;
import io.fastdp.feature.FeatureDiagnostics;
import io.fastdp.feature.cli.Arguments;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.multicast.MulticastStatus;
import io.fastdp.multicast.trace.GroupTraceRpcHandler;
import io.fastdp.multicast.trace.GroupView;
import io.fastdp.multicast.verify.MulticastVerification;
import io.fastdp.netlink.NetlinkKernel;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** Multicast in {@code doctor}, {@code trace} and {@code verify}. The last two work without snooping too. Stateless. */
final class MulticastDiagnostics implements FeatureDiagnostics<MulticastStatus> {
    @Override
    public List<Finding> of(NodeReadings readings) {
        return new SnoopingCheck().of(readings);
    }

    @Override
    public List<DoctorNote> notes(AgentReport report, NodeReadings readings, DoctorScan scan, NetlinkKernel kernel) {
        return MulticastAdvice.notes(report, readings, scan, kernel);
    }

    @Override
    public void serve(Agent agent, Supplier<Optional<MulticastStatus>> snapshot) {
        Function<InetAddress, GroupView> groups = group -> GroupView.of(group, agent.allowsMulticast(), snapshot.get());
        MulticastVerification.serve(agent.rpc(), agent.verify(), groups);
        new GroupTraceRpcHandler(agent.kernel(), agent.bridge(), agent.containers(), groups).registerWith(agent.rpc());
    }

    @Override
    public Optional<VerifyExtension> verification(Arguments options) throws UsageException {
        return Optional.of(MulticastVerification.of(options));
    }
}
