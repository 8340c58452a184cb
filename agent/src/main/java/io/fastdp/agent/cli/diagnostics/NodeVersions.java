package io.fastdp.agent.cli.diagnostics;

import io.fastdp.diagnostics.doctor.DoctorRpcHandler;
import io.fastdp.diagnostics.doctor.finding.DoctorNote;
import io.fastdp.diagnostics.rpc.RpcReply;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Groups the nodes by the version of their agents, for the note of {@code fastdp doctor} that they differ. That is not
 * a fault, because it is the normal state during an upgrade. Confined to one thread.
 */
final class NodeVersions {
    private static final String WEAVE_NET = "Weave Net";
    /** For a node whose agent sends no valid version. */
    private static final String UNKNOWN = "unknown";

    private static final String THIS_NODE = "this node";
    private static final String ADVICE = "finish the upgrade or the migration, so that all nodes run one version";

    private final Map<String, List<String>> nodesByVersion = new LinkedHashMap<>();

    /** Adds the version of this node's agent. */
    void addOwn(String version) {
        add(checked(version), THIS_NODE);
    }

    /** Adds another node, unless its reply to the doctor's request says nothing about its program. */
    void add(RpcReply<DoctorRpcHandler.Response> reply) {
        String version = reply.answer().version();
        switch (reply.detail()) {
            case WEAVE_NET -> add(WEAVE_NET, reply.node());
            case UNACKNOWLEDGED -> {} // That is a finding, and says nothing about a version.
            case NONE -> {
                if (reply.refusal().isEmpty()) {
                    add(checked(version), reply.node());
                }
            }
        }
    }

    private void add(String version, String node) {
        nodesByVersion.computeIfAbsent(version, key -> new ArrayList<>()).add(node);
    }

    /** Another node's text could contain terminal escape sequences. */
    private static String checked(String version) {
        return version.matches("[\\w.+-]{1,128}") ? version : UNKNOWN;
    }

    /**
     * Returns the lines of the note, or nothing if all nodes run one version.
     *
     * @param names shortens a list of nodes to one line
     */
    String text(Function<List<String>, String> names) {
        if (nodesByVersion.size() < 2) {
            return "";
        }
        StringBuilder text = new StringBuilder("note: " + what() + "\n");
        nodesByVersion.forEach((version, nodes) -> text.append("    ")
                .append(version)
                .append(": ")
                .append(names.apply(nodes))
                .append('\n'));
        return text + (areDifferent() ? "    fix: " + ADVICE + "\n" : "");
    }

    /** Returns the note for {@code --json}, unless all nodes run one version. */
    Optional<DoctorNote> note() {
        if (nodesByVersion.size() < 2) {
            return Optional.empty();
        }
        String toDo = areDifferent() ? ADVICE : "run 'fastdp version' on the nodes whose version is unknown";
        return Optional.of(new DoctorNote(what(), toDo, new DoctorNote.Versions(nodesByVersion)));
    }

    /** Whether other nodes have replied, and all of them run Weave Net. */
    boolean areAllOthersWeaveNet() {
        return nodesByVersion.containsKey(WEAVE_NET)
                && nodesByVersion.entrySet().stream()
                        .allMatch(version -> version.getKey().equals(WEAVE_NET)
                                || version.getValue().equals(List.of(THIS_NODE)));
    }

    private String what() {
        return areDifferent() ? "the nodes run different versions" : "the nodes may run different versions";
    }

    private boolean areDifferent() {
        return nodesByVersion.size() - (nodesByVersion.containsKey(UNKNOWN) ? 1 : 0) > 1;
    }
}
