package io.fastdp.multicast.trace;

import static com.google.common.net.InetAddresses.forString;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import io.fastdp.base.json.JsonField;
import io.fastdp.diagnostics.rpc.RpcFormats;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.multicast.MulticastStatus;
import io.fastdp.multicast.group.CopyCounts;
import io.fastdp.multicast.group.FloodReason;
import io.fastdp.multicast.group.Group;
import io.fastdp.multicast.group.HopFilter;
import io.fastdp.multicast.group.LocalMembers;
import io.fastdp.multicast.group.Subscription;
import io.fastdp.multicast.trace.GroupTrace.Node;
import io.fastdp.multicast.trace.GroupTrace.Outcome;
import io.fastdp.multicast.trace.GroupView.Announcement;
import io.fastdp.multicast.trace.NodeMembers.Member;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GroupTraceTest {
    private static final String OWN_MAC = "02:00:00:00:00:01";
    private static final Announcement NOTHING = new Announcement(0, Optional.empty(), Optional.empty());
    private static final Announcement ONE = new Announcement(1, Optional.empty(), Optional.empty());

    private final List<Node> nodes = new ArrayList<>();
    private final Map<String, Announcement> announced = new HashMap<>();
    private final Set<String> withheld = new HashSet<>();
    private InetAddress group = forString("239.1.1.1");
    private Optional<String> routedBy = Optional.of("net1");
    private Optional<String> kernelError = Optional.empty();
    private List<Member> ownMembers = List.of();
    private boolean isAllowed = true;
    private boolean isSnooping = true;

    @Test
    void relayGetsTheCopyForTheSubscriberBehindItAndOthersAreSpared() {
        node("b", "b", NOTHING, true);
        node("c", "b", ONE, true, reached("viewer"));
        spared("d");
        spared("e");

        assertThat(trace().outcome()).isEqualTo(Outcome.ARRIVED);
        assertThat(new GroupTraceFormatter(trace()).text()).isEqualTo("""
                camera (10.32.0.1) to the group 239.1.1.1: arrives at its subscriber
                  camera
                    routing table    passes   chooses net1, fastdp's interface
                  a
                    snooping         passes   is on, so copies go only towards subscribers
                  copies from a
                    b                sent     over VXLAN; relayed to c: 1 subscriber
                    2 nodes          spared   d, e: no subscriber is announced there
                  subscribers
                    viewer           reached  on c
                """);
    }

    @Test
    void jsonHasTheReleasedFormat() {
        node("b", "b", ONE, true, reached("viewer"));

        assertThat(new GroupTraceFormatter(trace()).json()).isEqualTo("""
                {"connection":"camera (10.32.0.1) to the group 239.1.1.1","outcome":"arrived",\
                "summary":"camera (10.32.0.1) to the group 239.1.1.1: arrives at its subscriber",\
                "group":"239.1.1.1","alwaysFlooded":false,"snooping":true,"steps":[\
                {"name":"routing table","verdict":"passes","what":"chooses net1, fastdp's interface"},\
                {"name":"snooping","verdict":"passes","what":"is on, so copies go only towards subscribers"}],\
                "copies":[{"node":"b","sent":true,"overlay":"fastdp","behind":[],"what":"over VXLAN; 1 subscriber"}],\
                "subscribers":[{"name":"viewer","verdict":"reached","what":"on b","node":"b","joinedOn":"net1"}],\
                "omittedSubscribers":0,"unknown":[]}""");
    }

    @Test
    void routeToAnotherInterfaceIsTheFaultEvenIfTheProbeArrives() {
        node("b", "b", ONE, true, reached("viewer"));
        routedBy = Optional.of("eth0");

        assertThat(trace().outcome()).isEqualTo(Outcome.LOST);
        assertThat(text())
                .contains(
                        "is lost: routing table chooses eth0, but fastdp's interface is net1",
                        "To do: run 'ip route add 239.1.1.1 dev net1' in camera",
                        "viewer reached");
    }

    @Test
    void linkLocalIpv6GroupNeedsNoRoute() {
        node("b", "b", ONE, true, reached("viewer"));
        routedBy = Optional.of("eth0");
        group = forString("ff02::fb");

        assertThat(trace().outcome()).isEqualTo(Outcome.ARRIVED);
        assertThat(text()).contains("the program must select net1", "never applies to this group");
    }

    @Test
    void forbiddenMulticastIsBlamedInsteadOfThePath() {
        node("b", "b", ONE, false, missed("viewer"));
        isAllowed = false;

        assertThat(text())
                .contains(
                        "is lost: agent drops all multicast from pods", "--allow-mcast=false", "the probe was not sent")
                .doesNotContain("copies from");
    }

    @Test
    void missedSubscriberIsExplainedByWhereTheProbeEnds() {
        node("b", "b", NOTHING, false, missed("unannounced"));
        withheld.add("b");
        node("c", "c", ONE, false, missed("cut-off"));
        node("d", "d", ONE, true, missed("filtered"), reached("lucky"));

        assertThat(trace().outcome()).isEqualTo(Outcome.LOST);
        assertThat(text())
                .contains(
                        "misses 3 of 4 subscribers",
                        "unannounced missed on b; no announcement of its membership has reached a",
                        "cut-off missed on c; the probe does not reach that node",
                        "filtered missed on d; the probe reaches that node, but its bridge does not pass it on");
    }

    @Test
    void nodeThatCannotBeAskedIsUnknownAndNotEmpty() {
        nodes.add(new Node("b", "b", false, Optional.of("b"), true, true, Optional.empty(), "it is too old"));

        assertThat(trace().outcome()).isEqualTo(Outcome.LEFT);
        assertThat(text())
                .contains(
                        "has no known subscriber",
                        "b sent over sleeve, encrypted; all groups",
                        "b unknown it is too old");
    }

    @Test
    void containerThatHasJoinedOnAnotherInterfaceIsNoSubscriber() {
        node("b", "b", NOTHING, false, Member.of("viewer", "", "net1", "eth0", true));

        assertThat(trace().outcome()).isEqualTo(Outcome.NO_SUBSCRIBER);
        assertThat(text())
                .contains(
                        "1 container has joined on another interface",
                        "make the program in viewer join the group on net1");
    }

    @Test
    void senderIsNotItsOwnSubscriber() {
        ownMembers = List.of(Member.of("camera", OWN_MAC, "net1", "net1", true));

        assertThat(trace().outcome()).isEqualTo(Outcome.NO_SUBSCRIBER);
    }

    @Test
    void neighbourThatSeesTheProbeIsNotReportedAsSpared() {
        node("b", "b", NOTHING, true);
        withheld.add("b");

        assertThat(text())
                .contains("b sent over VXLAN; no subscriber is announced there, but the filter is not in force");
    }

    @Test
    void kernelThatCannotFilterSparesNobody() {
        spared("b");
        kernelError = Optional.of("no nftables");

        assertThat(text()).contains("VXLAN carries all groups: no nftables").doesNotContain("spared");
    }

    @Test
    void withoutSnoopingSubscribersAreStillListed() {
        node("b", "b", NOTHING, true, reached("viewer"));
        isSnooping = false;

        assertThat(text())
                .contains("is off, so every neighbour gets a copy", "b sent over VXLAN", "viewer reached on b");
    }

    @Test
    void largeClusterFitsOneScreenWithTheFaultOnItAndJsonHasTheRest() {
        IntStream.range(0, 100).forEach(i -> node("n" + i, "n" + i, ONE, true, reached("viewer" + i)));
        IntStream.range(0, 100).forEach(i -> spared("s" + i));
        node("z", "z", ONE, false, missed("unlucky"));
        GroupTraceFormatter page = new GroupTraceFormatter(trace());

        assertThat(page.text().lines()).hasSizeLessThanOrEqualTo(24);
        assertThat(text()).contains("misses 1 of 101 subscribers", "unlucky missed", "100 nodes spared");
        assertThat(RpcFormats.parse(page.json()).get("subscribers").list()).hasSize(101);
        assertThat(RpcFormats.parse(page.json()).get("copies").list()).hasSize(201);
    }

    @Test
    void nodeWithManyMembersListsTheMissedOneAndCountsTheOthers() throws IOException {
        List<Member> all = new ArrayList<>();
        IntStream.range(0, 50).forEach(i -> all.add(reached("viewer" + i)));
        all.add(missed("unlucky"));

        NodeMembers read = RpcFormats.transmit(GroupTraceRpcHandler.MEMBERS, NodeMembers.of(true, all));

        assertThat(read.members()).first().isEqualTo(missed("unlucky"));
        assertThat(read.members().size() + read.omitted()).isEqualTo(51);
    }

    @Test
    void viewTellsSubscribersFromGroupsWithTheSameMacAddress() throws IOException {
        PeerName b = PeerName.parse("00:00:00:00:00:02");
        PeerName c = PeerName.parse("00:00:00:00:00:03");
        PeerName d = PeerName.parse("00:00:00:00:00:04");
        Group alias = new Group(forString("238.129.1.1"));
        MulticastStatus status = new MulticastStatus(
                LocalMembers.UNKNOWN,
                ImmutableMap.of(
                        b, new Subscription(ImmutableMap.of(new Group(group), 2), Optional.empty()),
                        c, new Subscription(ImmutableMap.of(alias, 1), Optional.of(FloodReason.QUERIER)),
                        d, new Subscription(ImmutableMap.of(), Optional.empty())),
                new HopFilter(ImmutableMap.of(b, ImmutableSet.of(alias.mac()), d, ImmutableSet.of())),
                Optional.empty(),
                CopyCounts.ZERO);

        GroupView view = RpcFormats.transmit(GroupTraceRpcHandler.VIEW, GroupView.of(group, true, Optional.of(status)));

        assertThat(view.withheld()).containsExactly(d.toString());
        assertThat(view.announced())
                .isEqualTo(Map.of(
                        b.toString(), new Announcement(2, Optional.empty(), Optional.empty()),
                        c.toString(), new Announcement(0, Optional.of("238.129.1.1"), Optional.of(FloodReason.QUERIER)),
                        d.toString(), NOTHING));
    }

    @Test
    void stepsHaveTheReleasedFormat() {
        RpcFormats.assertFormat(
                GroupTraceRpcHandler.VIEW,
                "trace-group",
                "{'step':'view','group':'239.1.1.1'}",
                "{'allowed':true,'snooping':true,'kernelError':'e','withheld':['b'],"
                        + "'announced':{'b':{'subscribers':0},'c':{'subscribers':2,'alias':'a','flood':'QUERIER'}}}");
        RpcFormats.assertFormat(
                GroupTraceRpcHandler.MEMBERS,
                "trace-group",
                "{'step':'members','group':'239.1.1.1','mark':'ff','port':9}",
                "{'arrived':true,'omitted':1,'members':[{'name':'n','mac':'m','device':'eth0',"
                        + "'joinedOn':'eth1','delivered':false,'listens':true}]}");
    }

    @Test
    void floodReasonOfALaterReleaseStillMeansAllGroups() {
        assertThat(JsonField.root(Map.of("subscribers", 0, "flood", "NEW"))
                        .as(Announcement.class)
                        .flood())
                .contains(FloodReason.NOT_ANNOUNCED);
    }

    private static Member reached(String name) {
        return missed(name).asDelivered();
    }

    private static Member missed(String name) {
        return Member.of(name, "", "net1", "net1", true);
    }

    private void spared(String name) {
        node(name, name, NOTHING, false);
        withheld.add(name);
    }

    private void node(String name, String via, Announcement announcement, boolean arrived, Member... members) {
        announced.put(name, announcement);
        Optional<NodeMembers> found = Optional.of(NodeMembers.of(arrived, List.of(members)));
        nodes.add(new Node(name, name, false, Optional.of(via), false, false, found, ""));
    }

    private GroupTrace trace() {
        List<Node> all = new ArrayList<>(nodes);
        all.add(new Node(
                "a", "a", true, Optional.empty(), false, false, Optional.of(NodeMembers.of(true, ownMembers)), ""));
        return new GroupTrace(
                group,
                0,
                new GroupSender("camera", true, "net1", OWN_MAC, true, Optional.of(forString("10.32.0.1")), routedBy),
                Optional.empty(),
                Optional.empty(),
                new GroupView(isAllowed, isSnooping, kernelError, withheld, announced),
                all);
    }

    /** The output with its lines and columns joined. */
    private String text() {
        return new GroupTraceFormatter(trace()).text().replaceAll("\\s+", " ");
    }
}
