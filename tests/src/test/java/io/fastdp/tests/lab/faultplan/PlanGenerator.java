package io.fastdp.tests.lab.faultplan;

import io.fastdp.tests.lab.faultplan.cluster.Attachment;
import io.fastdp.tests.lab.faultplan.cluster.FaultCluster;
import io.fastdp.tests.lab.faultplan.cluster.Feature;
import io.fastdp.tests.lab.faultplan.cluster.Underlay;
import io.fastdp.tests.lab.faults.HostChange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Makes the plan of a seed: one timed outage, and then rounds of random steps that each end with a check. */
final class PlanGenerator {
    private static final int ROUNDS = 3;
    private static final int STEPS_PER_ROUND = 10;

    private static final int MIGRATIONS = 6;
    private static final List<StepType> DURING_MIGRATION = List.of(
            StepType.STOP,
            StepType.STOP,
            StepType.RESTART,
            StepType.RESTART,
            StepType.RESTART,
            StepType.PAUSE,
            StepType.TOGGLE,
            StepType.WIPE,
            StepType.CUT,
            StepType.FLUSH_RULES,
            StepType.DELETE_LAUNCHERS,
            StepType.DELETE_LAUNCHERS);

    private final RandomGenerator random;
    private final Profile profile;
    private final List<String> nodes;
    private final String spared;
    private String lastNode = "";

    private PlanGenerator(int seed, Profile profile) {
        this.random = new SplittableRandom(seed);
        this.profile = profile;
        this.nodes = IntStream.rangeClosed(1, pick(profile.sizes()))
                .mapToObj(String::valueOf)
                .toList();
        this.spared = pick(nodes);
    }

    static Plan generate(int seed, Profile profile) {
        PlanGenerator generator = new PlanGenerator(seed, profile);
        return new Plan(generator.nodes.size(), generator.features(seed), generator.steps(seed));
    }

    /** Makes a plan in which a guest migrates again and again, with a fault before and after each switch or abort. */
    static Plan generateMigrations(int seed, Profile profile) {
        PlanGenerator generator = new PlanGenerator(seed, profile);
        return new Plan(generator.nodes.size(), generator.features(seed), generator.migrations());
    }

    private List<Step> migrations() {
        String current = pick(nodes);
        List<Step> steps = new ArrayList<>(
                Step.parseAll("add a 1 cni; add b 2 cni; add c 3 cni; add-launcher " + current + "; check-guest"));
        for (int round = 0; round < MIGRATIONS; round++) {
            String target = pick(nodesExcept(current));
            boolean aborts = random.nextInt(3) == 0;
            steps.add(new Step(StepType.ADD_LAUNCHER, List.of(target)));
            Stream.of(
                            pick(DURING_MIGRATION),
                            aborts ? StepType.ABORT_MIGRATION : StepType.MIGRATE,
                            pick(DURING_MIGRATION),
                            StepType.CHECK_GUEST)
                    .map(this::step)
                    .forEach(steps::add);
            current = aborts ? current : target;
        }
        steps.addAll(Step.parseAll("stop-guest; check"));
        return steps;
    }

    private Step step(StepType type) {
        return new Step(type, type.parameters().stream().map(this::draw).toList());
    }

    private Set<Feature> features(int seed) {
        Set<Feature> features = new HashSet<>(profile.always());
        profile.optional().stream().filter(any -> random.nextInt(3) > 0).forEach(features::add);
        if (profile.hasPassword(seed)) {
            features.add(Feature.PASSWORD);
        }
        if (profile.isolates(seed)) {
            features.add(Feature.ISOLATE_SUBNETS);
        }
        return features;
    }

    private List<Step> steps(int seed) {
        List<Step> steps = new ArrayList<>(Step.parseAll("fill; check"));
        if (profile.crowdsABridge(seed)) {
            steps.add(0, new Step(StepType.CROWD_BRIDGE, List.of(nodes.get(0))));
        }
        // Consecutive seeds take the lengths in turn, so that a series covers both sides of every timeout.
        List<String> lengths = AgentTimeout.LEARNED_MAC.outagesUpToHere();
        String length = lengths.get(Math.floorMod(seed, lengths.size()));
        steps.add(new Step(StepType.OUTAGE, List.of(draw(Parameter.OUTAGE), draw(Parameter.VICTIM), length)));
        steps.addAll(Step.parseAll("check"));
        for (int round = 0; round < ROUNDS; round++) {
            boolean harsh = random.nextInt(3) > 0;
            List<StepType> types = Stream.of(StepType.values())
                    .filter(type -> type != StepType.CHANGE_PASSWORD || profile.hasPassword(seed))
                    .flatMap(type -> Collections.nCopies(type.weight(harsh), type).stream())
                    .toList();
            for (int i = 0; i < STEPS_PER_ROUND; i++) {
                steps.add(step(pick(types)));
            }
            steps.addAll(Step.parseAll("fill; check"));
        }
        steps.addAll(Step.parseAll("finish"));
        return steps;
    }

    private String draw(Parameter parameter) {
        String value = pick(values(parameter));
        if (parameter == Parameter.NODE || parameter == Parameter.VICTIM) {
            lastNode = value;
        }
        return value;
    }

    private List<String> values(Parameter parameter) {
        return switch (parameter) {
            case NODE -> nodes;
            case VICTIM -> nodesExcept(spared);
            case PEER -> nodesExcept(lastNode);
            case SLOT -> FaultCluster.SLOTS;
            case ATTACHMENT -> Words.all(Attachment.CNI, Attachment.CNI, Attachment.CLI);
            case SIGNAL -> Words.all(AgentSteps.Signal.values());
            case FEATURE -> profile.toggled().stream().map(Words::of).toList();
            case PACKETS -> Words.all(Underlay.Packets.values());
            case HOST_CHANGE -> Words.all(HostChange.values());
            case OUTAGE -> Words.all(Outage.values());
            case MTU -> List.of("1400", "1450", "9000");
            case DEVICE -> profile.devices();
            case PORT ->
                Stream.concat(profile.devices().stream(), Stream.of(ContainerSteps.PORT_PREFIX))
                        .toList();
            case SECONDS ->
                pick(List.of(AgentTimeout.HANDSHAKE, AgentTimeout.ADOPTION)).outagesUpToHere();
            case START_DELAY ->
                IntStream.range(5, 40)
                        .mapToObj(tenths -> String.valueOf(tenths / 10.0))
                        .toList();
            case ATTACH_DELAY -> List.of("0", "0.003", "0.01", "0.05");
        };
    }

    private List<String> nodesExcept(String excluded) {
        return nodes.stream().filter(node -> !node.equals(excluded)).toList();
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
