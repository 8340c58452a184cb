package io.fastdp.tests.e2e.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When agents dial their peers, and how they report failed connection attempts. */
@RunsIn(Configuration.VXLAN)
class PeerConnectionIT {
    private static final String PUBLIC = "198.51.100.1";

    /** No timer dials the node's own address again, so a second dial can only follow from the event. */
    @Test
    void newRouteCausesADial() {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            Agent agent = node.launch(List.of(node), "--no-fastdp");
            awaitConnection(agent, "cannot connect to ourself");
            assertThat(agent.http("/status").output())
                    .contains("Connections: 1 (1 failed)", "Note: 1 failed connection is harmless");
            long before = dials(agent);

            node.run("ip", "route", "add", "blackhole", PUBLIC).orFail();

            Await.until("another dial", Lab.COMMAND_LIMIT, agent::log, () -> dials(agent) > before);
        }
    }

    @Test
    void ownPublicAddressIsNoFaultAndOnlyADialledPeerMayBeRemoved() {
        try (Lab lab = Lab.open()) {
            Node server = lab.node(1);
            Node client = lab.node(2);
            behindNat(server, client);
            Agent agent = server.launch(List.of(), "--no-fastdp", Lab.ADMIT_NODES, PUBLIC);
            Agent other = client.launch(List.of(), "--no-fastdp", PUBLIC);
            agent.awaitEstablished("sleeve", 1);
            agent.allocate("first");
            other.allocate("second");
            awaitConnection(agent, "connection refused");
            Await.until(
                    "the note",
                    Lab.COMMAND_LIMIT,
                    agent::connections,
                    () -> agent.http("/status")
                            .output()
                            .contains("harmless: " + PUBLIC + ":6783 is an address of this node"));
            assertThat(doctor(server)).doesNotContain(PUBLIC);

            other.kill();
            awaitAdvice(server, "'fastdp connect " + client.address() + "'");
            assertThat(doctor(server)).doesNotContain("rmpeer");

            server.fastdp("connect", client.address()).orFail();
            awaitAdvice(server, "if it is permanently gone, run 'fastdp rmpeer --gone " + client.peerName() + "'");
        }
    }

    /** The client reaches the server at a public address, which the server itself cannot connect to. */
    private static void behindNat(Node server, Node client) {
        client.run("ip", "route", "add", PUBLIC, "via", server.address()).orFail();
        server.run("ip", "route", "add", PUBLIC, "via", client.address()).orFail();
        String rules = """
                table ip cloud {
                    chain in { type nat hook prerouting priority -100; ip daddr %1$s dnat to %2$s; }
                    chain out { type nat hook postrouting priority 100; meta l4proto udp snat to %1$s; }
                    chain own { type filter hook output priority 0; ip daddr %1$s meta l4proto tcp reject with tcp reset; }
                }""".formatted(PUBLIC, server.address());
        server.run("nft", rules).orFail();
    }

    private static void awaitConnection(Agent agent, String text) {
        Await.until(
                text, Lab.COMMAND_LIMIT, agent::log, () -> agent.connections().contains(text));
    }

    private static void awaitAdvice(Node node, String text) {
        Await.until(
                text, Lab.COMMAND_LIMIT, () -> doctor(node), () -> doctor(node).contains(text));
    }

    private static String doctor(Node node) {
        return node.fastdp("doctor", "--host-root=" + node.lab().directory("host"))
                .output();
    }

    private static long dials(Agent agent) {
        return agent.log()
                .lines()
                .filter(line -> line.contains("attempting connection"))
                .count();
    }
}
