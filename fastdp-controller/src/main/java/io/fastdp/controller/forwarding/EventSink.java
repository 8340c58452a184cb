package io.fastdp.controller.forwarding;

import java.time.Duration;

/** Accepts events for the agent loop. Thread-safe; never blocks. */
@FunctionalInterface
public interface EventSink {
    /** How long a node with many connections holds back the events of heartbeats, to handle them together. */
    Duration HEARTBEAT_BATCHING = Duration.ofMillis(10);

    /**
     * Queues an event for the agent loop. If too many wait, missed and relayed frames and messages of peers are
     * dropped.
     */
    void post(AgentEvent event);
}
