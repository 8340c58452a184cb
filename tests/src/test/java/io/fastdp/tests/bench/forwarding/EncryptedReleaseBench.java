package io.fastdp.tests.bench.forwarding;

import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.TcpPath;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Releases;
import io.fastdp.tests.lab.SharedPair;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.run.OnKernel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Measures encrypted TCP beside the latest release. */
@OnKernel(LabKernel.QEMU)
@Needs(Need.LATEST_RELEASE)
class EncryptedReleaseBench {
    private static final int ROUNDS = 40;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void tcpBesideTheRelease(boolean vxlanDevices) throws IOException {
        try (Lab lab = Lab.open()) {
            String name = vxlanDevices ? "encrypted VXLAN devices" : "encrypted openvswitch";
            String[] flags = {SharedPair.PASSWORD, "--host-rules=nftables", "--no-openvswitch=" + vxlanDevices};
            TcpPath current = connect(name, Environment.program(), lab.node(1), lab.node(2), flags);
            TcpPath release =
                    connect("latest release", Releases.program(Need.LATEST_RELEASE), lab.node(3), lab.node(4), flags);

            TcpPath.measure(ROUNDS, current, release);

            current.recordAgainst(release, Goal.atLeast(98));
        }
    }

    private static TcpPath connect(String name, Path program, Node one, Node other, String[] flags) {
        List<Agent> agents = List.of(
                Agent.launch(program, one, List.of(other), flags), Agent.launch(program, other, List.of(one), flags));
        agents.forEach(agent -> agent.awaitEstablished("fastdp", 1));
        TestPod from = one.pod("in-" + one.name(), "10.32.1.1/12");
        TestPod to = other.pod("in-" + other.name(), "10.32.2.1/12");
        from.awaitPing(to, agents.get(0)::log);
        return new TcpPath(name, from, to);
    }
}
