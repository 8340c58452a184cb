package io.fastdp.controller.device;

import io.fastdp.netlink.Errno;
import io.fastdp.netlink.LinkFeature;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.TransmitChecksum;
import java.util.Optional;

/**
 * Configures checksum and segmentation offload on the devices from which sleeve, the user-space fallback overlay,
 * captures frames.
 *
 * <p>Containers leave checksums and the segmentation of large frames to the driver, but a veth does neither. The agent
 * does both itself when it sends a captured frame, so it enables the offloads. Weave Net's router does neither, so for
 * that router the offloads are disabled and the kernel does the work as frames leave the bridge.
 *
 * <p>Works in the calling thread's network namespace; does nothing if the devices do not exist.
 */
public final class CaptureOffloads {

    private static final String LARGE_DATAGRAMS = "tx-udp-segmentation";

    private CaptureOffloads() {}

    /** Enables the offloads for the agent, which needs no checksums and accepts segments of up to 64 KiB. */
    public static void leaveToAgent() throws NetlinkException {
        setChecksums(true);
        if (!describesLargeDatagrams(KernelRelease.running())) {
            boolean byDatapath = ifThere(() -> LinkFeature.set(DeviceNames.SLEEVE_PORT, LARGE_DATAGRAMS, false));
            if (!byDatapath) {
                ifThere(() -> LinkFeature.set(DeviceNames.ROUTER_PORT, LARGE_DATAGRAMS, false));
            }
        }
    }

    /** Disables checksum offload, as Weave Net requires. */
    public static void completeInKernel() throws NetlinkException {
        setChecksums(false);
    }

    /**
     * Whether the kernel can pass frames that contain several datagrams (such as QUIC's). Linux before 6.2 drops them.
     */
    static boolean describesLargeDatagrams(Optional<KernelRelease> kernel) {
        return kernel.map(known -> known.isAtLeast(6, 2)).orElse(true);
    }

    private static void setChecksums(boolean offloaded) throws NetlinkException {
        ifThere(() -> {
            if (TransmitChecksum.isOffloaded(DeviceNames.ROUTER_PORT) != offloaded) {
                TransmitChecksum.setOffloaded(DeviceNames.ROUTER_PORT, offloaded);
            }
        });
    }

    /** Makes the change; returns whether the link exists. */
    private static boolean ifThere(NetlinkCalls.Action change) throws NetlinkException {
        return NetlinkCalls.attempt(change, Errno.ENODEV);
    }
}
