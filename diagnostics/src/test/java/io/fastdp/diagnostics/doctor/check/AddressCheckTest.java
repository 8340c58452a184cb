package io.fastdp.diagnostics.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.diagnostics.doctor.reading.NodeReadings;
import java.util.List;
import org.junit.jupiter.api.Test;

class AddressCheckTest {
    @Test
    void routeInTheRangeIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.routes.add(SimulatedReadings.route("10.40.0.0/16", 2))))
                .contains("the allocation range 10.32.0.0/12 overlaps the host's route to 10.40.0.0/16");
    }

    @Test
    void overlapIsFoundBeforeTheServiceHasCreatedItsBridge() {
        SimulatedReadings node = new SimulatedReadings();
        node.links.removeIf(link -> link.name().equals("weave"));
        node.routes.clear();
        node.routes.add(SimulatedReadings.route("10.40.0.0/16", 2));

        assertThat(node.findings()).anyMatch(finding -> finding.what().contains("route to 10.40.0.0/16"));
    }

    @Test
    void bridgeThatIsJoinedToTheNetworkSharesItsRange() {
        SimulatedReadings node = new SimulatedReadings();
        node.links.add(SimulatedReadings.link(20, "docker0", "bridge", 0, 1));
        node.routes.add(SimulatedReadings.route("10.32.0.0/11", 20));
        assertThat(node.first().what()).contains("overlaps the host's route to 10.32.0.0/11");
        assertThat(node.first().toDo()).contains("'fastdp attach-bridge docker0'");

        node.links.add(SimulatedReadings.link(21, "vethwebgdocker0", "veth", 20, 1));

        assertThat(node.findings()).isEmpty();
    }

    @Test
    void duplicateAddressIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.ipam +=
                        ",\"Clashes\":[{\"Ident\":\"web\",\"CIDR\":\"10.32.0.5/12\",\"Other\":\"node03\"}]"))
                .contains("address 10.32.0.5/12 is used twice");
    }

    @Test
    void ownerThatIsGoneIsNamedFirst() {
        assertThat(
                        SimulatedReadings.firstAfter(
                                node -> node.ipam =
                                        "\"Range\":\"10.32.0.0/12\",\"Entries\":[{\"Peer\":\"00:00:00:00:00:03\",\"Nickname\":\"node03\",\"Size\":70,\"IsKnownPeer\":false}]"))
                .contains("node03 is unreachable and owns 70 addresses");
    }

    @Test
    void addressSetByHandIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.duplicates =
                        List.of(new NodeReadings.Duplicate("10.32.0.5", "pod default/web", "at node03"))))
                .contains("address 10.32.0.5 is used twice: by pod default/web and at node03");
    }

    @Test
    void splitRingIsNamedFirstWhileItLasts() {
        String split = ",\"LosingRanges\":[\"10.32.0.0-10.39.255.255\"]";
        String inUse = "[{\"Ident\":\"web\",\"CIDR\":\"10.32.0.5/12\",\"Other\":\"node03\"}]";

        assertThat(SimulatedReadings.firstAfter(node -> node.ipam += split + ",\"Strays\":" + inUse))
                .contains("allocated addresses independently and are merging");
        assertThat(SimulatedReadings.firstAfter(node -> node.ipam += split + ",\"Clashes\":" + inUse))
                .contains("allocated addresses independently: address 10.32.0.5/12 is used twice");
        SimulatedReadings healed = new SimulatedReadings();
        healed.ipam += split;
        assertThat(healed.findings()).isEmpty();
    }

    @Test
    void requestsThatWaitIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.ipam += ",\"PendingAllocates\":[\"abc\"]"))
                .contains("1 address requests are blocked");
    }
}
