package io.fastdp.diagnostics.verify;

import io.fastdp.base.json.JsonRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The result of {@code fastdp verify}: reachability, round-trip time and path MTU for every pair of nodes, formatted as
 * a table, a list of faults or JSON. Immutable.
 */
public final class ReachabilityMatrix {
    /** The most nodes for which round-trip times fit into 80 columns. */
    private static final int MAX_NODES_WITH_TIMES = 10;

    private static final int MAX_NODES = 30;
    private static final int NAME_WIDTH = 16;
    private static final String LOST = "X";
    private static final String SMALL = "!";

    private final List<NodeResult> ends;

    /**
     * The measurements of one node's endpoint.
     *
     * @param node the node's name, safe to print
     * @param paths one per endpoint in matrix order, with an arbitrary value for itself; empty if the node did not
     *     respond
     * @param heard the addresses of the endpoints whose probes it received
     */
    public record NodeResult(String node, String address, List<Path> paths, Set<String> heard) {
        public NodeResult {
            paths = List.copyOf(paths);
            heard = Set.copyOf(heard);
        }
    }

    /**
     * The round trip between two endpoints.
     *
     * @param micros the shortest round-trip time; 0 if there was no reply
     * @param mtu the largest packet that passes; 0 if none does
     * @param limit the largest packet that applications send, according to the kernel's path MTU
     */
    public record Path(int micros, int mtu, int limit) implements JsonRecord {
        /** A path on which no probe was answered. */
        public static final Path NONE = new Path(0, 0, 0);
    }

    public ReachabilityMatrix(List<NodeResult> ends) {
        this.ends = List.copyOf(ends);
    }

    /** How many pairs there are. */
    public int pairs() {
        return ends.size() * (ends.size() - 1) / 2;
    }

    /** The faults, one line each, worst first. */
    public List<String> faults() {
        List<String> faults = new ArrayList<>();
        List<Integer> isolated = IntStream.range(0, ends.size())
                .filter(end -> ends.size() > 2 && lost(end) == ends.size() - 1)
                .boxed()
                .toList();
        isolated.forEach(end -> faults.add(ends.get(end).node() + " reaches no other node"));
        List<String> smaller = new ArrayList<>();
        for (int one = 0; one < ends.size(); one++) {
            for (int other = one + 1; other < ends.size(); other++) {
                if (isLost(one, other)) {
                    if (!isolated.contains(one) && !isolated.contains(other)) {
                        faults.add(lost(ends.get(one), ends.get(other)));
                    }
                } else if (hasLowMtu(one, other)) {
                    smaller.add("between " + ends.get(one).node() + " and "
                            + ends.get(other).node() + " packets of more than " + size(one, other)
                            + " bytes are lost, but pods send up to " + limit(one, other));
                }
            }
        }
        faults.addAll(smaller);
        return faults;
    }

    private static String lost(NodeResult one, NodeResult other) {
        boolean there = other.heard().contains(one.address());
        boolean back = one.heard().contains(other.address());
        if (there == back) {
            return one.node() + " and " + other.node() + " do not reach each other";
        }
        NodeResult from = there ? other : one;
        NodeResult to = there ? one : other;
        return "nothing from " + from.node() + " arrives at " + to.node() + "; the reverse direction works";
    }

    /** Whether probes pass between two nodes, given by their positions. */
    public boolean reaches(int one, int other) {
        return !isLost(one, other);
    }

    /** A round trip uses both directions, so both ends measure the same, except for random loss. */
    private boolean isLost(int one, int other) {
        return path(one, other).mtu() == 0 && path(other, one).mtu() == 0;
    }

    private int size(int one, int other) {
        return Math.max(path(one, other).mtu(), path(other, one).mtu());
    }

    private Path path(int from, int to) {
        List<Path> paths = ends.get(from).paths();
        return to < paths.size() ? paths.get(to) : Path.NONE;
    }

    private long lost(int end) {
        return IntStream.range(0, ends.size())
                .filter(other -> other != end && isLost(end, other))
                .count();
    }

    private long lowMtuCount(int end) {
        return IntStream.range(0, ends.size())
                .filter(other -> other != end && hasLowMtu(end, other))
                .count();
    }

    private boolean hasLowMtu(int one, int other) {
        return !isLost(one, other) && size(one, other) < limit(one, other);
    }

    private int limit(int one, int other) {
        return Math.min(path(one, other).limit(), path(other, one).limit());
    }

    /** The lines of the table. Nodes with the most faults come first; nodes that do not fit are omitted. */
    public List<String> lines() {
        List<Integer> order = IntStream.range(0, ends.size())
                .boxed()
                .sorted(Comparator.<Integer>comparingLong(end -> -lost(end))
                        .thenComparingLong(end -> -lowMtuCount(end)))
                .limit(MAX_NODES)
                .toList();
        boolean times = ends.size() <= MAX_NODES_WITH_TIMES;
        String cell = times ? "%6s" : "%2s";
        List<String> lines = new ArrayList<>();
        lines.add(" ".repeat(NAME_WIDTH + 3)
                + IntStream.rangeClosed(1, order.size())
                        .mapToObj(number -> cell.formatted(times ? number : number % 10))
                        .collect(Collectors.joining()));
        for (int row = 0; row < order.size(); row++) {
            int from = order.get(row);
            String name = ends.get(from).node();
            String fitting = name.length() > NAME_WIDTH ? name.substring(0, NAME_WIDTH - 1) + "~" : name;
            lines.add("%2d %-16s".formatted(row + 1, fitting)
                    + order.stream()
                            .map(to -> cell.formatted(cell(from, to, times)))
                            .collect(Collectors.joining()));
        }
        lines.add((times ? "round trips in ms" : ". reached") + "; " + LOST + " not reached; " + SMALL
                + " large packets are lost");
        if (order.size() < ends.size()) {
            lines.add("and " + (ends.size() - order.size()) + " nodes with no more faults than these");
        }
        return lines;
    }

    /** The path between two nodes. Its {@code mtu} is 0 if nothing passes. */
    public record Pair(String one, String other, int micros, int mtu) implements JsonRecord {}

    /** Each pair once, for programs. */
    public List<Pair> allPairs() {
        List<Pair> all = new ArrayList<>();
        for (int one = 0; one < ends.size(); one++) {
            for (int other = one + 1; other < ends.size(); other++) {
                all.add(new Pair(ends.get(one).node(), ends.get(other).node(), micros(one, other), size(one, other)));
            }
        }
        return all;
    }

    private int micros(int one, int other) {
        return path(one, other).mtu() > 0
                ? path(one, other).micros()
                : path(other, one).micros();
    }

    private String cell(int from, int to, boolean times) {
        if (from == to) {
            return "-";
        }
        if (isLost(from, to)) {
            return LOST;
        }
        int micros = micros(from, to);
        String time =
                micros < 10_000 ? String.format(Locale.ROOT, "%.2f", micros / 1000.0) : String.valueOf(micros / 1000);
        String mark = hasLowMtu(from, to) ? SMALL : "";
        return times ? time + mark : mark.isEmpty() ? "." : mark;
    }
}
