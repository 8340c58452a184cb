package io.fastdp.agent.feature;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.agent.AgentLifecycle;
import io.fastdp.agent.cli.launch.LaunchCommand;
import io.fastdp.base.concurrent.Closer;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.netlink.KernelFeature;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetlinkProtocol;
import io.fastdp.netlink.NetlinkTransport;
import io.fastdp.netlink.NetworkNamespace;
import java.io.Closeable;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Each feature's thread meets one unexpected exception, in a whole agent on a real kernel. */
@Tag("slow")
@Timeout(180)
class FeatureLoopsKernelTest {
    private final Set<String> failed = ConcurrentHashMap.newKeySet();
    private final Set<String> retried = ConcurrentHashMap.newKeySet();

    @TempDir
    Path directory;

    private NetlinkTransport failOncePerThread(NetlinkProtocol protocol, Set<String> tasks) throws NetlinkException {
        String task = Thread.currentThread().getName().replace("fastdp-", "");
        if (tasks.contains(task) && failed.add(task)) {
            throw new IllegalStateException("a bug in " + task);
        }
        retried.add(task);
        return NetlinkKernel.host().open(protocol);
    }

    /** {@code FixedAddressesTest} covers the one thread that does not use the kernel. */
    @Test
    void everyLoopReportsTheFailureAndRecovers() throws Exception {
        KernelFeature.VXLAN.require();
        KernelFeature.NFTABLES_EGRESS.require();
        KernelFeature.IPSEC_POLICIES.require();
        Set<String> tasks = Set.of("direct", "ebpf", "nat", "multicast", "snoop");
        LaunchConfig config = config();

        try (Closer parts = new Closer()) {
            NetworkNamespace node = parts.add(NetworkNamespace.create());
            Closeable agent =
                    node.call(() -> AgentLifecycle.start(config, protocol -> failOncePerThread(protocol, tasks)));
            parts.add(() -> node.call(() -> {
                agent.close();
                return true;
            }));

            Set<String> reported = new HashSet<>();
            String status;
            do {
                Thread.sleep(10);
                status = get("/status");
                Pattern.compile("a bug in (\\w+)")
                        .matcher(status)
                        .results()
                        .forEach(each -> reported.add(each.group(1)));
            } while (!retried.containsAll(tasks) || status.contains("a bug"));

            // A kernel without WireGuard or tcx soon replaces the other two reports with its own refusal.
            assertThat(reported).contains("direct", "multicast", "snoop");
            assertThat(status).contains("DirectRouting: to 0 of 0 peers", "filtered to 0 of 0 peers");
            for (String task : tasks) {
                assertThat(get("/metrics")).containsPattern("fastdp_task_failures_total.task=\"" + task + "\". [1-9]");
            }
        }
    }

    private LaunchConfig config() {
        AtomicReference<LaunchConfig> read = new AtomicReference<>();
        String flags = "--name=02:00:00:00:00:01 --no-openvswitch --host-rules=off --password=only-for-this-test"
                + " --direct-routing --ebpf --nat-traversal --multicast-snooping --log-level=fatal"
                + " --ipalloc-init=seed=02:00:00:00:00:01"
                + " --db-prefix=%1$s/ --http-addr=%1$s/api".formatted(directory);
        new LaunchCommand(Map.of(), System.out, System.err, config -> {
                    read.set(config);
                    return 0;
                })
                .run(List.of(flags.split(" ")));
        return read.get();
    }

    private String get(String path) throws IOException {
        try (SocketChannel api = SocketChannel.open(UnixDomainSocketAddress.of(directory.resolve("api")))) {
            api.write(StandardCharsets.UTF_8.encode("GET " + path + " HTTP/1.0\r\nHost: localhost\r\n\r\n"));
            return new String(Channels.newInputStream(api).readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
