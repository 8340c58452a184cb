package io.fastdp.controller.neighbour;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.attach.PortFilter;
import io.fastdp.controller.device.TestNode;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.netlink.KernelFeature;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.TableChanges;
import io.fastdp.netlink.nft.TableName;
import io.fastdp.netlink.packet.NeighbourSocket;
import io.fastdp.netlink.packet.PacketPoll;
import io.fastdp.netlink.route.InterfaceAddress;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A container sends ARP probes to a real bridge that has a neighbour entry for a container on another node. */
@Timeout(120)
class ProbeReplyFilterKernelTest {
    private static final TableName TABLE = new TableName(NftFamily.NETDEV, "fastdp-probes");
    private static final String HOST = "10.32.0.1";
    private static final String PROBER = "10.32.0.2";
    private static final String LOCAL = "10.32.0.3";
    private static final String REMOTE = "10.32.0.4";

    private TestNode node;
    private NftNetlink nft;
    private PortFilter filter;
    private long process;
    private Attachment prober;
    private Attachment local;

    @BeforeEach
    void start() throws IOException {
        node = new TestNode();
        nft = NftNetlink.open(node.kernel());
        filter = ProbeReplyFilter.open(node.kernel(), TestNode.BRIDGE_MAC);
        KernelFeature.NFTABLES_EGRESS.require();
        process = node.container();
        prober = attach(process, PROBER);
        local = attach(node.container(), LOCAL);
        node.route.addresses().add(new InterfaceAddress(node.link("weave").index(), IpPrefix.parse(HOST + "/12")));
        node.neighbours()
                .converge(List.of(new BridgeEndpoint(
                        MacAddress.parse("02:00:00:00:00:04"), Set.of(InetAddresses.forString(REMOTE)))));
        filter.listed(List.of(prober, local));
    }

    @AfterEach
    void stop() {
        if (node != null) {
            filter.close();
            nft.close();
            node.close();
        }
    }

    @Test
    void aProbeIsAnsweredOnlyByTheOwnerOfTheAddress() throws IOException {
        assertThat(answered("0.0.0.0")).containsExactlyInAnyOrder(HOST, LOCAL);
    }

    @Test
    void theBridgeStillAnswersOrdinaryRequests() throws IOException {
        assertThat(answered(PROBER)).containsExactlyInAnyOrder(REMOTE, HOST, LOCAL);
    }

    @Test
    void aContainerThatIsAttachedAgainIsFiltered() throws IOException {
        node.route.links().delete(prober.hostIndex());
        filter.listed(List.of(local));

        prober = attach(process, PROBER);
        filter.listed(List.of(prober, local));

        assertThat(answered("0.0.0.0")).containsExactlyInAnyOrder(HOST, LOCAL);
        assertThat(nft.rules(TABLE).get(proberChain())).hasSize(1);
    }

    @Test
    void theChainOfADetachedContainerIsDeletedAtTheNextRepair() throws IOException {
        node.route.links().delete(local.hostIndex());

        filter.listed(List.of(prober));
        filter.repair();

        assertThat(nft.chains(TABLE)).map(NftChain::name).containsExactlyInAnyOrder("local", proberChain());
    }

    @Test
    void rulesThatAnotherProgramRemovedAreRestored() throws IOException {
        Object before = nft.rules(TABLE);
        TableChanges table = new TableChanges(TABLE);

        nft.commit(List.of(table.flushChain("local"), table.flushChain(proberChain())));
        filter.repair();
        assertThat(nft.rules(TABLE)).isEqualTo(before);

        assertThat(AgentTable.PROBES.remove(node.kernel())).containsExactly("table netdev fastdp-probes");
        assertThat(AgentTable.PROBES.remove(node.kernel())).isEmpty();
        filter.repair();
        assertThat(nft.rules(TABLE)).isEqualTo(before);
    }

    private String proberChain() {
        return prober.hostLink() + "-" + prober.hostIndex().value();
    }

    private Attachment attach(long container, String address) throws IOException {
        return node.namespace.call(() -> node.attacher().attach(TestNode.request(container, address + "/12")));
    }

    /**
     * Asks for all addresses, with this sender address, until the host and the local container have answered. The
     * bridge's own reply would come first, because it is asked first and answers at once.
     */
    private Set<String> answered(String sender) throws IOException {
        try (NetworkNamespace pod = NetworkNamespace.ofProcess(process);
                RouteNetlink inside = RouteNetlink.open(pod.kernel())) {
            LinkIndex link = inside.links().get("ethwe").orElseThrow().index();
            Set<String> answered = new HashSet<>();
            try (NeighbourSocket socket = pod.call(() -> NeighbourSocket.ofArp(link, "ethwe"));
                    PacketPoll poll = PacketPoll.open(socket)) {
                while (!answered.containsAll(List.of(HOST, LOCAL))) {
                    for (String target : List.of(REMOTE, HOST, LOCAL)) {
                        socket.send(request(sender, target), link);
                    }
                    while (poll.await(100) != 0) {
                        byte[] frame = socket.receive().orElseThrow();
                        if (frame[21] == 2) {
                            answered.add(InetAddress.getByAddress(Arrays.copyOfRange(frame, 28, 32))
                                    .getHostAddress());
                        }
                    }
                }
            }
            return answered;
        }
    }

    private byte[] request(String sender, String target) {
        ByteBuffer frame = ByteBuffer.allocate(42);
        MacAddress.BROADCAST.writeTo(frame);
        prober.mac().writeTo(frame);
        frame.put(new byte[] {8, 6, 0, 1, 8, 0, 6, 4, 0, 1});
        prober.mac().writeTo(frame);
        frame.put(InetAddresses.forString(sender).getAddress());
        return frame.put(38, InetAddresses.forString(target).getAddress()).array();
    }
}
