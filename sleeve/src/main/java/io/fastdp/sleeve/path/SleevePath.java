package io.fastdp.sleeve.path;

import static com.google.common.collect.Comparators.min;

import io.fastdp.netlink.HeaderLengths;
import io.fastdp.sleeve.wire.PacketFormat;
import io.fastdp.sleeve.wire.SpecialFrame;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

/**
 * The state machine of one sleeve connection's UDP path. It verifies the path with heartbeats, tests whether IP
 * fragments arrive, and tracks the path MTU. Each method takes an event and its
 * time, and returns the effects to carry out, in order. It is not thread-safe, but the result of {@link #view} may be
 * shared.
 */
public final class SleevePath {
    /** Later than any time. */
    public static final Duration NEVER = Duration.ofSeconds(Long.MAX_VALUE);

    static final Duration FAST_HEARTBEAT = Duration.ofMillis(500);
    static final Duration SLOW_HEARTBEAT = Duration.ofSeconds(10);
    static final Duration HEARTBEAT_TIMEOUT = Duration.ofSeconds(60);
    static final Duration FRAGMENTATION_TEST = Duration.ofMinutes(5);

    /** How often a verified path MTU is checked. */
    static final Duration MTU_CHECK = Duration.ofSeconds(5);

    /** The time between two checks of idle paths, over all paths of a node, if it has too many for {@link #MTU_CHECK}. */
    private static final Duration BETWEEN_IDLE_CHECKS = Duration.ofMillis(100);

    /** How often a larger one is tried if the path carries less than our stack would send. */
    static final Duration MTU_RETRY = Duration.ofMinutes(1);

    /** Shorter than the interval between two checks, which would otherwise postpone a trigger indefinitely. */
    private static final Duration WAIT_FOR_SEARCH = Duration.ofSeconds(1);

    /** The minimum MTU of IPv4 (RFC 791). */
    private static final int MIN_PATH_MTU = 68;

    /**
     * The rate limit of probe answers per second: more than any search needs, and too few to burden the mesh
     * connection.
     */
    private static final int MAX_ANSWERS_PER_SECOND = 100;

    /** The stages of a path, in order. */
    private enum Stage {
        PREPARED,
        CONFIRMED,
        ESTABLISHED,
        ENDED
    }

    private final long uid;
    private final int overhead;
    private final RemoteAddress remote;
    private final MtuSearch search = new MtuSearch();
    private final List<PathEffect> effects = new ArrayList<>();

    private Stage stage = Stage.PREPARED;
    private boolean acknowledged;
    private boolean fragmentsArrive;
    private Duration nextHeartbeat = NEVER;
    private Duration deadline = NEVER;
    private Duration nextTest = NEVER;
    private Duration nextTrigger = NEVER;
    private Duration nextCheck = NEVER;
    private Duration answersSince = Duration.ZERO;
    private int answers;
    private Duration idleCheckInterval = Duration.ZERO;
    private Duration lastCheck = Duration.ZERO;
    private boolean needsCheck;
    private int reportedMtu;
    private PathView view;

    /**
     * The path of a connection that has been prepared.
     *
     * @param remote the dialled address, or {@link UdpAddress#UNKNOWN} on the side that accepted the connection
     * @param connectionUid the same number at both ends, in every heartbeat
     * @param sealed whether packets are encrypted, which makes them longer
     */
    public SleevePath(UdpAddress remote, long connectionUid, boolean sealed) {
        this.remote = new RemoteAddress(remote, sealed);
        uid = connectionUid;
        overhead = PacketFormat.overhead(sealed);
        view = buildView();
    }

    /** The properties for the sending of frames; changed only by the methods below. */
    public PathView view() {
        return view;
    }

    /** The addresses from which packets are accepted; changes as {@link #view} does. */
    public PathSources sources() {
        return remote.sources();
    }

    /** When {@link #tick} is to be called at the latest; {@link #NEVER} if it need not. */
    public Duration nextTick() {
        return stage == Stage.ENDED
                ? NEVER
                : min(min(min(nextHeartbeat, deadline), min(nextTest, nextTrigger)), min(nextCheck, search.nextSend()));
    }

    /**
     * Sets how many paths this node has. With more than 50, the MTU of a path is checked at the usual interval only
     * while it {@linkplain #onFrameSent carries frames}, and the idle paths share ten checks a second. Periodic timers
     * then also expire on whole seconds, so that one wake-up serves many paths.
     */
    public void setPathCount(int paths) {
        // Duration.multipliedBy computes with BigDecimal, which is too slow for every tick.
        Duration interval = Duration.ofMillis(BETWEEN_IDLE_CHECKS.toMillis() * paths);
        idleCheckInterval = interval.compareTo(MTU_CHECK) > 0 ? min(interval, MTU_RETRY) : Duration.ZERO;
    }

    /** Records that a container's frame was sent on this path. Allocates nothing. */
    public void onFrameSent() {
        needsCheck = true;
    }

    /** When a periodic timer expires next; never later than after its interval. */
    private Duration after(Duration now, Duration interval) {
        Duration exact = now.plus(interval);
        return idleCheckInterval.isZero() ? exact : exact.truncatedTo(ChronoUnit.SECONDS);
    }

    private void checkMtu(Duration now) {
        nextCheck = after(now, MTU_CHECK);
        if (needsCheck || isDue(lastCheck.plus(idleCheckInterval), now)) {
            needsCheck = false;
            lastCheck = now.truncatedTo(ChronoUnit.SECONDS);
            search.check(now);
        }
    }

    /** The connection has been added to the mesh: the handshake begins. */
    public List<PathEffect> confirm(Duration now) {
        if (stage == Stage.PREPARED) {
            stage = Stage.CONFIRMED;
            deadline = now.plus(HEARTBEAT_TIMEOUT);
            sendHeartbeat(now);
        }
        return done();
    }

    /** The connection has ended. Later calls have no effect. */
    public void stop() {
        stage = Stage.ENDED;
    }

    /** Runs the timers that are due. */
    public List<PathEffect> tick(Duration now) {
        if (!isAlive()) {
            return List.of();
        }
        if (isDue(nextHeartbeat, now)) {
            // This thread did not run while our own heartbeat was overdue, so that time does not count against the
            // remote.
            Duration extended = deadline.plus(now.minus(nextHeartbeat));
            deadline = min(extended, now.plus(HEARTBEAT_TIMEOUT));
        }
        if (isDue(deadline, now)) {
            stage = Stage.ENDED;
            effects.add(new PathEffect.Fail("timed out waiting for UDP heartbeat"));
        } else {
            runTimers(now);
        }
        return done();
    }

    private void runTimers(Duration now) {
        if (isDue(nextHeartbeat, now)) {
            sendHeartbeat(now);
        }
        if (isDue(nextTest, now)) {
            fragmentsArrive = false;
            nextTest = now.plus(FRAGMENTATION_TEST);
            send(SpecialFrame.FRAGMENTATION_TEST);
        }
        if (isDue(nextTrigger, now)) {
            triggerSearch(now);
        }
        if (isDue(nextCheck, now)) {
            checkMtu(now);
        }
        advanceSearch(now);
    }

    /**
     * A special frame of the connection's peer for ourselves has arrived.
     *
     * @param from the source of its packet
     */
    public List<PathEffect> receive(SpecialFrame frame, UdpAddress from, Duration now) {
        if (!isAlive()) {
            return List.of();
        }
        if (frame.length() == SpecialFrame.HEARTBEAT) {
            if (frame.uid() == uid) {
                onHeartbeat(from, now);
            }
        } else if (mayAnswer(now)) {
            effects.add(new PathEffect.SendControl(
                    frame.dontFragment()
                            ? ControlMessage.fits(frame.length() - HeaderLengths.ETHERNET_HEADER)
                            : ControlMessage.FRAGMENTS_ARRIVE));
        }
        return done();
    }

    /** A message of the remote's sleeve has arrived over the mesh connection. */
    public List<PathEffect> receive(ControlMessage message, Duration now) {
        if (!isAlive()) {
            return List.of();
        }
        switch (message.tag()) {
            case ControlMessage.CONNECTION_ESTABLISHED -> onEstablished(now);
            case ControlMessage.FRAGMENTATION_RECEIVED -> fragmentsArrive = stage == Stage.ESTABLISHED;
            case ControlMessage.MTU_VERIFIED -> {
                if (search.onAnswer(message.mtu(), now)) {
                    onVerified(now);
                }
                advanceSearch(now);
            }
            default -> throw new AssertionError(message);
        }
        return done();
    }

    /** Handles a packet with DF that the IP stack refused as too big, with the path MTU that the stack knows. */
    public List<PathEffect> onTooBig(int pathMtu, Duration now) {
        int around = overhead + (remote.current().isIpv6() ? PacketFormat.MORE_BY_IPV6 : 0);
        if (isAlive() && pathMtu >= Math.max(MIN_PATH_MTU, around + 1)) {
            if (search.onLocalLimit(pathMtu - around, now)) {
                onVerified(now);
            }
            advanceSearch(now);
        }
        return done();
    }

    private boolean isAlive() {
        return stage == Stage.CONFIRMED || stage == Stage.ESTABLISHED;
    }

    private static boolean isDue(Duration time, Duration now) {
        return time.compareTo(now) <= 0;
    }

    private void onHeartbeat(UdpAddress from, Duration now) {
        UdpAddress before = remote.current();
        if (!remote.onHeartbeat(from, now)) {
            return;
        }
        deadline = now.plus(HEARTBEAT_TIMEOUT);
        if (!before.equals(from)) {
            effects.add(new PathEffect.RemoteMoved(from));
            if (!before.isKnown()) {
                sendHeartbeat(now);
            }
        }
        if (!acknowledged) {
            acknowledged = true;
            effects.add(new PathEffect.SendControl(ControlMessage.ESTABLISHED));
        }
    }

    private void onEstablished(Duration now) {
        if (stage == Stage.CONFIRMED) {
            stage = Stage.ESTABLISHED;
            nextHeartbeat = now.plus(SLOW_HEARTBEAT);
            nextTest = now;
            nextTrigger = now;
            effects.add(new PathEffect.Establish());
            runTimers(now);
        }
    }

    /** Sends a packet so large that our own stack refuses it and reports its limit. Delayed while a search runs. */
    private void triggerSearch(Duration now) {
        if (search.isIdle()) {
            nextTrigger = now.plus(search.isBelowLocalLimit() ? MTU_RETRY : FRAGMENTATION_TEST);
            nextCheck = search.isVerified() ? after(now, MTU_CHECK) : NEVER;
            send(SpecialFrame.MTU_TRIGGER);
        } else {
            nextTrigger = now.plus(WAIT_FOR_SEARCH);
        }
    }

    private void advanceSearch(Duration now) {
        int probe = search.tick(now);
        if (probe > 0) {
            send(SpecialFrame.probe(probe));
        } else if (probe == MtuSearch.ENDED) {
            effects.add(new PathEffect.Unanswered());
            // A failed check is repeated at the usual interval.
            needsCheck = true;
            if (!search.isVerified()) {
                nextTrigger = now.plus(MTU_CHECK);
            }
        }
    }

    private void onVerified(Duration now) {
        if (search.mtu() != reportedMtu) {
            reportedMtu = search.mtu();
            effects.add(new PathEffect.MtuVerified(reportedMtu));
        }
        nextCheck = after(now, MTU_CHECK);
        lastCheck = now.truncatedTo(ChronoUnit.SECONDS);
        if (search.isBelowLocalLimit()) {
            nextTrigger = now.plus(MTU_RETRY);
        }
    }

    private void sendHeartbeat(Duration now) {
        nextHeartbeat = stage == Stage.ESTABLISHED ? after(now, SLOW_HEARTBEAT) : now.plus(FAST_HEARTBEAT);
        send(SpecialFrame.heartbeat(uid));
    }

    private void send(SpecialFrame frame) {
        if (remote.current().isKnown()) {
            effects.add(new PathEffect.SendSpecial(frame));
        }
    }

    /** Limits the answers to probes, which can be forged if packets are not sealed. */
    private boolean mayAnswer(Duration now) {
        if (now.compareTo(answersSince.plusSeconds(1)) >= 0) {
            answersSince = now;
            answers = 0;
        }
        return answers++ < MAX_ANSWERS_PER_SECOND;
    }

    private List<PathEffect> done() {
        if (stage != Stage.ENDED) {
            view = buildView();
        }
        List<PathEffect> result = List.copyOf(effects);
        effects.clear();
        return result;
    }

    private PathView buildView() {
        int mtu = search.mtu();
        int maxPayload = Math.min(PacketFormat.LARGEST_PAYLOAD, mtu + overhead - PacketFormat.IP_AND_UDP);
        return new PathView(remote.current(), mtu, maxPayload, fragmentsArrive);
    }
}
