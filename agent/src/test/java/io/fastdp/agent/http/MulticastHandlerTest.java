package io.fastdp.agent.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.agent.status.StatusBuilder;
import io.fastdp.base.json.JsonField;
import io.fastdp.feature.http.ApiRequest;
import io.fastdp.feature.http.ApiResponse;
import io.fastdp.multicast.group.Group;
import io.fastdp.multicast.group.LocalMembers;
import io.fastdp.multicast.group.Subscription;
import io.fastdp.multicast.status.GroupListing;
import io.fastdp.multicast.status.GroupListingText;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MulticastHandlerTest {
    private static final int SCREEN = 23;

    private final FakeAgentControl agent = new FakeAgentControl();

    MulticastHandlerTest() {
        agent.status = MulticastStatuses.small();
        agent.containers = MulticastStatuses.CONTAINERS;
    }

    @Test
    void groupsOfThisNodeComeFirstAndFloodedNodesLast() {
        assertThat(get().body()).isEqualTo("""
                GROUP        SUBSCRIBERS  ON THIS NODE                           ON OTHER NODES
                239.1.1.1    5            default/camera (10.32.0.2) and 1 more  node2, node3
                ff05::1234   1            the host                               -
                239.0.1.9    1            -                                      node2
                239.129.1.1  1            -                                      node4
                'fastdp status multicast GROUP' lists all subscribers and nodes of a group.

                Nodes that are sent all groups:
                  node5: the agent runs without --multicast-snooping, or is Weave Net
                """);
    }

    @Test
    void aGroupIsListedWithEveryNodeThatGetsIt() {
        assertThat(get("group", "239.1.1.1").body()).isEqualTo("""
                239.1.1.1 has 5 subscribers on 3 nodes.

                NODE       SUBSCRIBERS
                this node  default/camera (10.32.0.2)
                this node  viewer (10.32.0.3)
                node2      2 subscribers
                node3      1 subscriber

                Also sent to the nodes of these groups, which have the same MAC address:
                  239.129.1.1: node4

                Nodes that are sent all groups:
                  node5: the agent runs without --multicast-snooping, or is Weave Net
                """);
    }

    @Test
    void subscribersOnFloodedNodesAreUnknownRatherThanAbsent() {
        assertThat(get("group", "239.7.7.7").body()).startsWith("239.7.7.7 has no known subscribers.\n");

        agent.status = MulticastStatuses.of(LocalMembers.UNKNOWN, List.of(), Optional.empty());

        assertThat(get().body()).startsWith("No multicast group is known.").contains("this node: the agent is still");
    }

    @Test
    void aLargeNetworkFitsOneScreenAndSaysWhatIsLeftOut() {
        agent.status = MulticastStatuses.large();

        String overview = get().body();
        String group = get("group", "239.1.0.0").body();

        assertThat(overview.lines()).hasSizeLessThanOrEqualTo(SCREEN).allMatch(line -> line.length() <= 120);
        assertThat(overview).containsPattern("99\\d more groups; 'fastdp status multicast --all'");
        assertThat(group.lines()).hasSizeLessThanOrEqualTo(SCREEN);
        assertThat(group)
                .containsPattern("more on this node and \\d+ more nodes; 'fastdp status multicast 239.1.0.0 --all'")
                .contains("(--all names them all)", "The kernel does not filter", "EOPNOTSUPP");
    }

    @Test
    void allRowsAreListedOnRequest() {
        agent.status = MulticastStatuses.large();

        assertThat(get("all", "true").body().lines().filter(line -> line.startsWith("239.")))
                .hasSize(1000);
        assertThat(get("all", "true", "group", "239.1.0.0").body())
                .contains("\nnode500 ", "node2, node3, node4, node5, node6:", "02:00:00:00:00:63")
                .doesNotContain("--all");
    }

    @Test
    void theNumberOfListedGroupsIsBounded() {
        List<Subscription> peers = IntStream.range(0, 17)
                .mapToObj(node -> MulticastStatuses.joined(IntStream.range(0, 1000)
                        .mapToObj(i -> MulticastStatuses.numbered(node * 1000 + i))
                        .collect(Collectors.toMap((Group group) -> group, group -> 1))))
                .toList();
        agent.status = MulticastStatuses.of(LocalMembers.UNKNOWN, peers, Optional.empty());

        assertThat(get().body()).contains("more groups than the 16384 that can be listed");
    }

    @ParameterizedTest
    @CsvSource({"all, false", "group, 239.1.1.1"})
    void theJsonHasAllThatTheTextShows(String parameter, String value) throws IOException {
        ApiResponse json = get(parameter, value, "json", "true");

        GroupListing read = JsonField.parse(json.body()).as(GroupListing.class);

        assertThat(json.contentType()).isEqualTo("application/json");
        assertThat(GroupListingText.of(read, false))
                .isEqualTo(get(parameter, value).body());
    }

    @ParameterizedTest
    @CsvSource({
        "10.32.0.1, is not a multicast group",
        "camera, is not a multicast group",
        "ff05::1234%eth9, is not a multicast group",
        "224.0.0.251, always sent to all nodes",
        "ff02::1, always sent to all nodes"
    })
    void anAddressWithoutTrackedSubscribersIsExplained(String address, String explanation) {
        ApiResponse response = get("group", address);

        assertThat(response.status()).isEqualTo(400);
        assertThat(response.body()).contains(address, explanation);
    }

    @Test
    void anAgentWithoutTheFlagSaysHowToTurnItOn() {
        agent.status = DirectStatuses.withoutFlag();

        assertThat(get().status()).isEqualTo(404);
        assertThat(get().body()).contains("--multicast-snooping");
    }

    @Test
    void aStartingAgentDoesNotClaimThatSnoopingIsOff() {
        agent.status = StatusBuilder.STARTING;

        assertThat(get().status()).isEqualTo(503);
    }

    private ApiResponse get(String... namesAndValues) {
        Map<String, List<String>> parameters = new HashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            parameters.put(namesAndValues[i], List.of(namesAndValues[i + 1]));
        }
        return ApiFixtures.router(agent)
                .handle(
                        ListenerRole.STATUS,
                        new ApiRequest("GET", "/status/multicast", parameters, false, false, false))
                .toCompletableFuture()
                .join();
    }
}
