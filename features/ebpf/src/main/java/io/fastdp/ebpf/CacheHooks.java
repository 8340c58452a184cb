package io.fastdp.ebpf;

import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.bpf.BpfMap;
import io.fastdp.netlink.bpf.BpfProgram;
import io.fastdp.netlink.bpf.Tcx;
import io.fastdp.netlink.bpf.Tcx.Direction;
import io.fastdp.netlink.bpf.Tcx.Hook;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Finds, attaches and detaches the cache's programs, including those that an earlier agent has left. Other programs on
 * the same hooks are not touched. Not thread-safe.
 */
final class CacheHooks {
    private final Tcx tcx = new Tcx();

    private interface Visitor {
        void visit(BpfProgram program) throws NetlinkException;
    }

    static List<Hook> of(LinkIndex link) {
        return List.of(new Hook(link, Direction.INGRESS), new Hook(link, Direction.EGRESS));
    }

    /** Turns off the programs on these links. Unlike detaching them, that takes no time. */
    void turnOff(List<Link> links) throws NetlinkException {
        visitAttached(links, CachePrograms::turnOff);
    }

    /** Opens a map with this definition, if one of the programs on these links has it. */
    Optional<BpfMap> openMap(List<Link> links, BpfMap.Definition wanted) throws NetlinkException {
        List<BpfMap> open = new ArrayList<>();
        try {
            visitAttached(links, program -> program.openMap(wanted.name()).ifPresent(open::add));
            Optional<BpfMap> found =
                    open.stream().filter(map -> map.definition().equals(wanted)).findFirst();
            found.ifPresent(open::remove);
            return found;
        } finally {
            open.forEach(BpfMap::close);
        }
    }

    /** Whether a hook has a program that is not the cache's. */
    boolean hasForeign(Hook hook) throws NetlinkException {
        List<Integer> all = tcx.programs(hook);
        return visitOwn(all, program -> {}) < all.size();
    }

    private void visitAttached(List<Link> links, Visitor visitor) throws NetlinkException {
        Set<Integer> seen = new HashSet<>();
        for (Link link : links) {
            for (Hook hook : of(link.index())) {
                visitOwn(tcx.programs(hook).stream().filter(seen::add).toList(), visitor);
            }
        }
    }

    /** Leaves a hook with this program of the cache, or with none. Returns whether that has changed anything. */
    boolean reconcile(Hook hook, Optional<BpfProgram> wanted) throws NetlinkException {
        List<Integer> others = new ArrayList<>(tcx.programs(hook));
        Deque<BpfProgram> missing = new ArrayDeque<>();
        if (wanted.isPresent()
                && !others.remove(/* element */ (Integer) wanted.get().id())) {
            missing.add(wanted.get());
        }
        int outdated = visitOwn(others, old -> {
            if (missing.isEmpty()) {
                tcx.detach(hook, old);
            } else {
                tcx.replace(hook, old, missing.remove());
            }
        });
        for (BpfProgram program : missing) {
            tcx.attach(hook, program);
        }
        return outdated + missing.size() > 0;
    }

    /** Returns how many of the programs are the cache's. */
    private static int visitOwn(List<Integer> ids, Visitor visitor) throws NetlinkException {
        int own = 0;
        for (int id : ids) {
            Optional<BpfProgram> found = BpfProgram.open(id);
            if (found.isPresent()) {
                try (BpfProgram program = found.get()) {
                    if (program.name().startsWith(CachePrograms.PREFIX)) {
                        visitor.visit(program);
                        own++;
                    }
                }
            }
        }
        return own;
    }
}
