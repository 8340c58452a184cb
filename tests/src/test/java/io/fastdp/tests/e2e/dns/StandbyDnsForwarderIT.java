package io.fastdp.tests.e2e.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.host.DockerNode;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Containers whose only DNS server is the agent resolve external names while it is down. The upstream server is an
 * agent with another domain.
 */
@AnyConfiguration
@Needs(Need.DOCKER)
class StandbyDnsForwarderIT {
    private static final String OUTSIDE = "192.0.2.80";
    private static final String INSIDE = "192.0.2.7";
    private static final String DIG = "dig +time=1 +tries=1 @" + DockerNode.BRIDGE + " ";
    private static final String OWNER = "ss -Hlunp src " + DockerNode.BRIDGE + ":53";

    private static final String LOOKUP = """
            #include <arpa/inet.h>
            #include <netdb.h>
            #include <stdio.h>
            int main(int count, char **words)
            {
                struct addrinfo *found;
                int error = getaddrinfo(words[1], NULL, &(struct addrinfo){.ai_family = AF_INET}, &found);
                puts(error ? gai_strerror(error) : inet_ntoa(((struct sockaddr_in *)found->ai_addr)->sin_addr));
            }
            """;

    @Test
    void outsideNamesResolveWhileTheAgentIsAway() throws IOException {
        try (Lab lab = Lab.open()) {
            DockerNode host = new DockerNode(lab.node(1), List.of(lab.node(1)));
            Node upstream = lab.node(2);
            Agent server = upstream.launch(
                    List.of(),
                    "--no-dns=false",
                    "--dns-listen-address=" + upstream.address() + ":53",
                    "--dns-domain=example",
                    "--resolv-conf=/dev/null");
            server.awaitReady();
            server.request("PUT", "/name/c1/" + OUTSIDE + "?fqdn=www.example").orFail();
            // The first is the agent itself, and nothing listens at the second.
            host.shell("printf 'nameserver %s\\n' " + DockerNode.BRIDGE + " " + lab.ownAddress() + " "
                            + upstream.address() + " >/etc/resolv.conf")
                    .orFail();
            host.agent().awaitReady();
            host.shell("fastdp dns-add " + INSIDE + " -h printer").orFail();
            host.shell("fastdp dns-add " + INSIDE + " -h db.example.weave.local")
                    .orFail();
            host.await("cat /run/fastdp/known-names", "db.example.");
            host.run("alpine", "-v " + muslLookup(lab) + ":/bin/lookup");
            host.await("docker exec alpine lookup printer.weave.local", INSIDE);
            host.await("docker exec alpine lookup www.example", OUTSIDE);

            host.killAgent();
            host.await(OWNER, "fastdp-standby");

            assertThat(host.docker("exec alpine lookup www.example")).isEqualTo(OUTSIDE);
            assertThat(host.shell(DIG + "+tcp www.example").output()).contains(OUTSIDE);
            assertThat(host.shell(DIG + "missing.example").output()).contains("NXDOMAIN");
            assertThat(host.shell(DIG + "Printer.Weave.Local").output()).contains("timed out");
            assertThat(host.shell(DIG + "+tcp printer.weave.local").output()).contains("SERVFAIL");
            neighboursGetNoRecursion(host);
            theAgentsOtherNamesAreNotForwarded(host);

            host.startAgent();
            host.await("docker exec alpine lookup printer.weave.local", INSIDE);
            assertThat(host.shell(OWNER).output()).contains("java").doesNotContain("fastdp-standby");

            anAgentWithoutNameServerFreesThePort(host);
        }
    }

    /** Weave Net's router does not start while the port is taken. */
    @Test
    void handBackFreesThePort() throws IOException {
        try (Lab lab = Lab.open()) {
            DockerNode host = new DockerNode(lab.node(1), List.of(lab.node(1)));
            host.agent().awaitReady();
            host.await(OWNER, "java");
            host.killAgent();
            host.await(OWNER, "fastdp-standby");

            host.shell("fastdp hand-back --name=" + host.node().peerName() + " --db-prefix="
                            + lab.directory(host.node().name()).resolve("weave"))
                    .orFail();

            assertThat(host.shell(OWNER).output()).isEmpty();
        }
    }

    /** A neighbour's query shows the decision whatever the upstream server knows: it is refused if it would be forwarded. */
    private static void theAgentsOtherNamesAreNotForwarded(DockerNode host) {
        assertThat(host.shell(DIG + "+tcp db.example").output()).contains("SERVFAIL");
        assertThat(host.shell(DIG + "+tcp db.example MX").output()).contains("NXDOMAIN");
        for (String own : List.of("Printer", "printer MX", "db.example AAAA", "-x " + INSIDE, "-x fd00::c000:207")) {
            assertThat(Lab.shell(DIG + "+tcp " + own).output()).as(own).contains("SERVFAIL");
        }
        for (String other : List.of("print", "b.example", "-x " + OUTSIDE, "-x fd00::c000:208")) {
            assertThat(Lab.shell(DIG + "+tcp " + other).output()).as(other).contains("REFUSED");
        }
    }

    /** The same process still answers after datagrams that are no queries. */
    private static void neighboursGetNoRecursion(DockerNode host) throws IOException {
        Lab.shell("ip route add " + DockerNode.BRIDGE + " via " + host.node().address())
                .orFail();
        byte[] query = HexFormat.of().parseHex("abcd01000001000000000000" + "03777777076578616d706c6500" + "00010001");
        Random random = new Random(1);
        try (DatagramSocket socket = new DatagramSocket()) {
            for (int i = 0; i < 5000; i++) {
                byte[] changed = Arrays.copyOf(query, random.nextInt(400));
                for (int at = 0; at < changed.length; at++) {
                    if (at >= query.length || random.nextInt(8) == 0) {
                        changed[at] = (byte) random.nextInt(i % 2 == 0 ? 64 : 256);
                    }
                }
                socket.send(new DatagramPacket(changed, changed.length, new InetSocketAddress(DockerNode.BRIDGE, 53)));
            }
        }

        host.await(DIG + "www.example", OUTSIDE);
        assertThat(Lab.shell(DIG + "www.example").output()).contains("REFUSED");
        assertThat(Lab.shell(DIG + "+tcp www.example").output()).contains("REFUSED");
    }

    private static void anAgentWithoutNameServerFreesThePort(DockerNode host) {
        host.killAgent();
        host.await(OWNER, "fastdp-standby");

        host.shell(String.join(" ", Agent.launchCommand("fastdp", host.node(), List.of()))
                        + " --no-dns >/dev/null 2>&1 &")
                .orFail();

        host.await("test -z \"$(" + OWNER + ")\"", "");
    }

    private static Path muslLookup(Lab lab) throws IOException {
        Path source = Files.writeString(lab.directory("musl").resolve("lookup.c"), LOOKUP);
        Path program = source.resolveSibling("lookup");
        Lab.shell("musl-gcc -static -o " + program + " " + source).orFail();
        return program;
    }
}
