package io.fastdp.agent;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * An action that restarts the agent within the same process. The new agent keeps the current connection targets, which
 * are the addresses of the peers that it is configured to dial.
 */
record AgentRestart(Supplier<List<String>> peers, Consumer<AgentLifecycle.Outcome> ending) implements Runnable {
    @Override
    public void run() {
        ending.accept(AgentLifecycle.Outcome.restart(peers.get()));
    }
}
