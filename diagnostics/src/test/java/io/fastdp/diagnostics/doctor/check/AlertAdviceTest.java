package io.fastdp.diagnostics.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.log.ProblemCode;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.doctor.reading.AgentSnapshot.State;
import io.fastdp.diagnostics.report.StatusSource;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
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
                    node -> node.directRouting =
                            DirectRoutingCheckTest.routing(DirectRoutingCheckTest.path(2, 4, "probes_lost"))),
            Map.entry(
                    "FastdpEbpfCacheOff",
                    reported("'EBPF':{'State':'no_tcx','Summary':'off','Containers':0,'Cards':[]}")),
            Map.entry(
                    "FastdpNatTraversalOff",
                    reported("'NATTraversal':{'Summary':'off','Error':'no WireGuard','Port':6785,'Waiting':[]}")),
            Map.entry("FastdpAddressClaimRefused", problem("address_claim_refused")),
            Map.entry("FastdpFixedRangeMismatch", problem("fixed_range_mismatch")),
            Map.entry("FastdpPacketLoss", problem("packet_loss")),
            Map.entry("FastdpTaskFailing", problem("task_failed")),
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

    private static String advice(Consumer<SimulatedReadings> fault) {
        SimulatedReadings node = new SimulatedReadings();
        fault.accept(node);
        List<Finding> all = new ArrayList<>(node.findings());
        CacheAdvice.note(node.report(), false).ifPresent(all::add);
        all.addAll(NatAdvice.notes(node.report()));
        return all.get(0).toDo().replace(PEER, "NAME");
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
