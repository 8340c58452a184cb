package io.fastdp.tests.e2e.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.direct.RoundTrip;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.kubernetes.SimulatedKubeProxy;
import io.fastdp.tests.lab.kubernetes.SimulatedKubeProxy.Service;
import io.fastdp.tests.lab.policy.ConnectionAttempts;
import io.fastdp.tests.lab.policy.ConnectionProbe;
import io.fastdp.tests.lab.run.AlsoOnKernel;
import io.fastdp.tests.lab.run.LabKernel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.InetSocketAddress;
import java.net.MulticastSocket;
import java.net.NetworkInterface;
import java.net.SocketTimeoutException;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Network policies hold on the fast datapath, within a node and between nodes. Takes a minute, mostly to start the
 * agents.
 */
@AlsoOnKernel(LabKernel.QEMU)
class DatapathPolicyIT {
    private static final int PORT = 5000;
    private static final InetSocketAddress GROUP = new InetSocketAddress("239.1.2.3", 5001);

    @Test
    void policiesHoldOnTheFastDatapath() throws IOException {
        assertPoliciesHold(false);
    }

    @Thorough
    @Test
    void policiesHoldWhereFramesAreEncrypted() throws IOException {
        assertPoliciesHold(true, "WEAVE_PASSWORD=wfvAwt7sj");
    }

    private static void assertPoliciesHold(boolean encrypted, String... variables) throws IOException {
        try (KubernetesNode first = new KubernetesNode()) {
            KubernetesNode second = new KubernetesNode(first);
            first.allow("db", "web");
            first.isolate("job", "'policyTypes':['Egress'],'egress':[{'to':[" + KubernetesNode.pods("free") + "]}]");
            first.launch(variables);
            second.launch(variables);
            for (KubernetesNode each : List.of(first, second)) {
                each.awaitEnforced();
                each.agent().awaitEstablished("fastdp", 1);
                assertThat(each.agent().connections().contains(" encrypted ")).isEqualTo(encrypted);
            }
            TestPod web = first.run("web-0");
            TestPod other = first.run("other-0");
            TestPod job = first.run("job-0");
            TestPod near = first.run("db-0");
            TestPod far = second.run("db-1");
            TestPod free = second.run("free-0");
            if (!encrypted) {
                RoundTrip.awaitDirectIfRequested(first.lab(), other, free, first.agent()::log);
            }
            Service service = new Service("10.96.0.1", far);
            SimulatedKubeProxy.iptables(first.node(), List.of(service));
            Lab.ip("-n %s address add %s/32 dev lo", other, web.address());

            List<ConnectionProbe> wrong = new ConnectionAttempts(first.lab())
                    .allowed(web, near, PORT)
                    .allowed(web, far, PORT)
                    .allowed(web, service)
                    .refused(other, near, PORT)
                    .refused(other, far, PORT)
                    .refused(other, service)
                    .refused(free, near, PORT)
                    .refusedAs(web, other, near, PORT)
                    .refusedAs(web, other, far, PORT)
                    .allowed(job, free, PORT)
                    .refused(job, web, PORT)
                    .allowed(far, other, PORT)
                    .mismatches();

            assertThat(wrong).as(first.status() + second.status()).isEmpty();
            first.api()
                    .put(
                            "namespaces",
                            KubernetesNode.object(
                                    "{'metadata':{'name':'shop','annotations':{'fastdp.io/multicast-enabled':'true'}}}"));
            assertGroupReceives(first.lab(), job, List.of(near, far, free));
        }
    }

    /** With the annotation, multicast passes also from and to isolated pods. */
    private static void assertGroupReceives(Lab lab, TestPod from, List<TestPod> members) {
        for (TestPod member : members) {
            try (MulticastSocket receiver = lab.inside(member.toString(), DatapathPolicyIT::join)) {
                Await.until("multicast of " + from + " in " + member, Lab.COMMAND_LIMIT, () -> "none", () -> {
                    lab.inside(from.toString(), DatapathPolicyIT::sendToGroup);
                    return isReceived(receiver);
                });
            }
        }
    }

    private static MulticastSocket join() throws IOException {
        MulticastSocket socket = new MulticastSocket(GROUP.getPort());
        socket.joinGroup(GROUP, NetworkInterface.getByName(KubernetesNode.DEVICE));
        socket.setSoTimeout(1000);
        return socket;
    }

    private static boolean sendToGroup() throws IOException {
        try (MulticastSocket socket = new MulticastSocket()) {
            socket.setNetworkInterface(NetworkInterface.getByName(KubernetesNode.DEVICE));
            socket.send(new DatagramPacket(new byte[1], 1, GROUP));
        }
        return true;
    }

    private static boolean isReceived(MulticastSocket receiver) {
        try {
            receiver.receive(new DatagramPacket(new byte[1], 1));
            return true;
        } catch (SocketTimeoutException e) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
