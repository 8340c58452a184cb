package io.fastdp.tests.lab.faultplan;

import static io.fastdp.tests.lab.faultplan.NotApplicableException.require;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.diagnostics.report.ReportReader;
import io.fastdp.netlink.MacAddress;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.faultplan.cluster.FaultCluster;
import io.fastdp.tests.lab.faultplan.cluster.Host;
import io.fastdp.tests.lab.faultplan.cluster.Violation.Kind;
import io.fastdp.tests.lab.guest.NamespaceGuest;
import io.fastdp.tests.lab.guest.Site;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The steps in which one guest migrates between pods that ask for its MAC address. It sends nothing unasked, so only the agents can find it. */
final class GuestSteps {
    private static final String MAC = "02:00:00:00:00:05";
    private static final String ADDRESS = "fe80::5";

    private final PlanRun run;
    private final FaultCluster cluster;
    private final List<Pod> ended = new ArrayList<>();
    private NamespaceGuest guest;
    private Optional<Pod> current = Optional.empty();
    private Optional<Pod> target = Optional.empty();
    private int pods;

    /** The node is that of the host's boot in which the pod started. */
    private record Pod(Host host, Node node, Site site) {
        boolean isAlive() {
            return host.isOn() && host.node().equals(node);
        }
    }

    GuestSteps(PlanRun run) {
        this.run = run;
        this.cluster = run.cluster();
    }

    /** Starts the target pod of a migration, or boots the guest if it does not run. */
    void prepare(Host host) {
        forgetDeadPods();
        require(host.agent().answers(), "an agent that answers");
        require(
                target.isEmpty()
                        && Stream.concat(current.stream(), ended.stream()).noneMatch(pod -> pod.host() == host),
                "no other target, and a host without a launcher");
        require(current.isEmpty() || knowsTheGuest(host), "an agent that knows where the guest is");
        String name = "launcher" + ++pods;
        cluster.lab().addNamespace(name);
        assertThat(call(host, "ADD", name)).as("the ADD of " + name).isTrue();
        // Until KubeVirt has rewired a pod, its frames have the guest's MAC address.
        Lab.ipIn(name, "address add 192.0.2.5/24 dev eth0");
        Lab.run(name, "ping", "-c1", "-W0.1", "192.0.2.6");
        Pod pod = new Pod(host, host.node(), Site.inLauncher(name));
        if (current.isPresent()) {
            target = Optional.of(pod);
            return;
        }
        if (guest == null) {
            guest = new NamespaceGuest(cluster.lab(), MAC, ADDRESS + "/64");
        }
        guest.migrateTo(pod.site());
        current = Optional.of(pod);
    }

    /** Moves the guest. Its old pod stays until {@link #cleanUp}. */
    void migrate() {
        Pod next = takeTarget();
        guest.migrateTo(next.site());
        ended.add(current.orElseThrow());
        current = Optional.of(next);
    }

    void abort() {
        ended.add(takeTarget());
    }

    /** Shuts the guest down, so that the other invariants see only containers. */
    void stop() {
        current.ifPresent(ended::add);
        current = Optional.empty();
        cleanUp();
    }

    /** Deletes the ended pods whose agents answer. */
    void cleanUp() {
        forgetDeadPods();
        ended.removeIf(pod -> pod.host().agent().answers()
                && call(pod.host(), "DEL", pod.site().namespace()));
    }

    /** Checks that a target pod has not spoken for the guest. That must hold at any moment. */
    void checkTarget() {
        forgetDeadPods();
        target.ifPresent(pod -> cluster.violations()
                .expect(
                        !speaks(pod.host()),
                        Kind.GUEST,
                        "the target on " + pod.host() + " speaks before the guest has moved"));
    }

    /** Ends all faults. Then only the guest's port may speak for it, every agent must know that, and all containers must reach it. */
    void check() {
        run.recovery().heal();
        forgetDeadPods();
        require(current.isPresent(), "a guest");
        run.checker()
                .await(found -> cluster.hosts().forEach(host -> {
                    found.expect(
                            speaks(host) == (host == current.get().host()),
                            Kind.GUEST,
                            "the port on " + host + " is in the wrong state");
                    found.expect(
                            knowsTheGuest(host),
                            Kind.GUEST,
                            host + " does not know that the guest is on "
                                    + current.get().host());
                }));
        cleanUp();
        run.checker()
                .await(found -> cluster.containers().all().stream()
                        .filter(each -> !each.isIsolated())
                        .forEach(each -> found.expect(
                                each.pod()
                                        .run(
                                                "ping",
                                                "-c1",
                                                "-W1",
                                                ADDRESS + "%" + each.pod().device())
                                        .succeeded(),
                                Kind.GUEST,
                                each + " does not reach the guest")));
    }

    private Pod takeTarget() {
        forgetDeadPods();
        Pod pod = target.orElseThrow(() -> new NotApplicableException("a target pod"));
        target = Optional.empty();
        return pod;
    }

    private void forgetDeadPods() {
        current = current.filter(Pod::isAlive);
        if (current.isEmpty()) {
            target.ifPresent(ended::add);
        }
        target = target.filter(pod -> pod.isAlive() && current.isPresent());
        ended.removeIf(pod -> !pod.isAlive());
    }

    private static boolean speaks(Host host) {
        return host.shell("(ip link; bridge fdb) | grep -E 'active=%s|^%1$s dev %s'"
                        .formatted(MAC, ContainerSteps.PORT_PREFIX))
                .succeeded();
    }

    private boolean knowsTheGuest(Host host) {
        try {
            return ReportReader.parse(host.agent()
                            .api()
                            .http(ReportReader.PATH_WITH_MAC + MAC)
                            .output())
                    .router()
                    .ownerOf(MacAddress.parse(MAC))
                    .filter(owner ->
                            owner.name().equals(current.orElseThrow().node().peerName()))
                    .isPresent();
        } catch (IOException e) {
            return false;
        }
    }

    private static boolean call(Host host, String command, String pod) {
        try {
            return Site.callWithMac(host.cniSocket(), command, pod, MAC).status() == 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
