package io.fastdp.tests.e2e.multicast;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.multicast.GroupMember;
import io.fastdp.tests.lab.multicast.GroupSender;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.run.RunsIn;
import io.fastdp.tests.lab.traffic.CapturedPacket;
import io.fastdp.tests.lab.traffic.PacketCapture;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs Debian's Cyclone DDS and Avahi with their default settings, in one pod on each of three nodes. */
@RunsIn(Configuration.VXLAN)
@Thorough
@Needs(Need.MULTICAST_PROGRAMS)
class MulticastProgramsIT {
    /** DDS announces its participants to this group. Cyclone DDS also sends it the samples for several readers. */
    private static final String DDS_GROUP = "239.255.0.1";

    private static final String MDNS_GROUP = "224.0.0.251";
    private static final int SAMPLE_SIZE = 1024;
    private static final int SAMPLES = 100;
    private static final Pattern TOTAL = Pattern.compile("total (\\d+) lost (\\d+)");

    /**
     * Gives a pod its own host name, /run and system bus, publishes a service, and prints the services that it finds.
     * The PID namespace ends all of these programs together.
     */
    private static final String AVAHI = """
            set -e
            hostname "$1"
            mount -t tmpfs run /run
            mkdir /run/dbus
            dbus-daemon --system --fork
            avahi-daemon --daemonize --no-chroot
            avahi-publish --no-fail --service "camera-$1" _rtsp._tcp 554 "owner=$1" &
            stdbuf -oL avahi-browse --no-fail --parsable --resolve _rtsp._tcp
            """;

    enum Setup {
        FLOODING,
        SNOOPING,
        SNOOPING_OVER_SLEEVE
    }

    private Cluster cluster;
    private final List<TestPod> pods = new ArrayList<>();

    private void start(Setup setup) {
        cluster = switch (setup) {
            case FLOODING -> Cluster.start(3);
            case SNOOPING -> Cluster.start(3, "--multicast-snooping");
            case SNOOPING_OVER_SLEEVE -> Cluster.startSleeveOnly(3, "--multicast-snooping");
        };
        for (int number = 1; number <= 3; number++) {
            pods.add(cluster.node(number).pod("pod" + number, "10.32.0." + number + "/12"));
        }
        // The programs must start when the nodes have stopped flooding, or they would prove nothing about the filter.
        String probe = "239.1.1.1";
        for (int number = 1; number <= 3; number++) {
            try (GroupMember member = GroupMember.join(pods.get(number % 3), probe);
                    GroupSender sender = GroupSender.open(pods.get(number - 1), probe)) {
                member.awaitDatagram(sender, cluster::logs);
                sender.awaitCopies(cluster.node(number), setup == Setup.FLOODING ? 2 : 1, cluster::logs);
            }
        }
    }

    @AfterEach
    void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void ddsParticipantsFindEachOtherAndSnoopingKeepsTheirGroupFromOtherNodes(Setup setup) {
        start(setup);
        TestPod publisher = pods.get(0);
        Predicate<CapturedPacket> toGroup = packet -> packet.isUdp() && packet.isTo(DDS_GROUP);

        try (PacketCapture second = PacketCapture.in(pods.get(1));
                PacketCapture third = PacketCapture.in(pods.get(2))) {
            publisher.start("pub", "ddsperf", "pub", "100Hz", "size", String.valueOf(SAMPLE_SIZE));
            RunningCommand early = pods.get(1).start("sub", "ddsperf", "sub");
            awaitSamples(early);
            assertThat(third.packets().stream().anyMatch(toGroup))
                    .as("discovery traffic on the node without a participant")
                    .isEqualTo(setup == Setup.FLOODING);

            RunningCommand late = pods.get(2).start("sub", "ddsperf", "sub");

            awaitSamples(late);
            for (PacketCapture capture : List.of(second, third)) {
                capture.await(
                        "sample by multicast",
                        toGroup.and(packet -> packet.isFrom(publisher.address()) && packet.length() > SAMPLE_SIZE));
            }
        }
    }

    /** Waits until {@code ddsperf sub} reports enough samples, and checks that it has found no gap between them. */
    private void awaitSamples(RunningCommand subscriber) {
        Await.until(
                SAMPLES + " samples",
                Lab.COMMAND_LIMIT,
                () -> subscriber.tail() + "\n" + cluster.logs(),
                () -> TOTAL.matcher(subscriber.output())
                        .results()
                        .anyMatch(line -> Integer.parseInt(line.group(1)) >= SAMPLES));
        assertThat(TOTAL.matcher(subscriber.output()).results().map(line -> line.group(2)))
                .as(subscriber::tail)
                .containsOnly("0");
    }

    @ParameterizedTest
    @EnumSource
    void avahiResolvesTheServicesOfOtherNodesAndItsGroupIsAlwaysFlooded(Setup setup) {
        start(setup);
        List<RunningCommand> browsers = new ArrayList<>();

        try (PacketCapture third = PacketCapture.in(pods.get(2))) {
            browsers.add(startAvahi(pods.get(0)));
            third.await("mDNS on a node without a responder", packet -> packet.isUdp() && packet.isTo(MDNS_GROUP));
        }
        browsers.add(startAvahi(pods.get(1)));
        browsers.add(startAvahi(pods.get(2)));

        for (RunningCommand browser : browsers) {
            for (TestPod pod : pods) {
                String resolved = "%s.local;%s;554;\"owner=%s\"".formatted(pod, pod.address(), pod);
                Await.until(
                        resolved,
                        Lab.COMMAND_LIMIT,
                        browser::tail,
                        () -> browser.output().contains(resolved));
            }
        }
    }

    private static RunningCommand startAvahi(TestPod pod) {
        return pod.start(
                "avahi",
                "unshare",
                "--mount",
                "--uts",
                "--pid",
                "--kill-child",
                "sh",
                "-c",
                AVAHI,
                "sh",
                pod.toString());
    }
}
