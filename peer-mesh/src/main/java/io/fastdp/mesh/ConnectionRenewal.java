package io.fastdp.mesh;

import io.fastdp.mesh.connection.ByteStream;
import io.fastdp.mesh.connection.MeshTransport;
import io.fastdp.mesh.connection.PeerConnection;
import io.fastdp.mesh.gossip.GossipChannel;
import io.fastdp.mesh.gossip.UnicastGossiper;
import io.fastdp.mesh.peer.ConnectionFailure;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.wire.Password;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves connections from the old password to the new one (ADR 65). The end that has dialled a connection dials again, and
 * the new connection replaces the old one once its handshake has succeeded. The other end prompts that with an empty
 * unicast, because it may have got the new password last. Confined to the mesh loop.
 */
final class ConnectionRenewal implements UnicastGossiper {
    private static final String CHANNEL = "fastdp-password";

    /** Gives an overlay the time to settle before its connection, or the next one, is replaced. */
    private static final Duration INTERVAL = Duration.ofMillis(500);

    private static final Duration RETRY = Duration.ofSeconds(10);

    /** The remote prompts when it gets the password, so this only covers a lost prompt or a reset handshake. */
    private static final Duration RETRY_AFTER_REFUSAL = Duration.ofMinutes(2);

    private static final Logger log = LoggerFactory.getLogger(ConnectionRenewal.class);

    private final MeshTransport transport;
    private final ConnectionManager links;
    private final GossipChannel prompts;

    /** When each connection is to be renewed. */
    private final Map<MeshLink, Duration> due = new LinkedHashMap<>();

    private final Set<MeshLink> dialling = new HashSet<>();
    private boolean isScheduled;

    ConnectionRenewal(MeshTransport transport, ConnectionManager links, GossipRouter channels) {
        this.transport = transport;
        this.links = links;
        this.prompts = channels.add(CHANNEL, this);
    }

    void setPasswords(List<Password> oldestFirst) {
        links.passwords().accept(oldestFirst);
        List.copyOf(links.added()).forEach(link -> links.passwords().closeIfRemoved(link.connection()));
        links.added().forEach(this::consider);
    }

    void onEvent(MeshEvent event) {
        if (event instanceof MeshEvent.ConnectionEstablished established) {
            links.to(established.remote().name()).ifPresent(this::consider);
        }
    }

    @Override
    public void onUnicast(PeerName source, byte[] payload) {
        links.to(source).filter(link -> link.connection().outbound()).ifPresent(this::consider);
    }

    private boolean needsRenewal(MeshLink link) {
        return link.state() == MeshLink.State.ESTABLISHED
                && link.isRenewable()
                && links.passwords().isOutdated(link.connection());
    }

    private void consider(MeshLink link) {
        if (!needsRenewal(link)) {
            return;
        }
        if (link.connection().outbound()) {
            renewAfter(link, INTERVAL);
        } else {
            prompts.unicast(link.remote().name(), new byte[0]);
        }
    }

    private void renewAfter(MeshLink link, Duration delay) {
        due.merge(link, transport.scheduler().uptime().plus(delay), BinaryOperator.minBy(Duration::compareTo));
        schedule();
    }

    private void schedule() {
        if (!isScheduled && !due.isEmpty()) {
            isScheduled = true;
            var _ = transport.scheduler().schedule(INTERVAL, this::renewOne);
        }
    }

    private void renewOne() {
        isScheduled = false;
        due.keySet().removeIf(link -> !needsRenewal(link));
        dialling.removeIf(link -> !needsRenewal(link));
        Duration now = transport.scheduler().uptime();
        due.entrySet().stream()
                .filter(each -> each.getValue().compareTo(now) <= 0 && !dialling.contains(each.getKey()))
                .map(Map.Entry::getKey)
                .findFirst()
                .ifPresent(this::dial);
        schedule();
    }

    private void dial(MeshLink link) {
        log.info("{}: trying the new password", link);
        due.put(link, transport.scheduler().uptime().plus(RETRY_AFTER_REFUSAL));
        dialling.add(link);
        PeerConnection old = link.connection();
        transport.dial(
                new InetSocketAddress(old.localAddress().getAddress(), 0), old.remoteAddress(), new Redial(link));
    }

    private final class Redial implements MeshTransport.DialListener {
        private final MeshLink link;

        Redial(MeshLink link) {
            this.link = link;
        }

        @Override
        public void onConnected(ByteStream stream) {
            if (needsRenewal(link)) {
                List<Password> newest = links.passwords().newestFirst().subList(0, 1);
                links.open(stream, new ConnectionAttempt(true, false, newest, Optional.of(link), this::onDialFailed));
            } else {
                stream.reset();
            }
        }

        @Override
        public void onDialFailed(String text) {
            onDialFailed(ConnectionFailure.DIAL_ERROR, text);
        }

        @Override
        public void onDialFailed(ConnectionFailure failure, String text) {
            log.info("{}: keeping the old password for now: {}", link, text);
            dialling.remove(link);
            if (failure != ConnectionFailure.PASSWORD) {
                renewAfter(link, RETRY);
            }
        }
    }
}
