package io.fastdp.tests.lab.faultplan;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.faultplan.cluster.FaultCluster;
import io.fastdp.tests.lab.faultplan.cluster.Host;
import io.fastdp.tests.lab.faultplan.cluster.Underlay.Packets;
import java.time.Duration;

/** The ways in which a host falls silent for a set time. Only {@link #NETWORK} may lose datagrams at once. */
enum Outage {
    /** The agent is killed, so its connections close. */
    CRASH,
    /** The agent is suspended, and its kernel still acknowledges what peers send. */
    HANG,
    /** A firewall drops the agent's TCP connections, so they time out. */
    MESH,
    /** The switch drops everything. */
    NETWORK;

    /** The end of the outage also ends all other faults of the switch. */
    void inject(PlanRun run, Host host, Duration length) {
        NotApplicableException.require(host.agent().answers(), "an agent that answers");
        FaultCluster cluster = run.cluster();
        switch (this) {
            case CRASH -> host.agent().kill();
            case HANG -> host.agent().pause();
            case MESH -> {
                cluster.traffic().onHeld(host);
                cluster.peersOf(host).forEach(peer -> cluster.underlay().cut(host, peer, Packets.MESH));
            }
            case NETWORK -> run.network().isolate(host);
        }
        Await.pause(length);
        cluster.underlay().restore();
        host.agent().start();
    }
}
