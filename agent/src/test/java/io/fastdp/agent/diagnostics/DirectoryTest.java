package io.fastdp.agent.diagnostics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.net.InetAddresses;
import io.fastdp.base.http.HttpReply;
import io.fastdp.base.json.JsonField;
import io.fastdp.controller.attach.PodRef;
import io.fastdp.diagnostics.lookup.AgentNameLookup;
import io.fastdp.diagnostics.lookup.ContainerDirectory;
import io.fastdp.diagnostics.lookup.DockerContainers;
import io.fastdp.diagnostics.lookup.LocalInterface;
import io.fastdp.diagnostics.lookup.LookupRpcHandler;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node with pods and containers of Docker, whose API is a Unix socket that serves fixed pages. */
class DirectoryTest {
    private static final String WEB = "db01" + "a".repeat(60);
    private static final String JOB = "db02" + "b".repeat(60);
    private static final String SIDECAR = "c".repeat(64);
    private static final String LISTING = """
            [{'Id':'%s','Names':['/proxy/web','/web'],'NetworkSettings':{'Networks':{'lab':{'EndpointID':'1234567890abcdef'},'none':{'EndpointID':''}}}},
             {'Id':'%s','Names':['/job']},
             {'Id':'%s','Names':['/sidecar'],'HostConfig':{'NetworkMode':'container:%s'}}]
            """.formatted(WEB, JOB, SIDECAR, WEB);
    private static final String NAMES = """
            [{'ContainerID':'e5e5','Addr':170393601,'Hostname':'DB.weave.local.','Tombstone':0},
             {'ContainerID':'f6f6','Addr':170393602,'Hostname':'gone.weave.local.','Tombstone':1700000000},
             {'ContainerID':'a','Addr':169869313,'Hostname':'shop.weave.local.','Tombstone':0}]
            """;
    private static final List<LocalInterface> HERE = List.of(
            local("docker:0123456789ab", null, "vethwepl1234567", "10.32.0.1"),
            local("docker-env:" + JOB, null, "vethwepljob", "10.32.0.2"),
            local("1".repeat(64), new PodRef("default", "api", "uid-1"), "vethweplapi", "10.32.0.3"),
            local("1".repeat(64) + ":net1", new PodRef("default", "api", "uid-1"), "vethweplapi2", "10.36.5.1"),
            local("2".repeat(64), new PodRef("one", "twin", "uid-2"), "vethwepltwin1", "10.32.0.4"),
            local("3".repeat(64), new PodRef("two", "twin", "uid-3"), "vethwepltwin2", "10.32.0.5"),
            local("4".repeat(64), new PodRef("", "", "uid-4"), "vethweplold", "10.32.0.6"));

    @TempDir
    private Path folder;

    private ServerSocketChannel docker;
    private final Thread server = new Thread(this::serve);
    private ContainerDirectory directory;

    private static LocalInterface local(String identifier, PodRef pod, String port, String address) {
        return new LocalInterface(identifier, Optional.ofNullable(pod), port, Set.of(InetAddresses.forString(address)));
    }

    @BeforeEach
    void start() throws IOException {
        Path socket = folder.resolve("docker.sock");
        docker = ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(socket));
        server.start();
        directory = new ContainerDirectory(
                new DockerContainers(DockerRuntime.at(Optional.of(socket))),
                new AgentNameLookup(DirectoryTest::page),
                name -> LookupRpcHandler.KIND
                        .readResponse(JsonField.root(
                                name.equals("far")
                                        ? Map.of(
                                                "matches",
                                                List.of(Map.of(
                                                        "name", "far", "addresses", List.of("nonsense", "10.44.0.1"))))
                                        : Map.of()))
                        .on("node03"));
    }

    @AfterEach
    void stopDocker() throws IOException, InterruptedException {
        docker.close();
        // A thread that waits in accept keeps the socket open until it wakes up, and could still answer a request.
        server.join();
    }

    private void serve() {
        while (docker.isOpen()) {
            try (SocketChannel client = docker.accept()) {
                String request = new BufferedReader(Channels.newReader(client, UTF_8)).readLine();
                String answer = request.contains("/containers/json")
                        ? "HTTP/1.0 200 OK\r\n\r\n" + LISTING
                        : "HTTP/1.0 404 No\r\n\r\n";
                client.write(UTF_8.encode(answer.replace('\'', '"')));
            } catch (IOException e) {
                return; // the test has ended
            }
        }
    }

    private static HttpReply page(String page) {
        String body = switch (page.replaceFirst(".*source=127.0.0.1&destination=", "")) {
            case "/domain" -> "weave.local.";
            case "/name" -> NAMES;
            case "old", "10.32.0.6" -> "{'destination':{'pod':'default/old','node':'node01','address':'10.32.0.6'}}";
            case "cache", "shop%2Fcache" ->
                "{'destination':{'pod':'shop/cache','node':'node02','address':'10.40.0.9'}}";
            default -> "";
        };
        return body.isEmpty() ? new HttpReply(400, "no such pod\n") : new HttpReply(200, body.replace('\'', '"'));
    }

    private String found(String text) throws IOException {
        return directory
                .findOne(text, HERE)
                .map(match ->
                        match.name() + " " + (match.localInterfaces().isEmpty() ? "away" + match.node() : "here") + " "
                                + match.addresses().stream()
                                        .map(InetAddress::getHostAddress)
                                        .collect(Collectors.joining(" ")))
                .orElse("none");
    }

    @ParameterizedTest
    @CsvSource({
        "web, web here 10.32.0.1",
        "db01, web here 10.32.0.1",
        "db01aaaaaaaa, web here 10.32.0.1",
        "job, job here 10.32.0.2",
        "sidecar, sidecar here 10.32.0.1",
        "shop, shop here 10.32.0.1",
        "db, db away 10.40.0.1",
        "Db.Weave.Local, Db.Weave.Local away 10.40.0.1",
        "db.weave.local., db.weave.local. away 10.40.0.1",
        "e5, e5e5 away 10.40.0.1",
        "gone, none",
        "api, default/api here 10.32.0.3 10.36.5.1",
        "default/api, default/api here 10.32.0.3 10.36.5.1",
        "uid-1, default/api here 10.32.0.3 10.36.5.1",
        "111111111111, default/api here 10.32.0.3 10.36.5.1",
        "two/twin, two/twin here 10.32.0.5",
        "other/api, none",
        "old, default/old here 10.32.0.6",
        "cache, shop/cache awaynode02 10.40.0.9",
        "shop/cache, shop/cache awaynode02 10.40.0.9",
        "far, far awaynode03 10.44.0.1",
        "'', none"
    })
    void containersAreFoundByWhatUsersType(String text, String expected) throws IOException {
        assertThat(found(text)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"twin | one/twin, two/twin", "db0 | web, job"})
    void anAmbiguousNameIsRefused(String text, String candidates) {
        assertThatThrownBy(() -> found(text)).hasMessageContaining("matches several containers: " + candidates);
    }

    @Test
    void containersAreShownAsUsersKnowThem() {
        assertThat(HERE)
                .map(directory::name)
                .containsExactly("web", "job", "default/api", "default/api", "one/twin", "two/twin", "default/old");
        assertThat(HERE.subList(0, 4))
                .map(directory::id)
                .containsExactly("db01aaaaaaaa", "db02bbbbbbbb", "111111111111", "1".repeat(64) + ":net1");
        assertThat(directory.name(InetAddresses.forString("10.40.0.1"))).contains("db.weave.local");
    }

    @Test
    void aDockerThatDoesNotAnswerIsNamedAndDnsStandsIn() throws IOException, InterruptedException {
        stopDocker();

        assertThat(found("web")).isEqualTo("none");
        assertThat(directory.errorSuffix()).contains("; cannot query Docker: ", "; no such pod");
        assertThat(directory.name(HERE.get(0))).isEqualTo("shop.weave.local");
    }
}
