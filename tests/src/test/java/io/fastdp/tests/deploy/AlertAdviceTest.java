package io.fastdp.tests.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.agent.feature.Features;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.diagnostics.doctor.check.SimulatedReadings;
import io.fastdp.diagnostics.doctor.finding.DoctorNote;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.doctor.reading.AgentSnapshot.State;
import io.fastdp.diagnostics.doctor.reading.DoctorScan;
import io.fastdp.diagnostics.doctor.reading.DoctorTimeout;
import io.fastdp.diagnostics.doctor.reading.NodeReadings;
import io.fastdp.diagnostics.report.StatusSource;
import io.fastdp.netlink.testing.ScriptedKernel;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;

/** Each Prometheus alert's description must equal the doctor's advice for the same fault. */
class AlertAdviceTest {
    private static final Path ALERTS = Path.of("../deploy/monitoring/alerts.yaml");
    private static final String PEER = "00:00:00:00:00:02";

    /** The fault behind each alert. */
    private static final Map<String, Consumer<SimulatedReadings>> FAULTS = Map.ofEntries(
            Map.entry("FastdpAgentAway", node -> {
                node.state = State.NOT_RUNNING;
                node.service = Optional.empty();
            }),
            Map.entry("FastdpAgentRestarts", node -> {
                node.state = State.NOT_RUNNING;
                node.service = Optional.of(SimulatedReadings.service("activating", "auto-restart", 4, "no address"));
            }),
            Map.entry(
                    "FastdpPathBlocked",
                    connection(SimulatedReadings.connection("pending", "none " + PEER + "(node02)", "{}"))),
            Map.entry(
                    "FastdpNoConnection",
                    connection(SimulatedReadings.connection("failed", "connection timed out", "null"))),
            Map.entry(
                    "FastdpSlowPath",
                    connection(SimulatedReadings.overSleeve(
                            "not_received", "the peer no longer receives our frames (UDP blocked?)", false))),
            Map.entry("FastdpNoDatapath", node -> node.useOnlySleeve("openvswitch_missing")),
            Map.entry(
                    "FastdpDirectRoutingBlocked",
                    node -> node.directRouting = "{\"Paths\":[{\"Name\":\"" + PEER
                            + "\",\"IPVersion\":4,\"Direct\":false,\"Reason\":\"probes_lost\"}]}"),
            Map.entry(
                    "FastdpEbpfCacheOff",
                    reported("'EBPF':{'State':'kernel_error','Summary':'off','Containers':0,'Cards':[]}")),
            Map.entry(
                    "FastdpNatTraversalOff",
                    reported("'NATTraversal':{'Summary':'off','Error':'no WireGuard','Port':6785,'Waiting':[]}")),
            Map.entry("FastdpAddressClaimRefused", problem("address_claim_refused")),
            Map.entry("FastdpFixedRangeMismatch", problem("fixed_range_mismatch")),
            Map.entry("FastdpPacketLoss", problem("packet_loss")),
            Map.entry("FastdpTaskFailing", problem("task_failed")),
            Map.entry("FastdpProblem", problem("state_not_saved")),
            Map.entry("FastdpPodsRefused", problem("pods_refused")),
            Map.entry("FastdpOverloaded", node -> node.agentGrown.put(StatusSource.Counter.UPCALLS_LOST, 9L)),
            Map.entry("FastdpForeignFlows", node -> node.agentGrown.put(StatusSource.Counter.FOREIGN_FLOWS, 9L)),
            Map.entry("FastdpAddressesOutOfReach", node -> node.ipam = node.ipam.replace("true", "false")),
            Map.entry(
                    "FastdpPodsWaitForAddresses", node -> node.ipam += ",\"PendingAllocates\":[\"web 10.32.0.0/12\"]"),
            Map.entry(
                    "FastdpPoliciesNotInForce", node -> node.add(ProblemCode.OTHER, "network policies: no nftables")));

    private static Consumer<SimulatedReadings> connection(String connection) {
        return node -> node.connections = List.of(connection);
    }

    private static Consumer<SimulatedReadings> problem(String code) {
        return reported("'Problems':[{'Code':'" + code + "','Text':'a problem'}]");
    }

    private static Consumer<SimulatedReadings> reported(String member) {
        return node -> {
            node.connections = List.of();
            node.codes = "," + member.replace('\'', '"');
        };
    }

    @Test
    void alertsAdviseWhatTheDoctorAdvises() throws IOException {
        Map<String, String> advised = FAULTS.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, fault -> advice(fault.getValue())));

        assertThat(descriptions()).isEqualTo(advised);
    }

    @Test
    void kernelThatIsTooOldForTheCacheGetsNoAdvice() {
        assertThat(advice(reported("'EBPF':{'State':'no_tcx','Summary':'off','Containers':0,'Cards':[]}")))
                .isEmpty();
    }

    private static String advice(Consumer<SimulatedReadings> fault) {
        SimulatedReadings node = new SimulatedReadings();
        fault.accept(node);
        NodeReadings readings = node.readings();
        node.feature = any -> Features.diagnostics().stream()
                .flatMap(each -> each.of(readings).stream())
                .toList();
        DoctorScan scan = new DoctorScan(DoctorTimeout.DEFAULT, part -> {});
        Stream<String> notes = Features.diagnostics().stream()
                .flatMap(each -> each.notes(node.report(), readings, scan, new ScriptedKernel(1)).stream())
                .map(DoctorNote::toDo);
        return Stream.concat(node.findings().stream().map(Finding::toDo), notes)
                .findFirst()
                .orElse("")
                .replace(PEER, "NAME");
    }

    @SuppressWarnings("unchecked")
    private static Map<String, String> descriptions() throws IOException {
        try (Reader file = Files.newBufferedReader(ALERTS)) {
            Map<String, List<Map<String, Object>>> read = new Yaml().load(file);
            return read.get("groups").stream()
                    .flatMap(group -> ((List<Map<String, Object>>) group.get("rules")).stream())
                    .collect(Collectors.toMap(
                            rule -> String.valueOf(rule.get("alert")),
                            rule -> ((Map<String, String>) rule.get("annotations")).get("description")));
        }
    }
}
