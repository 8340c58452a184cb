package io.fastdp.agent.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.agent.status.StatusBuilder;
import io.fastdp.controller.membership.KnownMember;
import io.fastdp.mesh.peer.PeerName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class NodeTableBuilderTest {
    private final List<KnownMember> members = new ArrayList<>();
    private final Map<PeerName, NodeTableBuilder.Answer> answers = new HashMap<>();

    @Test
    void onlyTheMinorityIsBlamedForADifferentDockerNetwork() {
        answering(Map.of("shop", "10.32.1.0/24"));
        answering(Map.of("shop", "10.32.2.0/24"));
        answering(Map.of("shop", "10.32.1.0/24"));
        answering(Map.of());

        NodeTable table = build();

        String difference =
                "the subnet of the Docker network shop is 10.32.2.0/24 on host2, but 10.32.1.0/24 on host1, host3";
        assertThat(table.differences()).containsExactly(difference);
        assertThat(table.nodes())
                .filteredOn(row -> row.problems().contains(difference))
                .map(NodeTable.Row::name)
                .containsExactly("host2");
    }

    @Test
    void memberThatDoesNotAnswerIsNotHealthy() {
        add(new NodeTableBuilder.Answer(Optional.empty(), "it is busy"));

        NodeTable table = build();

        assertThat(table.nodes().get(0).state()).isEqualTo(NodeTable.State.UNKNOWN);
        assertThat(table.nodes().get(0).problems()).containsExactly("its health is unknown: it is busy");
        assertThat(table.needsAttention()).isTrue();
    }

    private void answering(Map<String, String> networks) {
        add(new NodeTableBuilder.Answer(Optional.of(new NodeSummary("0.8.0", 0, List.of(), Map.of(), networks)), ""));
    }

    private void add(NodeTableBuilder.Answer answer) {
        int number = members.size() + 1;
        members.add(new KnownMember(PeerName.of(number), "host" + number, List.of(), 0, 0));
        answers.put(PeerName.of(number), answer);
    }

    private NodeTable build() {
        var roster = new Roster(
                members, answers.keySet().stream().map(PeerName::toString).collect(Collectors.toSet()));
        return NodeTableBuilder.build(roster, StatusBuilder.ready().build(), answers);
    }
}
