package io.fastdp.agent.http;

import com.google.common.collect.Lists;
import io.fastdp.agent.nodes.NodeSurvey;
import io.fastdp.agent.nodes.NodeTable;
import io.fastdp.agent.status.AgentControl;
import io.fastdp.base.text.Plural;
import io.fastdp.diagnostics.doctor.DoctorRpcHandler;
import io.fastdp.diagnostics.doctor.finding.ClusterFindings;
import io.fastdp.diagnostics.doctor.finding.DoctorNote;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.doctor.finding.NodeFindings;
import io.fastdp.diagnostics.doctor.reading.DoctorTimeout;
import io.fastdp.diagnostics.rpc.RpcResult;
import io.fastdp.mesh.peer.PeerName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Runs the doctor's checks on this node and on the others, for the web page. Blocks for some seconds. */
public record NetworkCheck(DoctorRpcHandler local, AgentControl agent, NodeSurvey survey)
        implements WebPageFindings.NodeCheck {
    /** In a larger network, only the nodes that report a problem are examined, and at most this many. */
    static final int MAX_NODES = 20;

    private static final int MAX_FINDINGS_PER_NODE = 20;

    @Override
    public CompletionStage<NodeTable> nodes() {
        return survey.table();
    }

    @Override
    public NodeFindings run() throws InterruptedException {
        NodeTable table = survey.table().toCompletableFuture().join();
        List<NodeTable.Row> others = table.nodes().stream()
                .filter(row -> row.state() != NodeTable.State.ABSENT && row.path() != NodeTable.Path.SELF)
                .toList();
        List<NodeTable.Row> suspects = others.stream()
                .filter(row -> others.size() <= MAX_NODES || !row.problems().isEmpty())
                .toList();
        List<NodeTable.Row> asked = suspects.stream().limit(MAX_NODES).toList();
        List<CompletableFuture<RpcResult>> requests =
                asked.stream().map(this::request).toList();
        NodeFindings own = local.findings();
        ClusterFindings all = new ClusterFindings();
        own.findings().forEach(all::add);
        List<String> unseen = new ArrayList<>(own.unseen());
        for (int i = 0; i < asked.size(); i++) {
            addRemote(asked.get(i), requests.get(i).join(), all, unseen);
        }
        suspects.stream().skip(MAX_NODES).forEach(row -> addReported(row, all));
        if (others.size() > asked.size()) {
            unseen.add(Plural.of(others.size() - asked.size(), "node")
                    + ", apart from the problems that their agents report");
        }
        List<Finding> findings = new ArrayList<>(Lists.transform(all.list(), NetworkCheck::located));
        absent(table).ifPresent(findings::add);
        table.differences()
                .forEach(text -> findings.add(Finding.of(Finding.Severity.WARNING, text, "make all members agree")
                        .about(text)));
        return new NodeFindings(findings, unseen, own.isPartial());
    }

    private CompletableFuture<RpcResult> request(NodeTable.Row node) {
        var kind = DoctorRpcHandler.KIND;
        return agent.peerRpc()
                .orElseThrow()
                .request(
                        PeerName.parse(node.peer()),
                        kind.name(),
                        kind.arguments(DoctorRpcHandler.Request.of(DoctorTimeout.DEFAULT)),
                        DoctorTimeout.DEFAULT.otherNodes());
    }

    private static void addRemote(NodeTable.Row node, RpcResult result, ClusterFindings all, List<String> unseen) {
        try {
            DoctorRpcHandler.Response response = result.answerOrThrow(DoctorRpcHandler.KIND);
            response.findings().stream()
                    .limit(MAX_FINDINGS_PER_NODE)
                    .flatMap(finding -> finding.toFinding().stream())
                    .forEach(finding -> all.add(node.name(), finding));
            if (response.timedOut().orElse(false)) {
                unseen.add(node.name() + ": some checks timed out");
            }
        } catch (IOException e) {
            unseen.add(node.name() + ": " + e.getMessage());
            if (node.state() == NodeTable.State.UP) {
                addReported(node, all);
            }
        }
    }

    private static void addReported(NodeTable.Row node, ClusterFindings all) {
        node.problems()
                .forEach(text ->
                        all.add(node.name(), Finding.of(Finding.Severity.WARNING, text, "run `fastdp doctor` there")));
    }

    /** Begins the finding with the nodes that have it, unless it is only this one or they have merely noticed it. */
    private static Finding located(ClusterFindings.Shared shared) {
        Finding finding = shared.finding();
        if (shared.others().isEmpty() || finding.isAboutPeer()) {
            return finding;
        }
        List<String> names = new ArrayList<>(shared.here() ? List.of("this node") : List.of());
        names.addAll(shared.others());
        String where = DoctorNote.names(names);
        Finding named = new Finding(
                finding.severity(),
                where + ": " + finding.what(),
                finding.since(),
                finding.advice(),
                finding.evidence(),
                finding.repair());
        return shared.here() ? named.identifiedBy(finding.key()) : named.about(where + ": " + finding.key());
    }

    /** The doctor notices an absent member only if it owns addresses or is a target. */
    private static Optional<Finding> absent(NodeTable table) {
        List<String> names = table.nodes().stream()
                .filter(row -> row.state() == NodeTable.State.ABSENT)
                .map(NodeTable.Row::name)
                .toList();
        if (names.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(Finding.of(
                        Finding.Severity.WARNING,
                        DoctorNote.names(names) + (names.size() == 1 ? " is" : " are") + " down or cut off",
                        "if a host will not return, remove it with `fastdp rmpeer --gone NAME`")
                .about("absent members"));
    }
}
