package io.fastdp.controller.datapath.vxlan;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.fastdp.controller.forwarding.plan.TunnelPlan.Role;
import io.fastdp.controller.forwarding.plan.TunnelPlan.Tunnel;
import io.fastdp.controller.forwarding.routing.TunnelId;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.Redirects.Redirect;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the tc filters by which VXLAN devices relay frames and pass heartbeats to the agent. Confined to one thread. */
final class TunnelRedirects {
    /** Reading a device's tc filters takes a request, so each audit checks the heartbeat filters of this many devices. */
    private static final int FILTERS_PER_AUDIT = 16;

    /** How long a device must have sent nothing before it leaves {@link #lastSent}. */
    private static final Duration IDLE = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(TunnelRedirects.class);

    /** Sends a device's heartbeats through the agent's veth pair, at whose other end the reader receives them. */
    private final Redirect heartbeats;

    /** False once the kernel has refused that redirect for lack of a module; the reader then listens on the devices. */
    private boolean redirectsHeartbeats = true;

    /**
     * The adopted devices without any redirect, and when each was last seen sending, by {@link System#nanoTime}. The
     * first redirect needs a qdisc, and the kernel drops a device's outgoing frames for some milliseconds while it adds
     * one. The reader therefore listens on these devices until they are idle.
     */
    private final Map<TunnelId, Long> lastSent = new HashMap<>();

    /** The devices whose heartbeat filters the next audits check. */
    private final Deque<TunnelId> unchecked = new ArrayDeque<>();

    /** @param capture the agent's end of its veth pair */
    TunnelRedirects(LinkIndex capture) {
        this.heartbeats = new Redirect(capture, false);
    }

    void onAdopted(TunnelId id, TunnelDevice device) {
        if (device.redirects().isEmpty()) {
            lastSent.put(id, System.nanoTime());
        }
    }

    void onCreated(TunnelId id) {
        lastSent.remove(id);
    }

    /** @param sending the devices that have sent frames since the previous audit */
    void onAudit(Set<TunnelId> sending) {
        long now = System.nanoTime();
        sending.forEach(id -> lastSent.replace(id, now));
        lastSent.values().removeIf(time -> now - time > IDLE.toNanos());
    }

    /** Gives a device these redirects, and that of its heartbeats if it can have one. */
    void converge(TunnelId id, TunnelDevice device, Tunnel tunnel, Set<Redirect> onward) throws NetlinkException {
        if (redirectsHeartbeats && tunnel.is(Role.HEARTBEATS) && !lastSent.containsKey(id)) {
            try {
                device.redirect(Sets.union(onward, Set.of(heartbeats)), heartbeats);
                return;
            } catch (NetlinkException e) {
                if (!e.is(Errno.ENOENT, Errno.EOPNOTSUPP)) {
                    throw e;
                }
                redirectsHeartbeats = false;
                LOG.info(
                        "Heartbeats are read from each VXLAN device, since tc cannot redirect them (modprobe -a"
                                + " sch_ingress cls_u32 act_mirred): {}",
                        e.getMessage());
            }
        }
        device.redirect(onward, heartbeats);
    }

    boolean passesHeartbeats(TunnelDevice device) {
        return device.redirects().containsValue(heartbeats);
    }

    /** The devices whose filters this audit reads: those that relay frames, and some of the others in turn. */
    Set<TunnelId> takeDue(Map<TunnelId, Tunnel> working, Set<TunnelId> all) {
        Set<TunnelId> due = new HashSet<>(
                Maps.filterValues(working, each -> !each.onward().isEmpty()).keySet());
        if (unchecked.isEmpty()) {
            unchecked.addAll(all);
        }
        for (int i = 0; i < FILTERS_PER_AUDIT && !unchecked.isEmpty(); i++) {
            due.add(unchecked.remove());
        }
        return due;
    }
}
