package io.fastdp.ebpf;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.TestNamespace;
import io.fastdp.netlink.conntrack.ConnectionFilter;
import io.fastdp.netlink.conntrack.ConntrackNetlink;
import io.fastdp.netlink.conntrack.TcpEntry;
import io.fastdp.netlink.conntrack.TrackedConnection;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Ages real connections in the running kernel's conntrack table. */
class TrackedEntriesKernelTest {
    @Test
    void shortenedEntryIsExtendedAndAnAbandonedOneLosesItsMark() throws IOException {
        try (TestNamespace host = TestNamespace.create()) {
            host.nftables().close();
            host.run(
                    "nft",
                    "table inet t { chain c { type filter hook output priority 0; tcp sport 5001-5003 ct mark set 0x08000001; }; }");
            try (ConntrackNetlink conntrack = ConntrackNetlink.open(host.kernel());
                    ServerSocket shortened = listen(host, 5001);
                    ServerSocket abandoned = listen(host, 5002);
                    ServerSocket unmarked = listen(host, 5004);
                    Socket first = connect(host, shortened);
                    Socket second = connect(host, abandoned);
                    Socket third = connect(host, unmarked)) {
                for (TrackedConnection each : all(conntrack)) {
                    conntrack.setTimeout(
                            each,
                            Duration.ofSeconds(each.original().sourcePort() == second.getLocalPort() ? 500 : 200));
                }

                host.call(() -> {
                    TrackedEntries.extend(host.kernel());
                    return true;
                });

                Map<Integer, String> entries = new HashMap<>();
                conntrack.forEachTcp(0, entry -> {
                    if (entry.state() == TcpEntry.State.ESTABLISHED) {
                        entries.put(
                                entry.connection().original().destinationPort(),
                                entry.timeout().toHours() / 100 + " "
                                        + Integer.toHexString(entry.connection().mark()));
                    }
                });
                assertThat(entries)
                        .isEqualTo(
                                Map.of(first.getPort(), "1 8000001", second.getPort(), "0 1", third.getPort(), "0 0"));
            }
        }
    }

    private static ServerSocket listen(TestNamespace host, int port) throws IOException {
        return host.call(() -> new ServerSocket(port, 1, TestNamespace.IPV4));
    }

    private static Socket connect(TestNamespace host, ServerSocket server) throws IOException {
        return host.call(() -> new Socket(TestNamespace.IPV4, server.getLocalPort()));
    }

    private static List<TrackedConnection> all(ConntrackNetlink conntrack) throws IOException {
        List<TrackedConnection> all = new ArrayList<>();
        conntrack.forEach(ConnectionFilter.ALL, all::add);
        return all;
    }
}
