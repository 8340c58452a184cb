/*
 * The struct layouts that the Java classes rely on, for NativeLayoutTest. It replaces each word that starts with a dollar
 * sign by the value of that Java constant. A plain number is one that the Java code has no name for.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <net/if.h>
#include <netinet/in.h>
#include <netinet/udp.h>
#include <poll.h>
#include <sched.h>
#include <stddef.h>
#include <sys/eventfd.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/un.h>
#include <linux/ethtool.h>
#include <linux/filter.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <linux/netlink.h>
#include <linux/nsfs.h>
#include <linux/sock_diag.h>
#include <linux/sockios.h>
#include <linux/virtio_net.h>

#define SAME(c, java) _Static_assert((c) == (java), #c " is not " #java)
#define SIZE(type, bytes) SAME(sizeof(struct type), bytes)
#define FITS(type, bytes) _Static_assert(sizeof(struct type) <= (bytes), #type " is longer than " #bytes)
#define FIELD(type, name, offset, bytes) \
    SAME(offsetof(struct type, name), offset); \
    SAME(sizeof(((struct type *) 0)->name), bytes)

SAME(__BYTE_ORDER__, __ORDER_LITTLE_ENDIAN__);
SAME(sizeof(long), 8);
SAME(sizeof(socklen_t), 4);

SIZE(mmsghdr, $MessageVector.HEADER_BYTES);
FIELD(mmsghdr, msg_hdr.msg_name, $MessageVector.NAME, 8);
FIELD(mmsghdr, msg_hdr.msg_namelen, $MessageVector.NAME_LENGTH, 4);
FIELD(mmsghdr, msg_hdr.msg_iov, $MessageVector.IOV, 8);
FIELD(mmsghdr, msg_hdr.msg_iovlen, $MessageVector.IOV_COUNT, 8);
FIELD(mmsghdr, msg_hdr.msg_control, $MessageVector.CONTROL, 8);
FIELD(mmsghdr, msg_hdr.msg_controllen, $MessageVector.CONTROL_LENGTH, 8);
FIELD(mmsghdr, msg_hdr.msg_flags, $MessageVector.FLAGS, 4);
FIELD(mmsghdr, msg_len, $MessageVector.TRANSFERRED, 4);
SIZE(iovec, $MessageVector.IOVEC_BYTES);
FIELD(iovec, iov_len, 8, 8);

FIELD(cmsghdr, cmsg_len, 0, 8);
FIELD(cmsghdr, cmsg_level, $packet.DatagramBatch.CONTROL_LEVEL, 4);
FIELD(cmsghdr, cmsg_type, $packet.DatagramBatch.CONTROL_TYPE, 4);
SAME(CMSG_LEN(0), $packet.DatagramBatch.CONTROL_DATA);
SAME(CMSG_LEN(0), $packet.PacketTap.CONTROL_HEADER);
SAME(CMSG_SPACE(sizeof(int)), $packet.DatagramBatch.CONTROL_BYTES);
SAME(CMSG_SPACE(2), $packet.DatagramQueue.CONTROL_SPACE);
SAME(CMSG_LEN(2), $packet.DatagramQueue.CONTROL_BYTES);
SAME(CMSG_SPACE(sizeof(struct tpacket_auxdata)), $packet.FrameBatch.CONTROL_BYTES);
SAME(CMSG_SPACE(sizeof(struct tpacket_auxdata)) + CMSG_SPACE(sizeof(struct timespec)), $packet.PacketTap.CONTROL_BYTES);

SIZE(pollfd, $KernelTransport.POLLFD_BYTES);
SIZE(pollfd, $packet.PacketPoll.POLLFD_BYTES);
FIELD(pollfd, events, $packet.PacketPoll.EVENTS, 2);
FIELD(pollfd, revents, $packet.PacketPoll.RETURNED, 2);

FITS(stat, $NetworkNamespace.STAT_BYTES);
FIELD(stat, st_dev, 0, 8);
FIELD(stat, st_ino, $NetworkNamespace.ST_INO, 8);

FIELD(timeval, tv_usec, 8, 8);
FIELD(timespec, tv_nsec, 8, 8);

SIZE(sockaddr_nl, $KernelTransport.SOCKADDR_BYTES);
FIELD(sockaddr_nl, nl_pid, $ReceiveSlots.SOCKADDR_PORT_ID, 4);
SAME(offsetof(struct sockaddr_un, sun_path), 2);

SIZE(sockaddr_in6, $packet.InetSocketName.BYTES);
FIELD(sockaddr_in, sin_port, $packet.InetSocketName.PORT, 2);
FIELD(sockaddr_in, sin_addr, $packet.InetSocketName.ADDRESS, 4);
FIELD(sockaddr_in6, sin6_port, $packet.InetSocketName.PORT, 2);
FIELD(sockaddr_in6, sin6_flowinfo, $packet.InetSocketName.FLOW, 4);
FIELD(sockaddr_in6, sin6_addr, $packet.InetSocketName.HIGH, 16);
FIELD(sockaddr_in6, sin6_scope_id, $packet.InetSocketName.SCOPE, 4);

SIZE(sockaddr_ll, $packet.PacketSocket.SOCKADDR_LL_BYTES);
FIELD(sockaddr_ll, sll_protocol, $packet.PacketSocket.SLL_PROTOCOL, 2);
FIELD(sockaddr_ll, sll_ifindex, $packet.PacketSocket.SLL_INDEX, 4);
FIELD(sockaddr_ll, sll_pkttype, $packet.PacketSocket.SLL_TYPE, 1);
SIZE(packet_mreq, $packet.FrameSocket.MREQ_BYTES);
FIELD(packet_mreq, mr_type, $packet.FrameSocket.MREQ_TYPE, 2);
SIZE(tpacket_stats, $packet.PacketSocket.STATISTICS_BYTES);
FIELD(tpacket_stats, tp_drops, 4, 4);
FIELD(tpacket_auxdata, tp_len, $packet.PacketTap.TP_LENGTH, 4);
FIELD(tpacket_auxdata, tp_vlan_tci, $packet.PacketTap.TP_TCI, 2);
FIELD(tpacket_auxdata, tp_vlan_tpid, $packet.PacketTap.TP_TPID, 2);
FIELD(tpacket_auxdata, tp_status, $packet.FrameBatch.AUX_STATUS - CMSG_LEN(0), 4);
FIELD(tpacket_auxdata, tp_vlan_tci, $packet.FrameBatch.AUX_TCI - CMSG_LEN(0), 2);
FIELD(tpacket_auxdata, tp_vlan_tpid, $packet.FrameBatch.AUX_TPID - CMSG_LEN(0), 2);

SIZE(virtio_net_hdr, $packet.VirtioHeader.BYTES);
FIELD(virtio_net_hdr, gso_type, $packet.VirtioHeader.TYPE, 1);
FIELD(virtio_net_hdr, hdr_len, $packet.VirtioHeader.HEADER, 2);
FIELD(virtio_net_hdr, gso_size, $packet.VirtioHeader.SEGMENT, 2);
FIELD(virtio_net_hdr, csum_start, $packet.VirtioHeader.CHECKSUM_START, 2);
FIELD(virtio_net_hdr, csum_offset, $packet.VirtioHeader.CHECKSUM_OFFSET, 2);

SIZE(sock_fprog, $packet.SocketFilter.HEADER);
FIELD(sock_fprog, filter, $packet.SocketFilter.POINTER, 8);
SIZE(sock_filter, $packet.SocketFilter.INSTRUCTION);
FIELD(sock_filter, k, 4, 4);
SAME(SK_MEMINFO_DROPS * 4, $packet.UdpSocket.MEMINFO_DROPS);

SIZE(ifreq, $Ethtool.IFREQ_BYTES);
FIELD(ifreq, ifr_data, $Ethtool.NAME_BYTES, 8);
SIZE(ethtool_value, 8);
FIELD(ethtool_sset_info, sset_mask, 8, 8);
SIZE(ethtool_gstrings, 12);
SAME(ETH_GSTRING_LEN, $LinkFeature.NAME_BYTES);
SIZE(ethtool_gfeatures, $LinkFeature.HEADER_BYTES);
SIZE(ethtool_sfeatures, $LinkFeature.HEADER_BYTES);

/* The test appends the constants that have the same name in Java and C. */
