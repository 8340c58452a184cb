package io.fastdp.controller.loop;

import com.google.common.util.concurrent.Uninterruptibles;
import io.fastdp.base.concurrent.Threads;
import io.fastdp.controller.forwarding.AgentEvent;
import io.fastdp.controller.forwarding.Effect;
import io.fastdp.controller.forwarding.EventSink;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.ForwardingStateMachine;
import io.fastdp.controller.forwarding.Transition;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The agent's main event loop and the only writer of the forwarding state. It takes events from its queue, applies the
 * {@link ForwardingStateMachine} to each, and passes on the resulting effects. Runs on its own thread, {@code fastdp-agent}.
 */
public final class AgentLoop implements AutoCloseable {
    private static final Duration MAX_WAIT = Duration.ofHours(1);
    private static final Duration MAX_TURN = Duration.ofMinutes(1);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    /** With more connections than these, a heartbeat waits for those of other peers, which are due at the same time. */
    private static final int FEW_CONNECTIONS = 50;

    private static final Logger LOG = LoggerFactory.getLogger(AgentLoop.class);

    private final EventQueue queue;
    private final Output output;
    private final Supplier<Duration> clock;
    private final Thread thread = Threads.of("fastdp-agent", this::run);
    private volatile ForwardingState state;
    private volatile Optional<Duration> turnBegan = Optional.empty();

    /** Receives the loop's decisions. Called on the loop; must not block. */
    public interface Output {
        /** Carries out an effect. */
        void run(Effect effect);

        /** Receives a state that may need other flows; called once after all waiting events. */
        void forward(ForwardingState state);
    }

    /**
     * A loop that has not started.
     *
     * @param initial the state to begin with
     * @param queue holds the events
     * @param output receives decisions
     * @param clock monotonic time since the start
     */
    public AgentLoop(ForwardingState initial, EventQueue queue, Output output, Supplier<Duration> clock) {
        this.state = initial;
        this.queue = queue;
        this.output = output;
        this.clock = clock;
    }

    /** Starts the thread, which first passes the initial state to the output. */
    public void start() {
        thread.start();
    }

    private void run() {
        guarded("the initial state", () -> output.forward(state));
        try {
            while (true) {
                List<AgentEvent> batch = queue.take(untilNextWake(), batching());
                turnBegan = Optional.of(clock.get());
                turn(batch);
                turnBegan = Optional.empty();
            }
        } catch (InterruptedException e) {
            LOG.debug("The agent loop ends");
        }
    }

    private Duration batching() {
        return state.links().connections().size() > FEW_CONNECTIONS ? EventSink.HEARTBEAT_BATCHING : Duration.ZERO;
    }

    private Duration untilNextWake() {
        Duration now = clock.get();
        return ForwardingStateMachine.nextWake(state, now)
                .map(at -> at.minus(now))
                .orElse(MAX_WAIT);
    }

    private void turn(List<AgentEvent> batch) {
        ForwardingState before = state;
        batch.forEach(this::handle);
        handle(new AgentEvent.Tick());
        if (!state.forwardsLike(before)) {
            guarded("a new state", () -> output.forward(state));
        }
    }

    private void handle(AgentEvent event) {
        guarded(event.getClass().getSimpleName(), () -> {
            Transition step = ForwardingStateMachine.decide(state, event, clock.get());
            state = step.next();
            step.effects().forEach(output::run);
        });
    }

    /** An event that fails is logged with its stack trace and skipped, so that forwarding goes on. */
    private static void guarded(String what, Runnable work) {
        try {
            work.run();
        } catch (RuntimeException e) {
            LOG.error("The agent could not handle {} and skipped it", what, e);
        }
    }

    /** The newest state, for any thread. It also contains details that change no flow, such as the MTU of a path. */
    public ForwardingState state() {
        return state;
    }

    /** A warning if one turn of the loop has taken over a minute; turns normally end within a second. */
    public Optional<String> hang() {
        return turnBegan
                .map(clock.get()::minus)
                .filter(busy -> busy.compareTo(MAX_TURN) > 0)
                .map(busy -> "the agent loop has been blocked for " + busy.toSeconds() + " s");
    }

    /** Ends the loop and drops waiting events. Idempotent; waits for a second at most. */
    @Override
    public void close() {
        queue.close();
        Uninterruptibles.joinUninterruptibly(thread, CLOSE_TIMEOUT);
    }
}
