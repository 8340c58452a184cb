package io.fastdp.tests.e2e.encryption;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.NodePair;
import io.fastdp.tests.lab.SharedPair;
import io.fastdp.tests.lab.faults.HostChange;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import io.fastdp.tests.lab.traffic.MarkedDatagrams;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/**
 * A source NAT rule of iptables-legacy neither exposes nor stops encrypted traffic. On a kernel without nftables, the
 * heartbeats must notice the rule, and the traffic moves to sleeve.
 */
@OnKernel(LabKernel.UML)
class LegacyNatIT {
    @Test
    void framesStayEncryptedAndArrive() throws IOException {
        try (NodePair pair = NodePair.start(SharedPair.PASSWORD);
                MarkedDatagrams datagrams = new MarkedDatagrams(pair)) {
            Node node = pair.cluster().node(1);
            // As on every Docker host, conntrack knows the heartbeats before the new rule comes.
            node.run("sh", "-c", "iptables-legacy -t nat -A POSTROUTING -s 172.18.0.0/16 -j MASQUERADE")
                    .orFail();
            datagrams.awaitArrival();

            HostChange.LEGACY_SOURCE_NAT.make(node);

            datagrams.awaitArrival();
            // On a busy machine, the doctor leaves out what it cannot read in time.
            Await.until(
                    "the doctor's finding",
                    Duration.ofMinutes(3),
                    () -> node.fastdp("doctor").toString(),
                    () -> node.fastdp("doctor")
                            .output()
                            .contains("SNAT --to-source " + HostChange.secondAddress(node)));
        }
    }
}
