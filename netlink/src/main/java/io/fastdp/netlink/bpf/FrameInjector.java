package io.fastdp.netlink.bpf;

import static io.fastdp.netlink.bpf.BpfCall.DATA;

import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.route.LinkIndex;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Passes a frame to the network stack as if a device had received it. It uses a live test run of an XDP program that
 * accepts everything, so nothing is attached to the device. Needs Linux 5.18 and {@code CAP_SYS_ADMIN}. Stateless.
 */
public final class FrameInjector {
    // linux/bpf.h
    private static final int BPF_PROG_TYPE_XDP = 6;
    private static final int BPF_F_TEST_XDP_LIVE_FRAMES = 2;
    private static final int XDP_PASS = 2;
    private static final byte MOVE_IMMEDIATE = (byte) 0xb7;
    private static final byte EXIT = (byte) 0x95;
    /** {@code struct xdp_md}. */
    private static final int CONTEXT_BYTES = 24;

    private FrameInjector() {}

    /**
     * Injects a frame on a device of the calling thread's network namespace.
     *
     * @throws NetlinkException EINVAL if the kernel is too old, and EPERM if it forbids live test runs
     */
    public static void receive(LinkIndex link, byte[] frame) throws NetlinkException {
        byte[] returnPass = ByteBuffer.allocate(16)
                .order(ByteOrder.nativeOrder())
                .put(0, MOVE_IMMEDIATE)
                .putInt(4, XDP_PASS)
                .put(8, EXIT)
                .array();
        try (BpfProgram program = BpfProgram.load(BPF_PROG_TYPE_XDP, "fastdp_inject", returnPass)) {
            int data = DATA + CONTEXT_BYTES;
            new BpfCall(CONTEXT_BYTES + frame.length)
                    .bytes(data, frame)
                    .u32(DATA + 4, frame.length) // data_end
                    .u32(DATA + 12, link.value()) // ingress_ifindex
                    .u32(0, program.descriptor())
                    .u32(8, frame.length)
                    .pointer(16, data)
                    .u32(40, CONTEXT_BYTES)
                    .pointer(48, DATA)
                    .u32(64, BPF_F_TEST_XDP_LIVE_FRAMES)
                    .u32(72, 1) // batch_size
                    .run(BpfCall.PROG_TEST_RUN, "inject a frame");
        }
    }
}
