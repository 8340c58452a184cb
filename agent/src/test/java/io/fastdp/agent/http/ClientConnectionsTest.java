package io.fastdp.agent.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ClientConnectionsTest {
    private static final InetAddress SCRAPER = InetAddresses.forString("10.32.0.2");
    private static final InetAddress LEAKY = InetAddresses.forString("10.32.0.3");

    private final List<InetAddress> reported = new ArrayList<>();
    private final ClientConnections connections = new ClientConnections(reported::add);

    private static Channel from(InetAddress client) {
        return new EmbeddedChannel() {
            @Override
            protected SocketAddress remoteAddress0() {
                return new InetSocketAddress(client, 1);
            }
        };
    }

    private List<Channel> open(InetAddress client, int count, boolean isBusy) {
        List<Channel> all = Stream.generate(() -> from(client)).limit(count).toList();
        assertThat(all).allMatch(each -> connections.add(each, () -> isBusy));
        return all;
    }

    @Test
    void clientThatLeaksConnectionsLosesItsOldestOnes() {
        List<Channel> earlier = open(SCRAPER, 1, false);
        List<Channel> leaked = open(LEAKY, 200, false);
        List<Channel> later = open(SCRAPER, 1, false);

        assertThat(earlier).allMatch(Channel::isOpen);
        assertThat(later).allMatch(Channel::isOpen);
        assertThat(leaked.stream().filter(Channel::isOpen)).containsExactlyElementsOf(leaked.subList(74, 200));
        assertThat(reported).containsOnly(LEAKY);
    }

    @Test
    void requestsInProgressAreNeverAborted() {
        List<Channel> busy = open(SCRAPER, ClientConnections.LIMIT, true);

        assertThat(connections.add(from(LEAKY), () -> false)).isFalse();
        assertThat(busy).allMatch(Channel::isOpen);

        busy.get(0).close().syncUninterruptibly();
        assertThat(connections.add(from(LEAKY), () -> false)).isTrue();
        assertThat(reported).isEmpty();
    }
}
