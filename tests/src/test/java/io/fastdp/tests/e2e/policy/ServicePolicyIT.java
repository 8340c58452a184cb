package io.fastdp.tests.e2e.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Smoke;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.faults.Conntrack;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.kubernetes.SimulatedKubeProxy;
import io.fastdp.tests.lab.kubernetes.SimulatedKubeProxy.Service;
import io.fastdp.tests.lab.policy.ConnectionAttempts;
import io.fastdp.tests.lab.policy.ConnectionProbe;
import io.fastdp.tests.lab.policy.EchoConnection;
import io.fastdp.tests.lab.policy.EchoConnection.Outcome;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.MainSmoke;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Policies apply to a service's backend pod and its target port, except for hairpin traffic. */
@AnyConfiguration
@Smoke
@MainSmoke
class ServicePolicyIT {
    @Test
    void policiesSeeThePodBehindAServiceByIptables() throws IOException {
        assertPoliciesSeeThePod(SimulatedKubeProxy::iptables);
    }

    static void assertPoliciesSeeThePod(SimulatedKubeProxy.Mode mode) throws IOException {
        assertPoliciesSeeThePod(mode, false);
    }

    /** @param ipv6 whether node, pods and services have IPv6 alone */
    static void assertPoliciesSeeThePod(SimulatedKubeProxy.Mode mode, boolean ipv6) throws IOException {
        String services = ipv6 ? "fd00:96::" : "10.96.0.";
        try (KubernetesNode kubernetes = new KubernetesNode(ipv6 ? Lab.Underlay.IPV6 : Lab.Underlay.IPV4)) {
            kubernetes.isolate(
                    "db",
                    "'ingress':[{'from':[" + KubernetesNode.pods("web") + "],'ports':["
                            + "{'protocol':'TCP','port':8080},{'protocol':'UDP','port':8080}]}]");
            kubernetes.isolate(
                    "range",
                    "'policyTypes':['Egress'],'egress':[{'to':[{'ipBlock':{'cidr':'" + services
                            + (ipv6 ? "/112" : "0/12") + "'}}]}]");
            kubernetes.isolate("silent", "'policyTypes':['Egress'],'egress':[]");
            kubernetes.allow("own", "own");
            kubernetes.launch(ipv6 ? new String[] {"IPALLOC_RANGE6=" + Lab.IPV6_RANGE, "IPV6_ONLY=1"} : new String[0]);
            kubernetes.awaitEnforced();
            TestPod web = kubernetes.run("web-0");
            TestPod other = kubernetes.run("other-0");
            TestPod range = kubernetes.run("range-0");
            Service db = new Service(services + 1, kubernetes.run("db-0"));
            Service free = new Service(services + 2, kubernetes.run("free-0"));
            Service own = new Service(services + 3, kubernetes.run("own-0"));
            Service silent = new Service(services + 4, kubernetes.run("silent-0"));
            mode.serve(kubernetes.node(), List.of(db, free, own, silent));

            List<ConnectionProbe> wrong = new ConnectionAttempts(kubernetes.lab())
                    .allowed(web, db)
                    .allowed(kubernetes.node(), db)
                    .refused(other, db)
                    .allowed(other, free)
                    .refused(range, free)
                    .allowed(db.pod(), db)
                    .allowed(free.pod(), free)
                    .allowed(own.pod(), own)
                    .allowed(silent.pod(), silent)
                    .allowed(other, silent)
                    .mismatches();

            assertThat(wrong).as(kubernetes.status()).isEmpty();
            assertForgottenConnectionIsReset(kubernetes, web, db);
        }
    }

    /** The reset comes from the service's address, of which alone the client knows. */
    private static void assertForgottenConnectionIsReset(KubernetesNode kubernetes, TestPod client, Service service)
            throws IOException {
        InetSocketAddress dialled = new InetSocketAddress(service.address(), SimulatedKubeProxy.PORT);
        try (EchoConnection connection = new EchoConnection(
                kubernetes.lab(), client.toString(), service.pod().toString(), dialled, SimulatedKubeProxy.TARGET)) {
            assertThat(connection.ask()).isEqualTo(Outcome.ANSWERED);

            Conntrack.flush(kubernetes.node());

            assertThat(connection.ask()).isNotEqualTo(Outcome.LOST);
        }
    }
}
