package io.fastdp.dns;

import static io.netty.handler.codec.dns.DnsRecordType.A;
import static io.netty.handler.codec.dns.DnsRecordType.AAAA;
import static io.netty.handler.codec.dns.DnsRecordType.MX;
import static io.netty.handler.codec.dns.DnsRecordType.SOA;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import com.google.common.primitives.Bytes;
import io.fastdp.base.concurrent.MonotonicTime;
import io.fastdp.controller.config.DnsOptions;
import io.fastdp.controller.config.IsolatedSubnets;
import io.fastdp.controller.forwarding.EndpointTable;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.mesh.peer.PeerName;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponseCode;
import java.net.SocketException;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class QueryDispatcherTest {
    private static final String DOCKER_ID = "ab".repeat(32);
    private static final String NO_DATA = "NoError authority:SOA:weave.local.";
    private static final String NO_NAME = "NXDomain authority:SOA:weave.local.";

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final FakeUpstream outside = new FakeUpstream(Optional.of(DnsResponseCode.NXDOMAIN));
    private final NameTable table = new NameTable(PeerName.of(1), InstantSource.system(), any -> true);
    private DnsOptions options = Queries.options("");
    private volatile QuerySource asker = QuerySource.LOCAL;
    private volatile boolean isLoading;

    QueryDispatcherTest() throws SocketException {}

    @AfterEach
    void close() {
        outside.close();
        var _ = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }

    private void add(String name, String container, String address) {
        table.add(name + ".weave.local.", container, Cidr.parseAddress(address));
    }

    private static QuerySource in(String... subnets) {
        return new QuerySource(true, Stream.of(subnets).map(Cidr::parse).toList(), List.of());
    }

    private CompletableFuture<byte[]> send(byte[] query) throws Exception {
        QueryDispatcher responder = new QueryDispatcher(
                loop,
                options,
                new AuthoritativeResolver(
                        table, options, new ContainerAddressIndex(() -> EndpointTable.EMPTY, IsolatedSubnets.NONE)),
                new UpstreamForwarder(
                        loop, options.fallbackTimeout(), () -> List.of(outside.address()), MonotonicTime::now),
                (source, withSubnets) -> CompletableFuture.completedFuture(asker),
                () -> isLoading,
                Set.of("db.prod.", "10.32.0.1")::contains,
                client -> {});
        return loop.submit(() -> responder.respond(query, InetAddresses.forString("192.168.0.7"), false))
                .get()
                .orElseThrow();
    }

    private String ask(String name, DnsRecordType type) throws Exception {
        return Queries.text(send(Queries.of(name, type)).get());
    }

    @Test
    void containerGetsTheAddressesInItsSubnets() throws Exception {
        add("db", DOCKER_ID, "10.32.1.1");
        add("db", DOCKER_ID, "10.32.2.1");
        add("db", DOCKER_ID, "10.32.3.1");

        assertThat(ask("db", A)).isEqualTo("NoError 10.32.1.1 10.32.2.1 10.32.3.1");
        asker = in("10.32.1.0/24", "10.32.3.0/24");
        assertThat(ask("db", A)).isEqualTo("NoError 10.32.1.1 10.32.3.1");
        asker = in("10.32.4.0/24");
        assertThat(ask("db.weave.local", A)).isEqualTo(NO_NAME);
    }

    @Test
    void addressOutsideTheNetworkIsForAll() throws Exception {
        add("printer", "weave:extern", "192.0.2.7");
        asker = in("10.32.1.0/24");

        assertThat(ask("printer", A)).isEqualTo("NoError 192.0.2.7");
    }

    @Test
    void exposedSubnetLeadsToHostsButNotToAnotherApplication() throws Exception {
        add("host", "weave:expose", "10.32.0.100");
        add("db", DOCKER_ID, "10.32.2.1");

        asker = in("10.32.1.0/24");
        assertThat(ask("host.weave.local", A)).isEqualTo(NO_NAME);
        asker = new QuerySource(true, asker.subnets(), List.of(Cidr.parse("10.32.0.0/12")));
        assertThat(ask("host.weave.local", A)).isEqualTo("NoError 10.32.0.100");
        assertThat(ask("db.weave.local", A)).isEqualTo(NO_NAME);
    }

    @Test
    void negativeAnswersCarryTheSoa() throws Exception {
        add("web", "c1", "10.32.0.1");

        assertThat(ask("nosuch.weave.local", A)).isEqualTo(NO_NAME);
        assertThat(ask("web.weave.local", AAAA)).isEqualTo(NO_DATA);
        assertThat(ask("web", AAAA)).isEqualTo("NoError authority:SOA:web.");
        assertThat(ask("weave.local", A)).isEqualTo(NO_DATA);
        assertThat(ask("weave.local", SOA)).isEqualTo("NoError SOA:weave.local.");
    }

    @Test
    void nameWithNamesBelowItExistsAsLongAsTheyDo() throws Exception {
        add("a.db.Prod", "c1", "10.32.0.1");
        add("preprod", "c2", "10.32.0.2");

        assertThat(ask("prod.weave.local", A)).isEqualTo(NO_DATA);
        assertThat(ask("DB.prod.weave.local", A)).isEqualTo(NO_DATA);
        assertThat(ask("rod.weave.local", A)).isEqualTo(NO_NAME);
        table.remove(each -> each.container().equals("c1"));
        assertThat(ask("prod.weave.local", A)).isEqualTo(NO_NAME);
    }

    @Test
    void unknownVersionOfEdnsGetsBadvers() throws Exception {
        for (String name : List.of("web.weave.local", "example.org")) {
            byte[] query = Bytes.concat(Queries.of(name, A), HexFormat.of().parseHex("00002904d0000100000000"));
            query[11] = 1;

            byte[] reply = send(query).get();

            assertThat(HexFormat.of().formatHex(reply))
                    .startsWith("abcd8180" + "0001000000000001")
                    .endsWith("0000291000" + "01000000" + "0000");
        }
    }

    @Test
    void dottedNameResolvesWithoutTheDomain() throws Exception {
        add("db.prod", DOCKER_ID, "10.32.1.1");

        assertThat(ask("db.prod", A)).isEqualTo("NoError 10.32.1.1");
        asker = in("10.32.1.0/24");
        outside.code = Optional.of(DnsResponseCode.NOERROR);
        assertThat(ask("db.prod", A)).isEqualTo("NoError 10.32.1.1");
        assertThat(ask("db.prod", AAAA)).isEqualTo("NoError authority:SOA:db.prod.");
    }

    @Test
    void dottedNameHidesNoPublicNameOutsideItsSubnet() throws Exception {
        add("example.org", DOCKER_ID, "10.32.1.1");
        outside.code = Optional.of(DnsResponseCode.NOERROR);

        assertThat(ask("example.org", A)).isEqualTo("NoError");
        asker = in("10.32.2.0/24");
        assertThat(ask("example.org", A)).isEqualTo("NoError");
        asker = in("10.32.1.0/24");
        assertThat(ask("example.org", MX)).isEqualTo("NoError");
    }

    @Test
    void neighbourGetsNoRecursionOnDockersBridge() throws Exception {
        add("web", "c1", "10.32.0.1");
        asker = QuerySource.REMOTE;

        assertThat(ask("example.org", A)).isEqualTo("Refused");
        assertThat(ask("nosuch", A)).isEqualTo("Refused");
        assertThat(ask("web.weave.local", A)).isEqualTo("NoError 10.32.0.1");
        assertThat(outside.queries).hasValue(0);
    }

    @Test
    void neighbourGetsRecursionAtAChosenAddress() throws Exception {
        asker = QuerySource.REMOTE;

        for (String listen : List.of("0.0.0.0", "192.168.0.1")) {
            options = Queries.options(listen);
            assertThat(ask("example.org", A)).isEqualTo("NXDomain");
        }
    }

    @Test
    void restartedAgentWaitsForDottedNamesAndAddressesThatItKnew() throws Exception {
        isLoading = true;
        CompletableFuture<byte[]> forward = send(Queries.of("DB.prod", A));
        CompletableFuture<byte[]> reverse = send(Queries.of("1.0.32.10.in-addr.arpa", DnsRecordType.PTR));
        assertThat(ask("db.prod", DnsRecordType.MX)).isEqualTo("NXDomain");
        assertThat(ask("2.0.32.10.in-addr.arpa", DnsRecordType.PTR)).isEqualTo("NXDomain");

        add("db.prod", "c1", "10.32.0.1");

        assertThat(List.of(forward.get(), reverse.get()))
                .extracting(DnsQuery::code)
                .doesNotContain(DnsResponseCode.NXDOMAIN);
    }

    @Test
    void restartedAgentWaitsForTheNamesOfPeers() throws Exception {
        isLoading = true;
        assertThat(ask("example.org", A)).isEqualTo("NXDomain");

        CompletableFuture<byte[]> reply = send(Queries.of("web.weave.local", A));
        add("web", "c1", "10.32.0.1");

        assertThat(Queries.text(reply.get())).isEqualTo("NoError 10.32.0.1");
    }
}
