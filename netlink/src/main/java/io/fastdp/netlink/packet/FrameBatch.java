package io.fastdp.netlink.packet;

import io.fastdp.netlink.MessageVector;
import io.fastdp.netlink.route.LinkIndex;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * A reusable buffer for the Ethernet frames that a {@link FrameSocket} receives in one call. It gives each frame's
 * offset, and its content is valid until the next call. Not thread-safe.
 *
 * <p>This class reinserts the VLAN tags that the kernel delivers separately. It also completes offloaded checksums,
 * except in {@linkplain #isLarge large} frames. Those still await segmentation offload (GSO), and a {@link FrameCutter}
 * splits them.
 */
public final class FrameBatch extends ReceiveBatch {
    /** The largest that a kernel with default settings makes (64 KiB, {@code GSO_LEGACY_MAX_SIZE}), headers and a tag. */
    private static final int SLOT_BYTES = 66 * 1024;

    /** Room before each frame for the VLAN tag, which the kernel delivers separately. */
    private static final int HEADROOM = 16;

    /** {@code CMSG_SPACE(sizeof(struct tpacket_auxdata))} and fields of it ({@code linux/if_packet.h}). */
    private static final int CONTROL_BYTES = 40;

    private static final int AUX_STATUS = 16;
    private static final int AUX_TCI = AUX_STATUS + 16;
    private static final int AUX_TPID = AUX_STATUS + 18;
    private static final int TP_STATUS_VLAN_VALID = 0x10;
    private static final int TP_STATUS_VLAN_TPID_VALID = 0x40;
    private static final int TAG_PROTOCOL = 0x8100;
    private static final int TAG_BYTES = 4;
    private static final int ADDRESSES_BYTES = 12;
    private static final int UDP_CHECKSUM = 6;
    private static final int SCTP_CHECKSUM = 8;

    private final VirtioHeader headers;
    private final InternetChecksum checksum = new InternetChecksum();
    private final int[] slots;

    /** @param slots how many frames at most, each taking 66 KiB */
    public FrameBatch(int slots) {
        super(new MessageVector(slots, 2 * slots, PacketSocket.SOCKADDR_LL_BYTES, CONTROL_BYTES), SLOT_BYTES, slots);
        this.headers = new VirtioHeader(slots);
        this.slots = new int[slots];
        for (int slot = 0; slot < slots; slot++) {
            messages.vector(2 * slot, headers.address(slot), VirtioHeader.BYTES);
            messages.vector(
                    2 * slot + 1, memory.address() + (long) slot * SLOT_BYTES + HEADROOM, (long) SLOT_BYTES - HEADROOM);
            messages.compose(slot, 2 * slot, 2);
        }
    }

    VirtioHeader headers() {
        return headers;
    }

    @Override
    void add(int slot) {
        slots[count] = slot;
        offsets[count] = slot * SLOT_BYTES + HEADROOM;
        lengths[count] = messages.transferred(slot) - VirtioHeader.BYTES;
        if (headers.needsChecksum(slot) && !isLarge(count)) {
            completeChecksum(slot, offsets[count], lengths[count]);
        }
        restoreTag(slot);
        count++;
    }

    /** The field holds the sum of the pseudo header already; SCTP's, which has another checksum, holds 0. */
    private void completeChecksum(int slot, int offset, int length) {
        int start = headers.checksumStart(slot);
        int field = start + headers.checksumOffset(slot);
        if (field + Short.BYTES > length) {
            return;
        }
        ByteBuffer bytes = memory.bytes();
        if (headers.checksumOffset(slot) == SCTP_CHECKSUM && field + Integer.BYTES <= length) {
            CRC32C crc = new CRC32C();
            crc.update(bytes.slice(offset + start, length - start));
            bytes.putInt(offset + field, Integer.reverseBytes((int) crc.getValue()));
            return;
        }
        short finished = InternetChecksum.finish(checksum.addData(0, bytes, offset + start, length - start));
        // In UDP, 0 says that there is none.
        boolean none = finished == 0 && headers.checksumOffset(slot) == UDP_CHECKSUM;
        bytes.putShort(offset + field, none ? (short) -1 : finished);
    }

    private void restoreTag(int slot) {
        ByteBuffer control = messages.controls();
        int at = messages.controlOffset(slot);
        if (messages.controlLength(slot) < CONTROL_BYTES
                || (control.getInt(at + AUX_STATUS) & TP_STATUS_VLAN_VALID) == 0
                || lengths[count] < ADDRESSES_BYTES) {
            return;
        }
        boolean protocolKnown = (control.getInt(at + AUX_STATUS) & TP_STATUS_VLAN_TPID_VALID) != 0;
        ByteBuffer bytes = memory.bytes();
        int from = offsets[count];
        int to = from - TAG_BYTES;
        bytes.putLong(to, bytes.getLong(from)).putInt(to + Long.BYTES, bytes.getInt(from + Long.BYTES));
        bytes.putShort(to + ADDRESSES_BYTES, protocolKnown ? control.getShort(at + AUX_TPID) : (short) TAG_PROTOCOL);
        bytes.putShort(to + ADDRESSES_BYTES + Short.BYTES, control.getShort(at + AUX_TCI));
        offsets[count] = to;
        lengths[count] += TAG_BYTES;
    }

    /** The link by which a frame arrived. */
    public LinkIndex link(int frame) {
        return PacketSocket.link(messages, slots[frame]);
    }

    /** Moves the beginning of a frame, for example after its addresses were moved over tags to remove them. */
    public void skip(int frame, int bytes) {
        offsets[frame] += bytes;
        lengths[frame] -= bytes;
    }

    /** Whether the frame consists of several TCP segments or UDP datagrams, which the sender's kernel did not split. */
    public boolean isLarge(int frame) {
        return headers.type(slots[frame]) != VirtioHeader.NOT_SEGMENTED;
    }

    int slot(int frame) {
        return slots[frame];
    }

    /** The offset to add to positions in the kernel's {@link VirtioHeader} of a frame. */
    int shift(int frame) {
        return slots[frame] * SLOT_BYTES + HEADROOM - offsets[frame];
    }
}
