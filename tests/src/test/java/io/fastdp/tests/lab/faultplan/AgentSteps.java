package io.fastdp.tests.lab.faultplan;

import static io.fastdp.tests.lab.faultplan.NotApplicableException.require;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.faultplan.cluster.FaultCluster;
import io.fastdp.tests.lab.faultplan.cluster.Feature;
import io.fastdp.tests.lab.faultplan.cluster.Host;
import io.fastdp.tests.lab.faultplan.cluster.Underlay;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Supplier;

/** The steps that stop, start and reconfigure agents. The kernel keeps forwarding meanwhile. */
record AgentSteps(FaultCluster cluster, Supplier<Path> latestRelease) {
    private static final Duration LATE_CONNECTION = Duration.ofSeconds(5);

    enum Signal {
        TERM,
        KILL
    }

    void stop(Host host, Signal signal) {
        switch (signal) {
            case TERM -> host.agent().terminate();
            case KILL -> host.agent().kill();
        }
    }

    void restart(Host host, Signal signal) {
        stop(host, signal);
        host.agent().start();
    }

    /** Stops an agent for some time. The next one connects to one peer some seconds later than to the others. */
    void slowRestart(Host host, Host latePeer, Duration downtime) {
        host.agent().terminate();
        Await.pause(downtime);
        cluster.underlay().cut(host, latePeer, Underlay.Packets.MESH);
        host.agent().start();
        Await.pause(LATE_CONNECTION);
        cluster.underlay().restore();
    }

    void pause(Host host) {
        require(host.agent().answers(), "an agent that answers");
        host.agent().pause();
    }

    void killDuringStart(Host host, Duration delay) {
        host.agent().kill();
        host.agent().launch();
        Await.pause(delay);
        host.agent().kill();
    }

    /** Restarts an agent with a flag added or removed. */
    void toggle(Host host, Feature feature) {
        host.toggle(feature);
        restart(host, Signal.TERM);
    }

    /** Rolls a host back to the latest release, or upgrades it again. */
    void switchVersion(Host host) {
        host.install(host.isCurrent() ? latestRelease.get() : Environment.program());
        restart(host, Signal.TERM);
    }
}
