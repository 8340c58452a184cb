package io.fastdp.dns;

import static io.netty.handler.codec.dns.DnsResponseCode.NOERROR;
import static io.netty.handler.codec.dns.DnsResponseCode.NOTIMP;
import static io.netty.handler.codec.dns.DnsResponseCode.NXDOMAIN;
import static io.netty.handler.codec.dns.DnsResponseCode.REFUSED;
import static io.netty.handler.codec.dns.DnsResponseCode.SERVFAIL;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponseCode;
import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The timeout for each server is an hour, so no test here passes by waiting for it. */
@Timeout(60)
class UpstreamForwarderTest {
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final FakeUpstream first = new FakeUpstream(Optional.empty());
    private final FakeUpstream second = new FakeUpstream(Optional.of(NOERROR));
    private final AtomicLong clock = new AtomicLong();

    UpstreamForwarderTest() throws SocketException {}

    @AfterEach
    void close() {
        first.close();
        second.close();
        var _ = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }

    private UpstreamForwarder upstream() {
        return new UpstreamForwarder(
                loop,
                Duration.ofHours(1),
                () -> List.of(first.address(), second.address()),
                () -> Duration.ofNanos(clock.get()));
    }

    private Optional<DnsResponseCode> ask(UpstreamForwarder upstream) throws Exception {
        return CompletableFuture.completedFuture(Queries.of("example.org", DnsRecordType.A))
                .thenComposeAsync(query -> upstream.forward(query, false), loop)
                .get()
                .map(DnsQuery::code);
    }

    @Test
    void serverThatReportsAFailureIsSkipped() throws Exception {
        for (DnsResponseCode failure : List.of(SERVFAIL, REFUSED, NOTIMP)) {
            first.code = Optional.of(failure);

            assertThat(ask(upstream())).as("after %s", failure).contains(NOERROR);
        }
    }

    @Test
    void silentServerIsSkippedAndNotAskedAgain() throws Exception {
        UpstreamForwarder upstream = upstream();

        assertThat(ask(upstream)).contains(NOERROR);
        assertThat(ask(upstream)).contains(NOERROR);

        assertThat(first.queries.get()).isLessThan(2);
    }

    @Test
    void missingNameIsAnAnswer() throws Exception {
        first.code = Optional.of(NXDOMAIN);
        second.code = Optional.empty();

        assertThat(ask(upstream())).contains(NXDOMAIN);
    }

    @Test
    void failureOfAllServersIsPassedOn() throws Exception {
        first.code = Optional.of(REFUSED);
        second.close();

        assertThat(ask(upstream())).contains(REFUSED);
    }

    @Test
    void recoveredServerGetsItsPlaceBack() throws Exception {
        UpstreamForwarder upstream = upstream();
        first.code = Optional.of(SERVFAIL);
        ask(upstream);
        first.code = Optional.of(NXDOMAIN);
        assertThat(ask(upstream)).contains(NOERROR);

        while (!ask(upstream).equals(Optional.of(NXDOMAIN))) {
            clock.addAndGet(UpstreamForwarder.PROBE_INTERVAL.toNanos());
        }

        assertThat(ask(upstream)).contains(NXDOMAIN);
    }
}
