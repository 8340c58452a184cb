package io.fastdp.diagnostics.doctor.check;

import io.fastdp.base.log.Problem;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.doctor.finding.Finding.Severity;
import io.fastdp.diagnostics.doctor.reading.AgentProcess;
import io.fastdp.diagnostics.doctor.reading.AgentSnapshot;
import io.fastdp.diagnostics.doctor.reading.NodeReadings;
import io.fastdp.diagnostics.doctor.reading.NodeReadings.Service;
import io.fastdp.diagnostics.report.StatusSource.Counter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The {@code fastdp doctor} check that the agent is running, responds and is not overloaded. It also passes on the
 * problems that the agent reports itself.
 */
final class AgentCheck implements Check {
    /** This many automatic restarts in a row count as a crash loop. */
    private static final int CRASH_LOOP_RESTARTS = 3;

    /** Problems that other checks diagnose in more detail. */
    private static final Set<ProblemCode> DIAGNOSED_ELSEWHERE = Set.of(
            ProblemCode.CONNECTION_FAILED,
            ProblemCode.ADDRESS_NOT_ADMITTED,
            ProblemCode.SLEEVE_FALLBACK,
            ProblemCode.IPAM_CONFLICT,
            ProblemCode.IPAM_OWNER_UNREACHABLE,
            ProblemCode.NO_PEER_REACHABLE,
            ProblemCode.VXLAN_NOT_RECEIVED);

    private static final Map<ProblemCode, String> WARNING_ADVICE = Map.ofEntries(
            Map.entry(
                    ProblemCode.PACKET_LOSS,
                    "measure the loss with `fastdp verify`; look for a bad cable or an overloaded link, for example with `ethtool -S`"),
            Map.entry(
                    ProblemCode.BRIDGED_PACKETS_DROPPED,
                    "unless that is intended, accept the bridge's packets there; see docs/reference/node.md#rules-of-a-secondary-network"),
            Map.entry(
                    ProblemCode.ADDRESS_CLAIM_REFUSED,
                    "the source guard refuses the claim; correct or remove that container, or see docs/operate/security.md#the-source-guard"),
            Map.entry(
                    ProblemCode.ROUTED_SOURCE_REFUSED,
                    "if that source may connect, add it to --admit-routed (ADMIT_ROUTED); see docs/guides/addresses.md#let-an-outside-host-route-to-containers"),
            Map.entry(
                    ProblemCode.FIXED_RANGE_MISMATCH,
                    "give all nodes the same --fixed-range (FIXED_RANGE); until then, a fixed address can be given out twice"),
            Map.entry(
                    ProblemCode.GUEST_MTU,
                    "large packets of that guest are lost; lower its MTU as docs/guides/virtual-machines.md#the-mtu shows"),
            Map.entry(
                    ProblemCode.TABLE_FULL,
                    "look for a node with far more addresses than containers, or split the cluster; see docs/operate/scale.md#limits"),
            Map.entry(
                    ProblemCode.PODS_REFUSED,
                    "such a pod cannot start; `kubectl describe pod` shows the reason in its events"),
            Map.entry(
                    ProblemCode.FIXED_ADDRESS_MISSED,
                    "restart the pod: move its manifest out of the kubelet's directory, and back once the pod has stopped"),
            Map.entry(
                    ProblemCode.SOURCE_GUARD_UNAVAILABLE,
                    "use a kernel with nftables for bridges (CONFIG_NF_TABLES_BRIDGE), or accept the risk with --source-guard=false"),
            Map.entry(
                    ProblemCode.MEMBER_PASSWORD,
                    "there, run `bootstrap-node --password-file FILE` with the present password; or remove it with `fastdp rmpeer --gone`"),
            Map.entry(
                    ProblemCode.SHARE_EXCEEDED,
                    "correct or remove that container or program; see docs/operate/scale.md#the-share-of-one-container"));

    private static final String RESTART_ADVICE =
            "log a thread dump with `kill -QUIT`, then restart the agent; VXLAN traffic is not interrupted";

    /** The counters of queue overflows, each with the name of its queue. */
    private static final Map<Counter, String> QUEUES = Map.of(
            Counter.UPCALLS_LOST, "upcall queue (frames that match no flow)",
            Counter.SLEEVE_QUEUE_FULL, "sleeve send queue",
            Counter.SLEEVE_FRAME_OVERRUN, "sleeve frame queue");

    @Override
    public List<Finding> of(NodeReadings readings) {
        List<Finding> findings = new ArrayList<>();
        switch (readings.agent().state()) {
            case NOT_RUNNING -> findings.add(notRunning(readings));
            case HUNG -> findings.add(hung(readings));
            case STOPPED -> findings.add(stopped(readings));
            case NOT_LISTENING -> findings.add(notListening(readings));
            case STARTING, TIMED_OUT, UNREADABLE -> restarts(readings).ifPresent(findings::add);
            case RESPONDING -> {
                restarts(readings).ifPresent(findings::add);
                overload(readings.agent(), findings);
                problems(readings, findings);
            }
        }
        return findings;
    }

    /** Whether all traffic to other nodes passes through the agent, as it does on a node without a datapath. */
    private static boolean carriesFrames(NodeReadings readings) {
        return readings.devices().vports().isEmpty()
                && readings.devices().link(DeviceNames.CAPTURE).isPresent();
    }

    /** The severity of an agent that is down or hung, which depends on whether traffic passes through it. */
    static Severity severity(NodeReadings readings) {
        return carriesFrames(readings) ? Severity.CRITICAL : Severity.ERROR;
    }

    private static String consequence(NodeReadings readings) {
        if (readings.devices().link(readings.devices().bridge()).isEmpty()) {
            return "";
        }
        return carriesFrames(readings)
                ? "; containers cannot reach other nodes, because sleeve traffic passes through the agent"
                : "; existing containers still communicate over VXLAN, but new containers cannot start";
    }

    private static Finding notRunning(NodeReadings readings) {
        String noResponse = "no response at " + readings.agent().address();
        if (readings.service().isEmpty()) {
            return Finding.of(
                    severity(readings),
                    "no agent is running" + consequence(readings),
                    "start the agent the way it was launched: with `fastdp launch`, or as a pod",
                    noResponse);
        }
        Service service = readings.service().get();
        List<String> evidence = new ArrayList<>(
                List.of(noResponse, "service fastdp is " + service.active() + " (" + service.detail() + ")"));
        service.lastFatalError().ifPresent(words -> evidence.add("last fatal error: " + words));
        boolean crashes = service.detail().equals("auto-restart") || service.restarts() >= CRASH_LOOP_RESTARTS;
        return crashes
                ? crashes(service, evidence)
                : new Finding(
                                severity(readings),
                                "the agent is not running" + consequence(readings),
                                service.since(),
                                "run `fastdp start`",
                                evidence,
                                List.of())
                        .repairedBy("systemctl", "start", "fastdp");
    }

    private static Finding crashes(Service service, List<String> evidence) {
        return new Finding(
                Severity.ERROR,
                "the agent is in a crash loop"
                        + service.lastFatalError().map(words -> ": " + words).orElse(""),
                service.since(),
                "fix the error that the agent logs; see `journalctl -u fastdp`",
                evidence,
                List.of());
    }

    private static Finding hung(NodeReadings readings) {
        Finding hangs = Finding.of(
                severity(readings),
                "the agent hangs: it accepts connections but does not respond" + consequence(readings),
                RESTART_ADVICE,
                "the request to " + readings.agent().address()
                        + " timed out: thread fastdp-http is blocked on another thread, not waiting for a CPU");
        return readings.service().isPresent() ? hangs.repairedBy("systemctl", "restart", "fastdp") : hangs;
    }

    private static Finding stopped(NodeReadings readings) {
        return Finding.of(
                        severity(readings),
                        "the agent hangs: its process is stopped" + consequence(readings),
                        "resume it with `pkill -CONT -f io.fastdp`, or unpause its container",
                        "the request to " + readings.agent().address() + " timed out")
                .repairedBy(AgentProcess.RESUME_COMMAND.toArray(String[]::new));
    }

    private static Finding notListening(NodeReadings readings) {
        return Finding.of(
                Severity.ERROR,
                "the agent is running but not listening at " + readings.agent().address(),
                "if its --http-addr differs, set WEAVE_HTTP_ADDR to that address; otherwise restart the agent");
    }

    private static Optional<Finding> restarts(NodeReadings readings) {
        return readings.service()
                .filter(service -> service.restarts() >= CRASH_LOOP_RESTARTS)
                .filter(service -> service.lastFatalError().isPresent())
                .map(service -> crashes(service, List.of("systemd restarted it " + service.restarts() + " times")));
    }

    private static void overload(AgentSnapshot agent, List<Finding> findings) {
        QUEUES.forEach((counter, queue) -> {
            long lost = agent.grown().getOrDefault(counter, 0L);
            if (lost > 0) {
                findings.add(Finding.of(
                        Severity.ERROR,
                        "the agent is overloaded: its " + queue + " is overflowing",
                        "find the source of the traffic with `fastdp datapath monitor datapath` or `tcpdump -ni weave`",
                        counter.series() + " increased by " + lost + " during the check"));
            }
        });
        if (agent.grown().containsKey(Counter.FOREIGN_FLOWS) || agent.grown().containsKey(Counter.DRIFT_REPAIRED)) {
            findings.add(Finding.of(
                    Severity.ERROR,
                    "another program is modifying the datapath's flows",
                    "find and stop that program, such as ovs-vswitchd or a second agent; the agent's log lists the flows",
                    "the agent repaired flows during the check"));
        }
    }

    /** Adds the problems that the agent reports and that no other check covers. */
    private static void problems(NodeReadings readings, List<Finding> findings) {
        for (Problem problem : readings.agent().problems()) {
            if (problem.code() == ProblemCode.AGENT_HUNG) {
                // An agent that is starved of CPU time is slow, not hung.
                if (!readings.load().isAgentSlow()) {
                    findings.add(Finding.of(
                            severity(readings),
                            "the agent hangs: its main thread is not making progress",
                            RESTART_ADVICE,
                            problem.text()));
                }
            } else if (!DIAGNOSED_ELSEWHERE.contains(problem.code())) {
                findings.add(toFinding(problem).identifiedBy(problem.key()));
            }
        }
    }

    private static Finding toFinding(Problem problem) {
        String text = problem.text();
        String advice = WARNING_ADVICE.get(problem.code());
        if (advice != null) {
            return Finding.of(Severity.WARNING, text, advice);
        }
        return switch (problem.code()) {
            case SERVICE_ADDRESS_IN_USE, SERVICE_RANGE_COVERS_PODS ->
                Finding.of(Severity.ERROR, text, "see docs/reference/kubernetes.md#services-inside-the-address-range");
            case DEVICES_CHANGED ->
                Finding.of(Severity.CRITICAL, text, "find and stop that program; the agent reverts its changes");
            default ->
                Finding.of(
                        Severity.ERROR,
                        text,
                        "see the agent's log: `journalctl -u fastdp`, or `kubectl logs` on Kubernetes");
        };
    }
}
