package io.fastdp.tests.e2e.cni;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.cni.Plugin;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.NotInMain;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** What an ADD says when it times out, and which routes it gives a pod. */
@AnyConfiguration
class CniWaitsAndRoutesIT {
    private static final String ROUTES = """
            "ipam": {"routes": [
              {"dst": "0.0.0.0/0", "table": 1000},
              {"dst": "10.99.0.0/16", "priority": 50, "mtu": 1200, "advmss": 1100},
              {"dst": "10.98.0.0/16", "scope": 253}]},
            "prevResult": {"interfaces": [{"name": "other0"}], "ips": [{"address": "192.0.2.9/24", "interface": 0}]}""";

    private static Lab lab;
    private static Plugin plugin;

    @BeforeAll
    static void start() throws IOException {
        lab = Lab.open();
        Agent agent = CniPluginIT.launch(
                lab.node(1), List.of(), "--ipalloc-init=consensus=1", "--ipalloc-default-subnet=10.32.0.0/24");
        plugin = CniPluginIT.install(lab.node(1));
        agent.awaitReady();
    }

    @AfterAll
    static void stop() {
        lab.close();
    }

    private static Plugin of(TestPod pod) {
        return plugin.with("CNI_CONTAINERID", pod.namespace().getFileName().toString())
                .with("CNI_NETNS", pod.namespace().toString())
                .with("CNI_COMMAND", "ADD");
    }

    private static TestPod namespace(String name) {
        lab.addNamespace(name);
        return TestPod.existing(lab, name, "");
    }

    private static String config(String members) {
        return "{\"cniVersion\": \"1.1.0\", \"name\": \"weave\", " + members + "}";
    }

    @Test
    void routesHaveTheirAttributesAndAChainPassesItsCheck() throws Exception {
        TestPod pod = namespace("routed");

        String result = CniPluginIT.succeeded(of(pod).call(config(ROUTES)));

        assertThat(result).contains("192.0.2.9/24");
        assertThat(pod.run("ip", "route", "show", "table", "all").output())
                .containsPattern("default via .* table 1000")
                .containsPattern("10.99.0.0/16 via .* metric 50 mtu 1200 advmss 1100")
                .containsPattern("10.98.0.0/16 dev eth0 .*scope link");
        CniPluginIT.succeeded(of(pod).with("CNI_COMMAND", "CHECK").call(config("\"prevResult\": " + result)));
    }

    /** The subnet has an address for the pod, but none for its gateway. */
    @Test
    @Thorough
    @NotInMain("The host is the gateway of a subnet, which isolation forbids.")
    void timeoutsNameWhatIsMissingAndTheDoctorNamesThePod() throws Exception {
        Node node = lab.node(1);
        String subnet = "10.40.0.0/30";
        node.fastdp("ip", "allocate", "first", subnet).orFail();
        Plugin impatient = of(namespace("waiting"))
                .with("FASTDP_CNI_TIMEOUT", "10")
                .with("CNI_ARGS", "K8S_POD_NAMESPACE=shop;K8S_POD_NAME=web");

        for (int attempt = 0; attempt < 3; attempt++) {
            assertThat(impatient
                            .call(config("\"ipam\": {\"subnet\": \"" + subnet + "\"}"))
                            .output())
                    .contains("\"code\":11", "timed out waiting for", "a free address in " + subnet);
        }

        assertThat(node.fastdp("doctor").output()).contains("pod shop/web is refused again and again");
        assertThat(node.program("attach", "net:" + subnet, "waiting", "--timeout=20s")
                        .errors())
                .contains("in time: waiting for a free address in " + subnet);
    }
}
