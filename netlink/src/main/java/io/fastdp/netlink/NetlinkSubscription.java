package io.fastdp.netlink;

import java.io.Closeable;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Receives the kernel's netlink notifications for a set of multicast groups. Subscribe first, then read the current
 * state, then apply the events, so that no change is missed.
 *
 * <p>Threading: {@link #receive} by one thread at a time; {@link #wake} and {@link #close} by any.
 */
public final class NetlinkSubscription implements Closeable {
    private static final int RECEIVE_BUFFER_BYTES = 4 << 20;

    /** Events are small and come in bursts; one buffer is enough, unlike for upcalls. */
    private static final int DATAGRAMS_AT_A_TIME = 64;

    private final NetlinkTransport transport;

    private NetlinkSubscription(NetlinkTransport transport) {
        this.transport = transport;
    }

    /**
     * Subscribes to groups by number.
     *
     * @throws NetlinkException ENOENT if there is no such group; EPERM for a group that needs privilege
     */
    public static NetlinkSubscription open(NetlinkKernel kernel, NetlinkProtocol protocol, int... groups)
            throws NetlinkException {
        NetlinkTransport transport = kernel.open(protocol);
        return NetlinkCalls.closingOnFailure(transport::close, () -> {
            transport.setReceiveBuffer(RECEIVE_BUFFER_BYTES);
            for (int group : groups) {
                transport.joinGroup(group);
            }
            return new NetlinkSubscription(transport);
        });
    }

    /**
     * Subscribes by requests instead of groups: the kernel sends to the socket that made them. Events that do not fit
     * into the queue are dropped silently.
     *
     * @param operation the subject of the subscription, for the error message
     * @param receiveBuffer how many bytes may wait, counted in kernel memory
     * @throws NetlinkException the kernel's refusal of one of them
     */
    public static NetlinkSubscription open(
            String operation,
            NetlinkKernel kernel,
            NetlinkProtocol protocol,
            int receiveBuffer,
            List<NetlinkMessage> requests)
            throws NetlinkException {
        NetlinkTransport transport = kernel.open(protocol);
        return NetlinkCalls.closingOnFailure(transport::close, () -> {
            transport.setReceiveBuffer(receiveBuffer);
            transport.setOption(NetlinkOption.NO_ENOBUFS, true);
            NetlinkSocket socket = new NetlinkSocket(transport, NetlinkSocket.DEFAULT_TIMEOUT, NetlinkObserver.NONE);
            for (NetlinkMessage request : requests) {
                socket.request(operation, request);
            }
            return new NetlinkSubscription(transport);
        });
    }

    /** See {@link NetlinkTransport#ignore}. */
    public void ignore(List<MessagePattern> patterns) throws NetlinkException {
        transport.ignore(patterns);
    }

    /** Also receives the events of all network namespaces that have an id in the socket's own. It needs CAP_NET_BROADCAST. */
    public void includeOtherNamespaces() throws NetlinkException {
        transport.setOption(NetlinkOption.LISTEN_ALL_NSID, true);
    }

    /** The socket's netlink address. */
    public int portId() {
        return transport.portId();
    }

    /**
     * Waits for events.
     *
     * @param timeout zero or less to poll without waiting
     * @return the queued events in order, up to a limit; empty on timeout or {@link #wake}. A datagram that cannot be
     *     decoded, or was longer than the buffer, counts as lost. If the kernel's queue was full, its content counts as
     *     lost, too. Read the current state again then; all changes after this call are reported
     * @throws NetlinkClosedException after close
     * @throws NetlinkException if the socket failed
     */
    public List<Notification> receive(Duration timeout) throws NetlinkException {
        List<Notification> notifications = new ArrayList<>();
        boolean more = receive(timeout, notifications);
        for (int datagrams = 1; more && datagrams < DATAGRAMS_AT_A_TIME; datagrams++) {
            more = receive(Duration.ZERO, notifications);
        }
        return notifications;
    }

    /**
     * As {@link #receive(Duration)}, with the messages decoded.
     *
     * @param decoder returns empty for a message to ignore; a malformed one counts as a lost event
     * @param lost stands for events that were lost
     */
    public <T> List<T> receive(Duration timeout, Function<NetlinkMessage, Optional<T>> decoder, T lost)
            throws NetlinkException {
        List<T> events = new ArrayList<>();
        for (Notification notification : receive(timeout)) {
            try {
                switch (notification) {
                    case Notification.Received(NetlinkMessage message) ->
                        decoder.apply(message).ifPresent(events::add);
                    case Notification.EventsLost _ -> events.add(lost);
                }
            } catch (MalformedMessageException _) {
                events.add(lost);
            }
        }
        return events;
    }

    /** Takes one datagram; false if there was none. */
    private boolean receive(Duration timeout, List<Notification> notifications) throws NetlinkException {
        try {
            ByteBuffer datagram = transport.receive(timeout).orElse(null);
            if (datagram == null) {
                return false;
            }
            for (NetlinkMessage message : NetlinkMessage.parseAll(datagram)) {
                notifications.add(new Notification.Received(message.copy()));
            }
        } catch (MalformedMessageException e) {
            notifications.add(new Notification.EventsLost());
        } catch (NetlinkException e) {
            if (!e.is(Errno.ENOBUFS, Errno.EMSGSIZE)) {
                throw e;
            }
            if (e.is(Errno.ENOBUFS)) {
                empty();
            }
            notifications.add(new Notification.EventsLost());
        }
        return true;
    }

    /**
     * Discards the queue. After an overrun the kernel drops every event until the queue is empty, without a further
     * report (NETLINK_S_CONGESTED, net/netlink/af_netlink.c). A caller that read the current state before that would
     * miss these changes.
     */
    private void empty() throws NetlinkException {
        boolean more = true;
        while (more) {
            try {
                more = transport.receive(Duration.ZERO).isPresent();
            } catch (NetlinkException e) {
                if (!e.is(Errno.ENOBUFS, Errno.EMSGSIZE)) {
                    throw e;
                }
            }
        }
    }

    /** Sends a message whose answer is not awaited. One thread may call this while another receives. */
    public void send(NetlinkMessage message) throws NetlinkException {
        transport.send(message.toByteBuffer());
    }

    /** Makes a {@link #receive} that is waiting return empty. */
    public void wake() {
        transport.wake();
    }

    /** Ends a {@link #receive} that is waiting, with {@link NetlinkClosedException}. Idempotent. */
    @Override
    public void close() {
        transport.close();
    }
}
