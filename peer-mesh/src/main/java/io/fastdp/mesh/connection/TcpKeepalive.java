package io.fastdp.mesh.connection;

import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioChannelOption;
import java.time.Duration;
import jdk.net.ExtendedSocketOptions;

/**
 * Enables TCP keepalive, so that the loss of a node is noticed within 15 to 30 seconds without messages between the
 * peers. If only the remote's process hangs, the read timeout notices it.
 */
final class TcpKeepalive {
    /** Silence before the first probe. An idle connection costs two small packets in this time. */
    static final Duration IDLE = Duration.ofSeconds(5);
    /** Time between unanswered probes. Short, so that one of ten answered probes suffices on a lossy path. */
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    /**
     * How long the remote's kernel may acknowledge neither probes nor data. It can take twice as long: data sent just
     * before the end of this time get the same time again. An outage of 10 s must not end a connection, and a lost node
     * must be noticed within a minute.
     */
    private static final Duration USER_TIMEOUT = Duration.ofSeconds(15);

    /** The same two times inside a tunnel, where nothing else shows that the path is broken and a detour is needed. */
    private static final Duration SHORT_IDLE = Duration.ofSeconds(2);

    private static final Duration SHORT_USER_TIMEOUT = Duration.ofSeconds(5);

    private TcpKeepalive() {}

    /** Call it when the channel is connected: dialling has a timeout of its own. */
    static void enable(SocketChannel channel) {
        enable(channel, IDLE, USER_TIMEOUT);
    }

    static void shorten(SocketChannel channel) {
        enable(channel, SHORT_IDLE, SHORT_USER_TIMEOUT);
    }

    private static void enable(SocketChannel channel, Duration idle, Duration userTimeout) {
        int probes = (int) userTimeout.minus(idle).dividedBy(INTERVAL);
        ChannelConfig config = channel.config();
        config.setOption(ChannelOption.SO_KEEPALIVE, true);
        if (channel instanceof EpollSocketChannel) {
            config.setOption(EpollChannelOption.TCP_KEEPIDLE, (int) idle.toSeconds());
            config.setOption(EpollChannelOption.TCP_KEEPINTVL, (int) INTERVAL.toSeconds());
            config.setOption(EpollChannelOption.TCP_KEEPCNT, probes);
            config.setOption(EpollChannelOption.TCP_USER_TIMEOUT, (int) userTimeout.toMillis());
        } else {
            // NIO has no TCP_USER_TIMEOUT, so with unacknowledged data only the read timeout ends the connection.
            config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE), (int) idle.toSeconds());
            config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL), (int) INTERVAL.toSeconds());
            config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT), probes);
        }
    }
}
