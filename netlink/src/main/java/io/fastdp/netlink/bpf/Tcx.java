package io.fastdp.netlink.bpf;

import static io.fastdp.netlink.bpf.BpfCall.DATA;

import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.route.LinkIndex;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Attaches eBPF programs to the links of the calling thread's network namespace, through the hook tcx of Linux 6.6. It
 * needs no qdisc, and runs before tc filters. An attachment outlives this process, and ends with its link. Each change
 * waits for an RCU grace period. Not thread-safe.
 */
public final class Tcx {
    private static final int BPF_F_REPLACE = 4;
    private static final int MAX_PROGRAMS = 64;
    private static final LinkIndex LOOPBACK = new LinkIndex(1);

    private final BpfCall call = new BpfCall(MAX_PROGRAMS * Integer.BYTES);

    /** The frames that a link receives or sends. */
    public enum Direction {
        INGRESS(46),
        EGRESS(47);

        private final int attachType;

        Direction(int attachType) {
            this.attachType = attachType;
        }
    }

    /** One of the two places at which a link runs programs. */
    public record Hook(LinkIndex link, Direction direction) {
        @Override
        public String toString() {
            return (direction == Direction.INGRESS ? "the ingress" : "the egress") + " of link " + link;
        }
    }

    /** Whether the kernel has tcx. */
    public boolean isSupported() throws NetlinkException {
        return NetlinkCalls.attempt(() -> programs(new Hook(LOOPBACK, Direction.INGRESS)), Errno.EINVAL, Errno.ENOSYS);
    }

    /** The ids of a hook's programs in their order; none if the link is gone. */
    public List<Integer> programs(Hook hook) throws NetlinkException {
        call.reset()
                .u32(0, hook.link().value())
                .u32(4, hook.direction().attachType)
                .pointer(16, DATA)
                .u32(24, MAX_PROGRAMS);
        if (!NetlinkCalls.attempt(
                () -> call.run(BpfCall.PROG_QUERY, "list the eBPF programs on " + hook), Errno.ENODEV, Errno.ENOENT)) {
            return List.of();
        }
        return IntStream.range(0, call.memory.getInt(24))
                .mapToObj(i -> call.memory.getInt(DATA + i * Integer.BYTES))
                .toList();
    }

    /** Attaches a program after the hook's others. It does nothing if the link is gone. */
    public void attach(Hook hook, BpfProgram program) throws NetlinkException {
        prepare(hook, program);
        change(BpfCall.PROG_ATTACH, "attach " + program.name() + " to " + hook);
    }

    /** Puts a program in the place of another. It does nothing if that or the link is gone. */
    public void replace(Hook hook, BpfProgram old, BpfProgram program) throws NetlinkException {
        prepare(hook, program).u32(12, BPF_F_REPLACE).u32(16, old.descriptor());
        change(BpfCall.PROG_ATTACH, "replace " + old.name() + " on " + hook);
    }

    /** Detaches a program, if it is attached. */
    public void detach(Hook hook, BpfProgram program) throws NetlinkException {
        prepare(hook, program);
        change(BpfCall.PROG_DETACH, "detach " + program.name() + " from " + hook);
    }

    private BpfCall prepare(Hook hook, BpfProgram program) {
        return call.reset()
                .u32(0, hook.link().value())
                .u32(4, program.descriptor())
                .u32(8, hook.direction().attachType);
    }

    private void change(int command, String operation) throws NetlinkException {
        NetlinkCalls.attempt(() -> call.run(command, operation), Errno.ENODEV, Errno.ENOENT);
    }
}
