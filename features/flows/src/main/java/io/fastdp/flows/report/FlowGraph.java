package io.fastdp.flows.report;

import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.TreeMultimap;
import io.fastdp.base.text.Abridged;
import io.fastdp.policy.explain.Port;
import io.fastdp.policy.explain.TextPage;
import io.fastdp.policy.explain.Verdict;
import java.util.stream.Stream;

/** Draws a listing in Graphviz's DOT language, with a box for each namespace. Blocked flows are red and dashed. Stateless. */
public final class FlowGraph {
    private static final int MAX_PORTS = 4;

    private record Edge(String source, String destination, Verdict outcome) {}

    private FlowGraph() {}

    public static String of(FlowListing listing) {
        StringBuilder dot = new StringBuilder(
                listing.coverage().describe(new TextPage()).toString().replaceAll("(?m)^", "// "));
        dot.append("digraph flows {\n  rankdir=LR;\n  node [shape=box];\n");
        SetMultimap<String, String> namespaces = TreeMultimap.create();
        ListMultimap<Edge, Port> edges = LinkedListMultimap.create();
        for (FlowListing.Line line : listing.flows()) {
            Stream.of(line.source(), line.destination())
                    .filter(end -> !end.namespace().isEmpty())
                    .forEach(end -> namespaces.put(end.namespace(), end.text()));
            edges.put(new Edge(line.source().text(), line.destination().text(), line.outcome()), line.port());
        }
        namespaces.asMap().forEach((namespace, ends) -> {
            dot.append("  subgraph %s {\n    label=%s;\n".formatted(quoted("cluster_" + namespace), quoted(namespace)));
            ends.forEach(end -> dot.append(
                    "    %s [label=%s];\n".formatted(quoted(end), quoted(end.substring(namespace.length() + 1)))));
            dot.append("  }\n");
        });
        edges.asMap()
                .forEach((edge, ports) -> dot.append("  %s -> %s [label=%s%s];\n"
                        .formatted(
                                quoted(edge.source()),
                                quoted(edge.destination()),
                                quoted(Abridged.join(ports, MAX_PORTS)),
                                edge.outcome() == Verdict.BLOCKED ? ", color=red, fontcolor=red, style=dashed" : "")));
        return dot.append("}\n").toString();
    }

    private static String quoted(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }
}
