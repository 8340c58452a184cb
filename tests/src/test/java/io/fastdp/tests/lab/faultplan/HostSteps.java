package io.fastdp.tests.lab.faultplan;

import static io.fastdp.tests.lab.faultplan.NotApplicableException.require;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.faultplan.cluster.Attachment;
import io.fastdp.tests.lab.faultplan.cluster.Container;
import io.fastdp.tests.lab.faultplan.cluster.FaultCluster;
import io.fastdp.tests.lab.faultplan.cluster.Feature;
import io.fastdp.tests.lab.faultplan.cluster.Host;
import io.fastdp.tests.lab.faultplan.invariants.ListedMembers;
import io.fastdp.tests.lab.faultplan.invariants.NothingLeft;
import io.fastdp.tests.lab.faultplan.invariants.RangeReclaimed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The steps in which a whole host fails or leaves. It returns with the next step that starts its agent. */
final class HostSteps {
    /** Longer than the interval at which an agent audits the kernel, and might restore an outdated entry. */
    private static final Duration AUDIT = Duration.ofSeconds(6);

    private final PlanRun run;
    private final FaultCluster cluster;

    /** Several hosts without state could be a majority, and rightly divide the range anew during a partition. */
    private final Set<Host> withoutState = new HashSet<>();

    HostSteps(PlanRun run) {
        this.run = run;
        this.cluster = run.cluster();
    }

    void reboot(Host host) {
        host.powerOff();
        host.agent().start();
    }

    /** Restarts an agent without its state files. Its containers keep running. */
    void wipe(Host host) {
        loseState(host);
        host.agent().kill();
        host.replaceDisk();
        host.agent().start();
    }

    /** Shuts a host down, and attaches the address of one of its containers on another. */
    void failOver(Host host, Host successor) {
        List<Container> lost = cluster.containers().on(host);
        require(!lost.isEmpty() && successor.agent().answers(), "a container, and a successor that answers");
        host.agent().terminate();
        host.powerOff();
        run.containers()
                .claim(
                        lost.get(0).slot(),
                        successor,
                        Attachment.CLI,
                        lost.get(0).address());
    }

    /**
     * Ends all faults, destroys a host and declares it gone. New containers on the successor get its addresses, first
     * that of its bridge. They must work while the host is still away.
     */
    void removePeer(Host host, Host successor) {
        run.recovery().heal();
        loseState(host);
        List<String> addresses = new ArrayList<>(host.bridgeAddresses());
        cluster.containers().on(host).forEach(container -> addresses.add(container.address()));
        host.agent().kill();
        host.powerOff();
        host.replaceDisk();
        cluster.journal()
                .note("  "
                        + successor
                                .node()
                                .fastdp("rmpeer", "--gone", host.node().peerName()));
        run.checker().await(new RangeReclaimed(host, successor));
        List<String> slots = cluster.containers().freeSlots().stream()
                .filter(slot -> !successor.isolates(slot))
                .toList();
        for (int i = 0; i < Math.min(slots.size(), addresses.size()); i++) {
            // A successor that had no gateway yet may have taken the address for that.
            if (!successor.bridgeAddresses().contains(addresses.get(i))) {
                run.containers().insist(slots.get(i), successor, Optional.of(addresses.get(i)));
            }
        }
        Await.pause(AUDIT);
        run.checker().checkTraffic();
        run.checker().await(new ListedMembers(cluster.peersOf(host)));
    }

    /** Runs {@code fastdp reset}, which may refuse if no peer can take the host's addresses. */
    void reset(Host host) {
        require(host.agent().answers(), "an agent that answers");
        loseState(host);
        cluster.probes().stop(host);
        CommandResult result = host.node().program("reset", host.dbPrefixFlag());
        if (result.succeeded()) {
            afterReset(host);
        } else {
            cluster.journal().note("  refused: " + result);
        }
    }

    void forceReset(Host host) {
        cluster.traffic().allowLoss(host);
        cluster.probes().stop(host);
        host.node().program("reset", "--force", host.dbPrefixFlag()).orFail();
        afterReset(host);
    }

    private void afterReset(Host host) {
        host.agent().awaitExit();
        run.checker().await(new NothingLeft(host));
        cluster.containers().on(host).forEach(cluster.containers()::kill);
    }

    private void loseState(Host host) {
        require(Set.of(host).containsAll(withoutState), "that all other hosts have their state");
        withoutState.add(host);
        cluster.traffic().allowLoss(host);
    }

    /** Without a password, a removed host can rejoin only after {@code fastdp connect} on a member. */
    void readmit() {
        for (Host returning : withoutState) {
            cluster.peersOf(returning).stream()
                    .filter(member -> !member.has(Feature.PASSWORD))
                    .forEach(member -> member.agent()
                            .api()
                            .request("POST", "/connect?peer=" + returning.node().address()));
        }
    }

    /** Boots a host from the disk that it had at the last check, while all other hosts are reachable. */
    void restore(Host host) {
        require(host.isCurrent() && host.hasSnapshot(), "a snapshot, and an agent that compares its ring");
        run.recovery().heal();
        loseState(host);
        host.powerOff();
        host.restoreSnapshot();
        cluster.containers().onDiskRestored(host);
        run.recovery().heal();
    }

    void onHealed() {
        withoutState.clear();
    }
}
