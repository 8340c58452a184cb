package io.fastdp.tests.lab.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.TestPod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Sends broadcast and multicast among pods in 10.32.0.0/12, and checks who receives it. */
public final class MulticastTraffic {

    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int FRAMES = 20;
    /** The network's broadcast address, and all hosts. */
    private static final List<String> GROUPS = List.of("10.47.255.255", "224.0.0.1");

    private MulticastTraffic() {}

    /**
     * Checks that each pod receives every frame once that any of them sends to all. Frames can be duplicated or lost while
     * routes change, which they still do for a moment after a connection is established. The round that counts therefore
     * follows a round without either fault.
     */
    public static void assertEachOnce(List<TestPod> pods) {
        awaitReachable(pods);
        // Its own frames come to a pod by its kernel's loopback.
        long wanted = (long) FRAMES * GROUPS.size() * pods.size();
        List<List<Long>> earlier = new ArrayList<>();
        Await.until("round of " + wanted + " frames in each of " + pods, LIMIT, earlier::toString, () -> {
            earlier.add(sendRound(pods).get());
            return earlier.getLast().stream().allMatch(count -> count == wanted);
        });

        Supplier<List<Long>> received = sendRound(pods);
        Await.until(
                wanted + " frames in each of " + pods,
                LIMIT,
                () -> received.get().toString(),
                () -> received.get().stream().allMatch(count -> count >= wanted));
        assertThat(received.get()).as("frames in " + pods).containsOnly(wanted);
    }

    /** Lets every pod ping every group. The result reads how many frames each pod has received since the round began. */
    private static Supplier<List<Long>> sendRound(List<TestPod> pods) {
        List<EchoCounters> before = pods.stream().map(EchoCounters::of).toList();
        List<RunningCommand> pings = new ArrayList<>();
        for (TestPod from : pods) {
            for (String group : GROUPS) {
                String command = "ping -n -b -I " + from.device() + " -c " + FRAMES + " -i 0.05 -W 1 " + group;
                pings.add(from.start("ping", command.split(" ")));
            }
        }
        // No pod answers a group: ping waits for a second, in which a frame could still come twice.
        pings.forEach(ping -> ping.await(LIMIT));
        return () -> IntStream.range(0, pods.size())
                .mapToObj(i ->
                        EchoCounters.of(pods.get(i)).received() - before.get(i).received())
                .toList();
    }

    /** Until each knows where the others are; what is sent to an unknown address goes to all. */
    public static void awaitReachable(List<TestPod> pods) {
        for (TestPod from : pods) {
            for (TestPod to : pods) {
                if (from != to) {
                    from.awaitPing(to, () -> "no answer");
                }
            }
        }
    }
}
