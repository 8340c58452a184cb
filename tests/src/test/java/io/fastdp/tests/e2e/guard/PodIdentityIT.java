package io.fastdp.tests.e2e.guard;

import static io.fastdp.tests.e2e.guard.GuardedCluster.addAddress;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Smoke;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.traffic.EchoCounters;
import org.junit.jupiter.api.Test;

/** Network policies count an address that a pod adds as that pod's, unless it belongs to another. */
@AnyConfiguration
class PodIdentityIT {
    private static final String FLOATING = "10.32.99.99";

    @Test
    @Smoke
    void aPodGetsNothingWithAnothersAddressAndItsOwnRightsWithAFloatingOne() throws Exception {
        try (KubernetesNode kubernetes = new KubernetesNode()) {
            kubernetes.allow("db", "web");
            kubernetes.launch();
            kubernetes.awaitEnforced();
            TestPod db = kubernetes.run("db-0");
            TestPod web = kubernetes.run("web-0");
            TestPod other = kubernetes.run("other-0");
            web.awaitPing(db, kubernetes::status);
            sendWithoutArp(other, db);

            addAddress(other, web.address());
            addAddress(web, FLOATING);

            Await.until(
                    "the floating address in the pod's identity",
                    Lab.COMMAND_LIMIT,
                    kubernetes::status,
                    () -> arrives(web, FLOATING, db));
            assertThat(arrives(other, web.address(), db)).isFalse();
            assertThat(web.ping(db, 1, 1).lost()).isZero();
            Await.until(
                    "the report",
                    Lab.COMMAND_LIMIT,
                    kubernetes::status,
                    () -> kubernetes.agent().http("/status").output().contains("pod shop/other-0 (port "));
        }
    }

    @Test
    void policiesCheckSourceAddressesWithoutTheGuard() throws Exception {
        try (KubernetesNode kubernetes = new KubernetesNode()) {
            kubernetes.allow("db", "web");
            kubernetes.launch("SOURCE_GUARD=0");
            kubernetes.awaitEnforced();
            TestPod db = kubernetes.run("db-0");
            TestPod web = kubernetes.run("web-0");
            TestPod other = kubernetes.run("other-0");
            web.awaitPing(db, kubernetes::status);
            sendWithoutArp(other, db);

            other.run("ip", "address", "add", web.address() + "/32", "dev", "lo")
                    .orFail();

            assertThat(GuardedCluster.table(kubernetes.node())).isEmpty();
            assertThat(arrives(other, web.address(), db)).isFalse();
        }
    }

    private static void sendWithoutArp(TestPod from, TestPod to) {
        from.run("ip", "neigh", "replace", to.address(), "lladdr", to.mac(), "dev", from.device())
                .orFail();
    }

    /** Whether an echo request with this source address arrives, wherever its reply goes. */
    private static boolean arrives(TestPod from, String source, TestPod to) {
        long before = EchoCounters.of(to).received();
        assertThat(from.run("ping", "-c1", "-W1", "-I" + source, to.address()).output())
                .contains("1 packets transmitted");
        return EchoCounters.of(to).received() > before;
    }
}
