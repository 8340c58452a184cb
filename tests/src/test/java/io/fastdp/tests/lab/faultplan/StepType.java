package io.fastdp.tests.lab.faultplan;

import static io.fastdp.tests.lab.faultplan.Parameter.ATTACHMENT;
import static io.fastdp.tests.lab.faultplan.Parameter.ATTACH_DELAY;
import static io.fastdp.tests.lab.faultplan.Parameter.DEVICE;
import static io.fastdp.tests.lab.faultplan.Parameter.FEATURE;
import static io.fastdp.tests.lab.faultplan.Parameter.HOST_CHANGE;
import static io.fastdp.tests.lab.faultplan.Parameter.MTU;
import static io.fastdp.tests.lab.faultplan.Parameter.NODE;
import static io.fastdp.tests.lab.faultplan.Parameter.PACKETS;
import static io.fastdp.tests.lab.faultplan.Parameter.PEER;
import static io.fastdp.tests.lab.faultplan.Parameter.PORT;
import static io.fastdp.tests.lab.faultplan.Parameter.SECONDS;
import static io.fastdp.tests.lab.faultplan.Parameter.SIGNAL;
import static io.fastdp.tests.lab.faultplan.Parameter.SLOT;
import static io.fastdp.tests.lab.faultplan.Parameter.START_DELAY;
import static io.fastdp.tests.lab.faultplan.Parameter.VICTIM;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.faultplan.AgentSteps.Signal;
import io.fastdp.tests.lab.faultplan.cluster.Attachment;
import io.fastdp.tests.lab.faultplan.cluster.Feature;
import io.fastdp.tests.lab.faultplan.cluster.Underlay.Packets;
import io.fastdp.tests.lab.faults.HostChange;
import java.util.List;
import java.util.function.BiConsumer;

/** All steps: how often random plans choose each, what it does, and its parameters. The methods describe the steps. */
@SuppressWarnings("ImmutableEnumChecker") // The actions have no state, and the lists are unmodifiable.
public enum StepType {
    ADD(
            never(),
            (run, in) -> run.containers().add(in.word(), in.host(), in.oneOf(Attachment.class)),
            SLOT,
            NODE,
            ATTACHMENT),
    REMOVE(never(), (run, in) -> run.containers().remove(in.word()), SLOT),
    REPLACE(
            gentle(4),
            (run, in) -> run.containers().replace(in.word(), in.host(), in.oneOf(Attachment.class)),
            SLOT,
            NODE,
            ATTACHMENT),
    MOVE(
            gentle(2),
            (run, in) -> run.containers().move(in.word(), in.host(), in.oneOf(Attachment.class)),
            SLOT,
            NODE,
            ATTACHMENT),
    CRASH(gentle(1), (run, in) -> run.containers().crash(in.word()), SLOT),
    MISBEHAVE(gentle(1), (run, in) -> run.containers().misbehave(in.word()), SLOT),
    KILL_DURING_ADD(
            gentle(1),
            (run, in) -> run.containers().killDuringAdd(in.word(), in.host(), in.oneOf(Attachment.class), in.seconds()),
            SLOT,
            VICTIM,
            ATTACHMENT,
            ATTACH_DELAY),
    FILL(never(), (run, in) -> run.containers().fill()),

    ADD_LAUNCHER(never(), (run, in) -> run.guests().prepare(in.host()), NODE),
    MIGRATE(never(), (run, in) -> run.guests().migrate()),
    ABORT_MIGRATION(never(), (run, in) -> run.guests().abort()),
    DELETE_LAUNCHERS(never(), (run, in) -> run.guests().cleanUp()),
    STOP_GUEST(never(), (run, in) -> run.guests().stop()),
    CHECK_GUEST(never(), (run, in) -> run.guests().check()),

    START(gentle(1), (run, in) -> in.host().agent().start(), NODE),
    STOP(gentle(1), (run, in) -> run.agents().stop(in.host(), in.oneOf(Signal.class)), VICTIM, SIGNAL),
    RESTART(gentle(1), (run, in) -> run.agents().restart(in.host(), in.oneOf(Signal.class)), VICTIM, SIGNAL),
    SLOW_RESTART(
            gentle(1),
            (run, in) -> run.agents().slowRestart(in.host(), in.host(), in.seconds()),
            VICTIM,
            PEER,
            SECONDS),
    PAUSE(gentle(1), (run, in) -> run.agents().pause(in.host()), NODE),
    KILL_DURING_START(
            gentle(1), (run, in) -> run.agents().killDuringStart(in.host(), in.seconds()), VICTIM, START_DELAY),
    TOGGLE(gentle(2), (run, in) -> run.agents().toggle(in.host(), in.oneOf(Feature.class)), VICTIM, FEATURE),
    SWITCH_VERSION(gentle(1), (run, in) -> run.agents().switchVersion(in.host()), VICTIM),

    CHANGE_PASSWORD(gentle(3), (run, in) -> run.passwords().advance(in.host()), NODE),
    REBOOT(harsh(2), (run, in) -> run.hosts().reboot(in.host()), VICTIM),
    WIPE(harsh(2), (run, in) -> run.hosts().wipe(in.host()), VICTIM),
    RESTORE(harsh(1), (run, in) -> run.hosts().restore(in.host()), VICTIM),
    FAIL_OVER(harsh(2), (run, in) -> run.hosts().failOver(in.host(), in.host()), VICTIM, PEER),
    RMPEER(harsh(1), (run, in) -> run.hosts().removePeer(in.host(), in.host()), VICTIM, PEER),
    RESET(harsh(2), (run, in) -> run.hosts().reset(in.host()), VICTIM),

    DROP(harsh(3), (run, in) -> run.network().drop(in.host(), in.host(), in.oneOf(Packets.class)), NODE, PEER, PACKETS),
    CUT(harsh(2), (run, in) -> run.network().cut(in.host(), in.host(), in.oneOf(Packets.class)), NODE, PEER, PACKETS),
    ISOLATE(harsh(2), (run, in) -> run.network().isolate(in.host()), NODE),
    SET_MTU(harsh(1), (run, in) -> run.network().setMtu(in.host(), in.number()), NODE, MTU),
    FLAP(harsh(2), (run, in) -> run.network().flap(in.host()), NODE),
    CHANGE_HOST(
            harsh(9), (run, in) -> run.network().changeHost(in.host(), in.oneOf(HostChange.class)), NODE, HOST_CHANGE),
    FLUSH_RULES(harsh(2), (run, in) -> run.network().flushRules(in.host()), NODE),
    DELETE_DEVICE(harsh(3), (run, in) -> run.network().deleteDevice(in.host(), in.word()), NODE, DEVICE),
    SET_DOWN(harsh(2), (run, in) -> run.network().setDown(in.host(), in.word()), NODE, PORT),
    CROWD_BRIDGE(never(), (run, in) -> run.network().crowdBridge(in.host()), NODE),

    OUTAGE(
            gentle(1),
            (run, in) -> in.oneOf(Outage.class).inject(run, in.host(), in.seconds()),
            Parameter.OUTAGE,
            VICTIM,
            SECONDS),
    SLEEP(gentle(2), (run, in) -> Await.pause(in.seconds()), SECONDS),
    HEAL(never(), (run, in) -> run.recovery().heal()),
    CHECK(never(), (run, in) -> run.recovery().check()),
    FINISH(never(), (run, in) -> run.recovery().finish());

    private final Frequency frequency;
    private final BiConsumer<PlanRun, Arguments> action;
    private final List<Parameter> parameters;

    /** A harsh step allows loss. Some rounds have none, so that they show what the other steps lose. */
    private record Frequency(int weight, boolean harsh) {}

    StepType(Frequency frequency, BiConsumer<PlanRun, Arguments> action, Parameter... parameters) {
        this.frequency = frequency;
        this.action = action;
        this.parameters = List.of(parameters);
    }

    private static Frequency gentle(int weight) {
        return new Frequency(weight, false);
    }

    private static Frequency harsh(int weight) {
        return new Frequency(weight, true);
    }

    private static Frequency never() {
        return gentle(0);
    }

    int weight(boolean inHarshRound) {
        return frequency.harsh() && !inHarshRound ? 0 : frequency.weight();
    }

    List<Parameter> parameters() {
        return parameters;
    }

    void perform(PlanRun run, Arguments arguments) {
        action.accept(run, arguments);
    }
}
