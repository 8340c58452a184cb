package io.fastdp.tests.e2e.encryption;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.SavedRuleset;
import io.fastdp.tests.lab.SharedPair;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.faults.UnloadedKernelModule;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** A node with a password refuses cleartext VXLAN even if its kernel has no IPsec policies. */
@OnKernel(LabKernel.FULL_GUEST)
@Thorough
class WithoutXfrmIT {
    private static final int PACKETS = 5;

    @Test
    @SuppressWarnings("try")
    void cleartextFromAPeersAddressIsRefusedAlsoWhileTheAgentIsDown() throws IOException {
        try (UnloadedKernelModule blocked = UnloadedKernelModule.block("xfrm_user");
                Lab lab = Lab.open()) {
            Agent agent = lab.node(2).launch(List.of(), SharedPair.PASSWORD);
            Agent peer = lab.node(1).launch(List.of(lab.node(2)), SharedPair.PASSWORD);
            agent.awaitEstablished("sleeve", 1);
            assertThat(agent.log()).contains("This kernel cannot encrypt frames");
            lab.node(1).pod("left").awaitPing(lab.node(2).pod("right"), agent::log);
            SavedRuleset.assertLoadsAtBoot(lab.node(2));
            // The peer's host stands for one that forges its address, so it must not filter what it sends.
            peer.kill();
            lab.node(1).run("nft", "flush", "ruleset").orFail();

            assertRefused(lab.node(1), lab.node(2), PACKETS);
            agent.kill();
            assertRefused(lab.node(1), lab.node(2), 2 * PACKETS);
        }
    }

    private static void assertRefused(Node from, Node to, int total) throws IOException {
        byte[] vxlan = new byte[68];
        vxlan[0] = 8;
        try (DatagramSocket socket = from.inside(DatagramSocket::new)) {
            for (int i = 0; i < PACKETS; i++) {
                socket.send(new DatagramPacket(vxlan, vxlan.length, new InetSocketAddress(to.address(), 6784)));
            }
        }
        Supplier<String> counter = () ->
                to.run("nft", "list counter ip fastdp-ipsec forged").orFail().output();
        Await.until(
                "dropped packets",
                Lab.COMMAND_LIMIT,
                counter,
                () -> counter.get().contains("packets " + total + " "));
    }
}
