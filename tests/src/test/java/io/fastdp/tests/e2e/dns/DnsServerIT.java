package io.fastdp.tests.e2e.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Smoke;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.MainSmoke;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Queries the agent's DNS server with {@code dig}. The first node's upstream server is the second node's, which has
 * another domain.
 */
@AnyConfiguration
@Needs(Need.DOCKER)
public class DnsServerIT {
    private static final String LISTEN = "--dns-listen-address=0.0.0.0:53";
    private static final String ON = "--no-dns=false";

    @Smoke
    @MainSmoke
    @Test
    void namesAreAnsweredAndOthersForwardedUnchanged() throws IOException {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            Node upstream = lab.node(2);
            // Nothing listens at the first.
            String servers = "nameserver " + lab.ownAddress() + "\nnameserver " + node.address() + "\nnameserver "
                    + upstream.address();
            String[] flags = {
                ON,
                LISTEN,
                "--resolv-conf=" + Files.writeString(lab.directory("etc").resolve("resolv.conf"), servers)
            };
            Agent agent = node.launch(List.of(), flags);
            Agent other = upstream.launch(
                    List.of(), ON, LISTEN, "--dns-domain=Example", "--dns-ttl=77", "--resolv-conf=/dev/null");
            agent.awaitReady();
            other.awaitReady();
            List<String> many = IntStream.rangeClosed(1, 60)
                    .mapToObj(each -> "10.32.0." + each)
                    .toList();
            many.forEach(address -> agent.request("PUT", "/name/c1/" + address + "?fqdn=Web.weave.local")
                    .orFail());
            many.forEach(address -> other.request("PUT", "/name/c1/" + address + "?fqdn=far.example")
                    .orFail());

            assertThat(dig(node, "+short +tcp web.weave.local").lines().toList())
                    .containsExactlyInAnyOrderElementsOf(many)
                    .isNotEqualTo(dig(node, "+short +tcp web").lines().toList());
            assertThat(dig(node, "+bufsize=4096 +ignore web")).contains("flags: qr aa rd ra;", "ANSWER: 60", "EDNS");
            assertThat(dig(node, "+noedns +ignore web.weave.local")).contains("flags: qr aa tc rd ra;", "ANSWER: 15");
            assertThat(dig(node, "web.weave.local AAAA")).contains("NOERROR", "ANSWER: 0");
            assertThat(dig(node, "nosuch.weave.local")).contains("NXDOMAIN", "AUTHORITY: 1", "SOA");
            assertThat(dig(node, "+edns=1 +noednsnegotiation web")).contains("BADVERS", "version: 0");
            assertThat(dig(node, "+short -x 10.32.0.7")).isEqualTo("Web.weave.local.\n");
            for (String how : List.of("+tcp", "+bufsize=4096 +ignore")) {
                assertThat(dig(node, how + " far.example"))
                        .contains("flags: qr aa rd ra;", "ANSWER: 60")
                        .containsPattern("far.example.\\s+77\\s");
            }
            assertThat(dig(node, "elsewhere.test")).contains("SERVFAIL");
            node.run("ip", "address", "add", "192.0.2.1/32", "dev", "lo").orFail();
            assertThat(dig(node, "-b 192.0.2.1 far.example"))
                    .as("from a public address")
                    .contains("REFUSED");
            assertThat(node.fastdp("status").output())
                    .contains("Upstream: 172.17.0.1, " + upstream.address() + "\n", "Entries: 60\n");
            assertThat(node.fastdp("dns-args").output()).endsWith(" --dns-search=weave.local.");

            node.fastdp("dns-remove", "c1").orFail();
            node.fastdp("dns-add", "192.0.2.7", "-h", "printer").orFail();
            node.fastdp("expose", "10.32.0.100/12", "-h", "host.weave.local").orFail();
            agent.stop();
            node.launch(List.of(), flags).awaitReady();

            assertThat(node.fastdp("dns-lookup", "host").output()).isEqualTo("10.32.0.100\n");
            node.fastdp("hide", "10.32.0.100/12");
            assertThat(node.fastdp("status", "dns").output().strip())
                    .isEqualTo("printer      192.0.2.7       weave:extern 00:00:00:00:00:01");
            assertThat(node.fastdp("dns-add", "192.0.2.7", "-h", "a.example").errors())
                    .contains("is not in the domain");
        }
    }

    @Test
    void acknowledgedChangesSurviveACrash() {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            String[] flags = {ON, LISTEN, "--resolv-conf=/dev/null"};
            Agent agent = node.launch(List.of(), flags);
            agent.awaitReady();

            for (String method : List.of("PUT", "DELETE")) {
                agent.request(method, "/name/c1/10.32.0.1?fqdn=web.weave.local").orFail();
                agent.kill();
                agent = node.launch(List.of(), flags);
                agent.awaitReady();

                assertThat(agent.http("/status/dns").orFail().output().lines())
                        .as("the names after " + method)
                        .hasSize(method.equals("PUT") ? 1 : 0);
            }
        }
    }

    @Test
    void portOfAnotherProgramStaysFreeWhileThatRestarts() throws IOException {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            node.run("ip", "address", "add", "192.0.2.1/32", "dev", "lo").orFail();
            Callable<DatagramSocket> other = () -> new DatagramSocket(new InetSocketAddress("192.0.2.1", 53));
            try (DatagramSocket first = lab.inside(node.name(), other)) {
                node.launch(List.of(), ON, LISTEN, "--resolv-conf=/dev/null").awaitReady();
                assertThat(node.fastdp("status").output())
                        .contains(first.getLocalPort() + ": another program had this port first");
            }

            // A new address shows that the agent has examined its sockets again.
            for (String address : List.of("192.0.2.2", "192.0.2.3")) {
                node.run("ip", "address", "add", address + "/32", "dev", "lo").orFail();
                Await.until(
                        "a socket at " + address,
                        Lab.COMMAND_LIMIT,
                        () -> node.fastdp("status").output(),
                        () -> node.run("ss", "-lun").output().contains(address));
            }

            assertThat(node.run("ss", "-lunt").output()).doesNotContainPattern("192\\.0\\.2\\.1]?:53\\b");

            Path conflicts = lab.directory(node.name()).resolve("weavedns-port-conflicts");
            assertThat(conflicts).exists();
            node.program("reset").orFail();
            assertThat(conflicts).doesNotExist();
        }
    }

    public static String dig(Node node, String question) {
        return node.run(("dig @127.0.0.1 " + question).split(" ")).orFail().output();
    }
}
