package io.fastdp.tests.page;

import io.fastdp.agent.http.HttpApi;
import io.fastdp.agent.http.WebPageFindings;
import io.fastdp.base.log.LogOutput;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.config.ListenAddress;
import io.fastdp.diagnostics.events.EventFile;
import io.fastdp.diagnostics.events.FlightRecorder;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prints the memory use of the flight recorder and of the web page's one-hour history. It runs in its own process, so
 * that other threads do not distort the measurement.
 */
public final class DiagnosticsMemory {
    private static final int NODES = 100;
    /** Of a minute with some changes. */
    private static final int EVENTS = 100;

    private static final int COLLECTIONS = 3;
    private static final Logger LOG = LoggerFactory.getLogger(DiagnosticsMemory.class);

    private DiagnosticsMemory() {}

    /**
     * Octets in use.
     *
     * @param heap objects that are still referred to
     * @param others metadata of classes, compiled code, and buffers outside of the heap
     */
    public record Octets(long heap, long others) {
        /** Reads what this program printed. */
        public static Octets parse(String line) {
            String[] fields = line.strip().split(" ", -1);
            return new Octets(Long.parseLong(fields[0]), Long.parseLong(fields[1]));
        }

        private static Octets now() {
            MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
            for (int i = 0; i < COLLECTIONS; i++) {
                memory.gc();
            }
            long buffers = ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                    .mapToLong(BufferPoolMXBean::getMemoryUsed)
                    .sum();
            return new Octets(
                    memory.getHeapMemoryUsage().getUsed(),
                    memory.getNonHeapMemoryUsage().getUsed() + buffers);
        }
    }

    /**
     * Prints {@link Octets}.
     *
     * @param arguments a folder for the recorder's file
     */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        ClusterOnPage cluster = ClusterOnPage.of(NODES);
        LaunchConfig.Listeners listeners = new LaunchConfig.Listeners(
                Optional.empty(),
                ListenAddress.parse("127.0.0.1:0"),
                Optional.empty(),
                Optional.empty(),
                false,
                Set.of());
        // What an agent has without them, too.
        try (RouteNetlink route = RouteNetlink.open(NetlinkKernel.host());
                HttpApi api = HttpApi.open(listeners, cluster, WebPageFindings.NodeCheck.NONE)) {
            route.links().list();
            var _ = Octets.now(); // loads what measures
            Octets before = Octets.now();

            EventFile file = EventFile.of(Path.of(arguments[0]) + "/");
            FlightRecorder recorder = FlightRecorder.start(file, LogOutput.standardError());
            for (int i = 0; i < EVENTS; i++) {
                LOG.debug("Container 02:00:00:00:00:{}: at 00:00:00:00:00:01 with 10.32.0.{}", i, i);
            }
            while (!Files.exists(file.path()) || file.read(-1, event -> {}) < EVENTS - 1) {
                TimeUnit.MILLISECONDS.sleep(10);
            }
            cluster.remember(api);

            Octets after = Octets.now();
            System.out.println((after.heap() - before.heap()) + " " + (after.others() - before.others()));
            recorder.close();
        }
    }
}
