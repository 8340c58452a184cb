package io.fastdp.tests.lab.faultplan.invariants;

import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.DoctorRuns;
import io.fastdp.tests.lab.faultplan.cluster.FaultCluster;
import io.fastdp.tests.lab.faultplan.cluster.Feature;
import io.fastdp.tests.lab.faultplan.cluster.Host;
import io.fastdp.tests.lab.faultplan.cluster.Violation.Kind;
import io.fastdp.tests.lab.faultplan.cluster.Violations;
import java.util.ArrayList;
import java.util.List;

/** {@code fastdp doctor} reports only what follows from the hosts' flags and from the lab's kernel. */
record QuietDoctor(FaultCluster cluster) implements Invariant {
    @Override
    public void check(Violations found) {
        Host host = cluster.hosts().stream().filter(Host::isCurrent).findFirst().orElseThrow();
        CommandResult outcome = host.node()
                .fastdp(
                        "doctor",
                        "--timeout=1m",
                        "--host-root=" + cluster.lab().directory("host"),
                        host.dbPrefixFlag());
        found.expect(outcome.status() < 2, Kind.DOCTOR, outcome.toString());
        List<String> expected = expectedPhrases();
        DoctorRuns.faults(outcome)
                .filter(line -> expected.stream().noneMatch(line::contains))
                .forEach(line -> found.add(Kind.DOCTOR, line));
    }

    /** {@link FullMesh} and {@link FastPaths} judge the paths more exactly. */
    private List<String> expectedPhrases() {
        List<String> phrases = new ArrayList<>(List.of("has not offered a route"));
        // An agent remembers repeated short faults for longer than a check waits.
        phrases.add("of its packets in the last minutes");
        phrases.add(
                "routed into the container network from " + cluster.stranger().address());
        if (cluster.hosts().stream().anyMatch(Host::hasOnlySleeve)) {
            phrases.add("sleeve");
        }
        // 0.7.0 takes the refusal of the datagrams that the test sends to the VXLAN port for a lost key.
        cluster.hosts().stream()
                .filter(host -> !host.isCurrent())
                .forEach(host ->
                        phrases.add(host + ": this host lacks the right IPsec key for packets (XfrmOutNoStates)"));
        if (cluster.host(1).has(Feature.PASSWORD)) {
            phrases.add("the connection is encrypted");
        }
        if (!cluster.kernel().nftables()) {
            phrases.add("the source guard is not in force");
            phrases.add("the kernel refuses the table fastdp-routed");
        }
        return phrases;
    }
}
