package io.fastdp.tests.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.host.Arm64Host;
import java.util.regex.Pattern;

/**
 * What both the package and the image must do on an emulated arm64 host.
 *
 * @param program the command that starts fastdp there
 */
record Arm64Checks(Arm64Host host, String program) {
    private static final int PINGS = 5;
    private static final Pattern TUNNEL_FLOW_PACKETS = Pattern.compile("packets:(\\d+),.*actions:.*set\\(tunnel\\(");
    private static final Pattern ESP_PACKETS =
            Pattern.compile("lifetime current:\\s+\\d+\\(bytes\\), (\\d+)\\(packets\\)");

    /** The JVM ignores an archive whose regions are aligned to less than the page size, which is at most 64 kB. */
    void assertUsesClassData() {
        assertThat(host.shell("FASTDP_JAVA_OPTS='-Xshare:on -Xlog:cds' " + program + " help"))
                .containsPattern("(?i)core.region.alignment: 65536")
                .contains("Mapped static  region");
    }

    /** Starts two nodes with one pod each, pings from pod to pod, and removes the nodes again. */
    void assertKernelForwards(boolean encrypted) {
        String password = encrypted ? "WEAVE_PASSWORD=a-password-for-two-emulated-nodes" : "";
        String agents = launch(1, password, "172.17.0.12") + " " + launch(2, password, "172.17.0.11");
        await("grep -q 'fully established' /run/node01.log && grep -q 'fully established' /run/node02.log");
        host.shell("on node01 " + program + " attach pod1");
        String target = host.shell("on node02 " + program + " attach pod2");
        String state = encrypted ? "established encrypted +fastdp" : "established fastdp";
        await("on node01 " + program + " status connections | grep -E '" + state + "'");
        await("on pod1 ping -c 1 -W 5 " + target);
        assertThat(host.shell("for pid in " + agents + "; do grep -o '/.*so.*' /proc/$pid/maps | uniq; done"))
                .contains("/jni/aarch64-Linux/libjffi", "libnetty_transport_native_epoll_aarch_64.so")
                .contains(encrypted ? "libsodium.so" : "libc.so");

        // A stopped agent handles no miss and no sleeve packet, so only the kernel can forward these pings.
        host.shell("kill -STOP " + agents);
        String flows = "on node01 ovs-dpctl dump-flows";
        String states = "on node01 ip -s xfrm state";
        long throughFlows = sum(TUNNEL_FLOW_PACKETS, host.shell(flows));
        long throughEsp = sum(ESP_PACKETS, host.shell(states));
        assertThat(host.shell("on pod1 ping -c " + PINGS + " -W 60 -s 1200 " + target))
                .contains(" " + PINGS + " received");
        assertThat(sum(TUNNEL_FLOW_PACKETS, host.shell(flows)) - throughFlows).isGreaterThanOrEqualTo(PINGS);
        if (encrypted) {
            assertThat(sum(ESP_PACKETS, host.shell(states)) - throughEsp).isGreaterThanOrEqualTo(2 * PINGS);
        } else {
            assertThat(host.shell(states)).isEmpty();
        }
        assertThat(host.shell("cat /run/node*.log")).doesNotContain("ERRO");

        host.shell("kill -KILL " + agents + "; ip link del u1; ip link del u2; ip -all netns del; rm -r /run/node*");
    }

    /** Creates a node and the namespace of its pod, starts the node's agent, and returns the agent's process id. */
    private String launch(int node, String environment, String peer) {
        return host.shell("""
                cluster_node %1$d
                cluster_pod pod%1$d
                %2$s ip netns exec node0%1$d %3$s launch --datapath=datapath --name=02:00:00:00:00:0%1$d \
                    --db-prefix=/run/node0%1$d- --http-addr=127.0.0.1:6784 --docker-api= --no-dns \
                    --ipalloc-range=10.32.0.0/12 --ipalloc-init=consensus=2 %4$s >/run/node0%1$d.log 2>&1 &
                echo $!
                """.formatted(node, environment, program, peer));
    }

    /** Pauses between attempts, which would otherwise take the only CPU from the agents. */
    private void await(String command) {
        Await.until(
                command,
                Arm64Host.LIMIT,
                () -> host.shell("tail -n 40 /run/node*.log"),
                () -> host.run(command + " || { sleep 2; false; }").succeeded());
    }

    private static long sum(Pattern counter, String text) {
        return counter.matcher(text)
                .results()
                .mapToLong(match -> Long.parseLong(match.group(1)))
                .sum();
    }
}
