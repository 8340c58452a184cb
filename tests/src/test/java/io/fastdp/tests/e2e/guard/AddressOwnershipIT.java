package io.fastdp.tests.e2e.guard;

import static io.fastdp.tests.e2e.guard.GuardedCluster.addAddress;
import static io.fastdp.tests.e2e.guard.GuardedCluster.setMac;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.traffic.ContinuousPing;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Only an attachment makes a container the owner of an IP address. */
@AnyConfiguration
class AddressOwnershipIT {
    private static final String FLOATING = "10.32.9.9";
    private static final String TUNED = "02:42:ac:11:00:99";

    @Test
    void anAddedAddressOfAnotherIsNotAnnouncedEvenAfterARestart() {
        try (GuardedCluster net = GuardedCluster.start()) {
            net.awaitOwned(net.far.address(), true);
            ContinuousPing ping = ContinuousPing.start(net.client, net.far);
            addAddress(net.near, net.far.address());
            net.await(
                    "the report",
                    () -> net.cluster.node(1).fastdp("status").output().contains("claims " + net.far.address()));

            net.cluster.agent(1).stop();
            net.cluster.relaunch(1).awaitEstablished("fastdp", 1);
            addAddress(net.near, FLOATING);
            net.await(
                    "the floating address on node 2",
                    () -> net.announced(2, FLOATING).contains(net.near.mac()));

            assertThat(net.announced(2, net.far.address())).isEmpty();
            assertThat(net.announced(1, net.far.address())).contains(net.far.mac());
            assertThat(net.cluster.agent(1).addresses()).doesNotContain(net.far.address() + "/");
            ping.endWithoutLoss(net.cluster::logs);
        }
    }

    @Test
    void aContainerThatSetsAnothersMacGetsNoneOfItsFramesEvenIfItIsAttachedAgain() {
        try (GuardedCluster net = GuardedCluster.start()) {
            String stolen = net.victim.mac();
            net.awaitOwned(stolen, true);
            ContinuousPing ping = ContinuousPing.start(net.client, net.victim);

            Map.of(1, net.near, 2, net.far).forEach((number, sender) -> {
                Node node = net.cluster.node(number);
                setMac(sender, stolen);
                node.fastdp("attach", sender.cidr(), sender.namespace().toString())
                        .orFail();
                net.await("the report", () -> node.fastdp("status").output().contains("claims " + stolen));
            });

            ping.endWithoutLoss(net.cluster::logs);
            assertThat(net.cluster.logs()).doesNotContain("moved from here");
        }
    }

    @Test
    void aFloatingAddressFailsOverAfterItsHoldersAgentHasRestarted() {
        try (GuardedCluster net = GuardedCluster.start()) {
            TestPod floating = TestPod.existing(net.cluster.lab(), "floating", FLOATING + "/12");
            addAddress(net.near, FLOATING);
            net.client.awaitPing(floating, net.cluster::logs);
            net.cluster.agent(1).stop();
            net.cluster.relaunch(1).awaitEstablished("fastdp", 1);

            net.near.run("ip", "link", "set", net.near.device(), "down").orFail();
            addAddress(net.far, FLOATING);

            net.client.awaitPing(floating, net.cluster::logs);
            net.awaitOwned(FLOATING, false);
        }
    }

    @Test
    void furtherAddressesStayOwnedAcrossARestartUntilTheyAreDetached() {
        try (GuardedCluster net = GuardedCluster.start()) {
            TestPod second = TestPod.existing(net.cluster.lab(), "victim", "10.32.1.11/12");
            net.cluster
                    .node(1)
                    .fastdp("attach", second.cidr(), second.namespace().toString())
                    .orFail();
            net.cluster.agent(1).stop();
            net.cluster.relaunch(1).awaitEstablished("fastdp", 1);

            net.assertKeepsItsTraffic(second, net.victim.mac());

            net.cluster.node(1).detach(second);
            net.awaitOwned(second.address(), false);
            net.assertVictimKeepsItsTraffic();
        }
    }

    @Test
    void aContainerMovesFromADeadNodeWithItsAddressAndItsOwnMac() {
        try (GuardedCluster net = GuardedCluster.start()) {
            setMac(net.victim, TUNED);
            net.assertKeepsItsTraffic(net.victim, TUNED);
            Node dead = net.cluster.node(1);
            net.cluster.lab().unplug(dead);
            net.cluster.agent(1).kill();
            net.cluster.lab().remove(dead);

            TestPod moved = net.cluster.node(2).pod("moved", net.victim.cidr());
            moved.awaitPing(net.far, net.cluster::logs);
            setMac(moved, TUNED);

            moved.awaitPing(net.far, net.cluster::logs);
        }
    }

    /** The address is outside the allocator's range, like those of another IPAM plugin. */
    @Test
    void theLaterAttachmentOwnsAnAddressUntilItIsDetached() {
        try (GuardedCluster net = GuardedCluster.start()) {
            TestPod asker = net.cluster.node(1).pod("asker", "192.168.77.2/24");
            TestPod earlier = net.cluster.node(1).pod("earlier", "192.168.77.1/24");
            net.awaitOwned(earlier.address(), true);

            TestPod later = net.cluster.node(2).pod("later", earlier.cidr());
            net.await(
                    "the report",
                    () -> net.cluster.node(1).fastdp("status").output().contains("earlier (port"));

            later.awaitPing(asker, net.cluster::logs);
            assertThat(earlier.reaches(asker)).isFalse();

            net.cluster.node(2).detach(later);
            asker.awaitPing(earlier, net.cluster::logs);
        }
    }

    @Test
    void aGuestUsesItsContainersAddressesAndIsGuardedAcrossARestart() {
        try (GuardedCluster net = GuardedCluster.start()) {
            String mac = net.victim.mac();
            TestPod guest = TestPod.create(net.cluster.lab(), "guest", net.victim.cidr());
            net.victim
                    .run(
                            "sh",
                            "-ec",
                            """
                    ip address flush dev ethwe
                    ip link set ethwe address $0
                    ip link add inner up type bridge mcast_snooping 0
                    ip link set ethwe master inner
                    ip link add tap0 master inner up type veth peer name eth0 address $1 netns guest
                    ip -n guest link set eth0 up
                    ip -n guest address add $2 dev eth0
                    ip -n guest address add $3 dev eth0 nodad
                    """,
                            TUNED,
                            mac,
                            guest.cidr(),
                            guest.withDerivedIpv6(Lab.IPV6_RANGE).cidr())
                    .orFail();

            net.cluster.agent(1).stop();
            net.cluster.relaunch(1).awaitEstablished("fastdp", 1);

            net.far.awaitPing(guest, net.cluster::logs);
            net.assertKeepsItsTraffic(guest, mac);
        }
    }

    /** Weave Net leaves a port with neither an alias nor a static forwarding entry, and with a random MAC address. */
    @Test
    void aContainerThatWeaveNetAttachedOwnsItsMacAndItsOnlyAddress() {
        try (GuardedCluster net = GuardedCluster.start()) {
            TestPod old = TestPod.create(net.cluster.lab(), "old", "10.32.1.9/12");
            net.cluster.agent(1).stop();
            net.cluster.node(1).run("sh", "-ec", """
                    ip link add vethweplold master weave up type veth peer name eth0 netns old
                    ip -n old link set eth0 up
                    ip -n old address add $0 dev eth0
                    """, old.cidr()).orFail();

            net.cluster.relaunch(1).awaitEstablished("fastdp", 1);

            net.awaitOwned(old.address(), true);
            net.awaitOwned(old.mac(), true);
            old.awaitPing(net.far, net.cluster::logs);
        }
    }

    @Test
    void aContainerRoutesThePacketsOfOthers() {
        try (GuardedCluster net = GuardedCluster.start()) {
            net.far.run("sysctl", "-qw", "net.ipv4.ip_forward=1").orFail();
            net.client
                    .run("ip", "route", "add", net.victim.address(), "via", net.far.address())
                    .orFail();
            net.client
                    .run(
                            "sysctl",
                            "-qw",
                            "net.ipv4.conf.all.accept_redirects=0",
                            "net.ipv4.conf.ethwe.accept_redirects=0")
                    .orFail();
            net.awaitOwned(net.client.address(), true);

            assertThat(net.victim.ping(net.client, 1, 1).text()).contains(" ttl=63 ");
        }
    }
}
