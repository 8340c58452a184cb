package io.fastdp.tests.bench.ipam;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.LeanAddressClient;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

/** Measures the rate and latency of address allocation over the HTTP API, with one client and with sixteen. */
@OnKernel(LabKernel.ANY)
class AddressBench {

    private static final int ROUNDS = 5;
    private static final Duration ROUND = Duration.ofSeconds(1);
    private static final Duration START_LIMIT = Duration.ofSeconds(90);

    /** How often an agent is killed under load; the whole claim is made with 1000. */
    private static final int KILLS = Environment.number("FASTDP_E2E_KILLS", 5);

    /** On a disk of the machine: all else of a lab is in memory. */
    private static final class OnDisk implements TempDirFactory {
        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext test) throws IOException {
            return Files.createTempDirectory(Environment.results(), "addresses");
        }
    }

    /** The parts of an agent that answer for addresses, in turn with the same without a disk. */
    @Test
    void allocationsAndReleases(@TempDir(factory = OnDisk.class) Path disk) throws IOException {
        InetSocketAddress saving = freePort();
        InetSocketAddress forgetful = freePort();
        try (RunningCommand one = serve(disk, saving, disk.resolve("weave").toString());
                RunningCommand other = serve(disk, forgetful)) {
            LeanAddressClient.awaitAnswer(saving, START_LIMIT, one::errors);
            LeanAddressClient.awaitAnswer(forgetful, START_LIMIT, other::errors);

            measure("1 client", saving, forgetful, 1, true);
            measure("16 clients", saving, forgetful, 16, true);
            measure("1 client, reconnecting", saving, forgetful, 1, false);
            measure("16 clients, reconnecting", saving, forgetful, 16, false);
        }
    }

    private static void measure(
            String who, InetSocketAddress saving, InetSocketAddress forgetful, int clients, boolean keep) {
        List<AddressLoad.Outcome> withDisk = new ArrayList<>();
        List<AddressLoad.Outcome> without = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            withDisk.add(new AddressLoad(saving, clients, keep).run(ROUND));
            without.add(new AddressLoad(forgetful, clients, keep).run(ROUND));
        }
        AddressLoad.Outcome outcome = AddressLoad.median(withDisk);
        if (keep) {
            outcome.recordWithGoals(who);
        } else {
            outcome.record(who);
        }
        double ratio = outcome.pairs() / AddressLoad.median(without).pairs();
        Figures.record(Subject.ADDRESSES, who + ": rate relative to an allocator without a journal", 100 * ratio, "%");
    }

    /** A whole agent, which is killed under that load and started again. */
    @Test
    void startsAfterKills() throws Exception {
        ExecutorService thread = Executors.newSingleThreadExecutor();
        try (Lab lab = Lab.open()) {
            // A file, since the clients are not in the node's namespace.
            UnixDomainSocketAddress api =
                    UnixDomainSocketAddress.of(lab.directory("api").resolve("http"));
            Agent agent = launch(lab, api);
            LeanAddressClient.awaitAnswer(api, START_LIMIT, agent::log);
            new AddressLoad(api, 16, true).run(ROUND.multipliedBy(5)).record("whole agent, 16 clients");

            double longest = 0;
            for (int kill = 0; kill < KILLS; kill++) {
                Future<?> load = thread.submit(() -> new AddressLoad(api, 3, true).run(START_LIMIT));
                Await.pause(ROUND);
                agent.kill();
                assertThatThrownBy(load::get).as("clients lose their agent").isNotNull();
                agent = launch(lab, api);
                double up = LeanAddressClient.awaitAnswer(api, START_LIMIT, agent::log)
                                .toMillis()
                        / 1e3;
                longest = Math.max(longest, up);
            }
            String what = "longest restart time in %d kills under load".formatted(KILLS);
            Figures.record(Subject.ADDRESSES, what, longest, "s", Goal.atMost(5));
        } finally {
            thread.shutdownNow();
        }
    }

    private static Agent launch(Lab lab, UnixDomainSocketAddress api) {
        return lab.node(1).launch(List.of(), "--http-addr=" + api, "--ipalloc-init=consensus=1");
    }

    /** The flags are those of the agent. */
    private static RunningCommand serve(Path logs, InetSocketAddress address, String... dbPrefix) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Xms8m",
                "-Xmx128m",
                "-Dio.netty.allocator.type=unpooled",
                "-cp",
                System.getProperty("java.class.path"),
                AddressServer.class.getName(),
                address.getHostString() + ":" + address.getPort()));
        command.addAll(List.of(dbPrefix));
        String name = String.valueOf(address.getPort());
        return RunningCommand.start(logs.resolve(name + ".out"), logs.resolve(name + ".err"), command);
    }

    private static InetSocketAddress freePort() throws IOException {
        try (ServerSocket probe = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return new InetSocketAddress(probe.getInetAddress(), probe.getLocalPort());
        }
    }
}
