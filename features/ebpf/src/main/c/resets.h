// Keeps conntrack right about TCP resets (ADR 61). Conntrack closes an entry only if a reset has the sequence number
// that it expects, and it has missed the cached packets. The programs of a container's port see all packets, so they
// follow the numbers, judge each reset, and pass the result to conntrack as a notice. A notice is a TCP packet that
// seems to come from the container, and that MarkRules.java drops after conntrack has seen it.
//
// This goes on while the cache is off, because conntrack stays out of step.
#pragma once
#include "packet.h"

// The sequence and acknowledgement numbers of every notice, as in MarkRules.java.
#define NOTICE_SEQUENCE BE32(0x66617374)
#define NOTICE_ACKNOWLEDGEMENT BE32(0x64702121)

// The mark of a packet's copy on its way to become a notice. The other bits hold its direction and the notice's flags.
// AgentMark.java registers it.
#define COPY 0xfa57d000
#define COPY_MASK 0xfffffe00
#define COPY_DIRECTION_SHIFT 8

// RFC 7323, section 2.3
#define LARGEST_WINDOW (1u << 30)

INLINE __be32 fold(const struct address *address) {
    return address->words[0] ^ address->words[1] ^ address->words[2] ^ address->words[3];
}

INLINE struct connection connection_of(const struct flow *flow, __u32 port, enum direction direction) {
    if (direction == SENT)
        return (struct connection){port, fold(&flow->from), fold(&flow->to), flow->from_port, flow->to_port};
    return (struct connection){port, fold(&flow->to), fold(&flow->from), flow->to_port, flow->from_port};
}

INLINE void start_following(const struct connection *connection, const struct packet *packet, enum direction direction,
                            int was_cached) {
    struct progress first = {.was_cached = was_cached};
    first.streams[direction] = (struct stream){BE32(packet->sequence), packet->end};
    first.streams[!direction] = (struct stream){BE32(packet->acknowledgement), BE32(packet->acknowledgement)};
    map_update_elem(&progress_v1, connection, &first, BPF_ANY);
}

// A retransmission does not move the end back.
INLINE void advance(struct progress *progress, const struct packet *packet, enum direction direction) {
    struct stream *own = &progress->streams[direction];
    if (own->end - packet->end > LARGEST_WINDOW) own->end = packet->end;
    progress->streams[!direction].acknowledged = BE32(packet->acknowledgement);
}

// Follows a packet that the cache carries. The flow is the packet's as the container at that port sees it.
INLINE void follow_cached(const struct packet *packet, const struct flow *flow, __u32 port, enum direction direction,
                          int is_closing) {
    if (flow->protocol != IPPROTO_TCP) return;
    struct connection connection = connection_of(flow, port, direction);
    struct progress *progress = map_lookup_elem(&progress_v1, &connection);
    if (!progress) {
        if (!is_closing) start_following(&connection, packet, direction, 1);
    } else if (packet->tcp_flags & TCP_FIN) {
        map_delete_elem(&progress_v1, &connection);
    } else {
        advance(progress, packet, direction);
        progress->was_cached = 1;
    }
}

// Queues a copy of the packet at the ingress of its port, where make_notice gets it.
INLINE void queue_notice(struct __sk_buff *skb, enum direction direction, __u8 flags) {
    __u32 mark = skb->mark;
    skb->mark = COPY | direction << COPY_DIRECTION_SHIFT | flags;
    clone_redirect(skb, skb->ifindex, BPF_F_INGRESS);
    skb->mark = mark;
}

// After a FIN, conntrack believes any reset, and the next SYN replaces the entry.
INLINE void close_entry(struct __sk_buff *skb, struct progress *progress, enum direction direction) {
    progress->is_closing = 1;
    queue_notice(skb, direction, TCP_FIN | TCP_ACK);
    queue_notice(skb, direction, TCP_RST);
}

// A receiver accepts only a reset with the next number that it expects (RFC 5961, section 3.2). That number is between
// its last acknowledgement and the end of the data.
INLINE int is_genuine(const struct stream *stream, __u32 sequence) {
    __u32 in_flight = stream->end - stream->acknowledged;
    return sequence == stream->end || sequence - stream->acknowledged <= (in_flight > LARGEST_WINDOW ? 0 : in_flight);
}

// Follows a TCP packet on the ordinary path. Returns whether it must be queued behind the notices that it has caused.
INLINE int follow(struct __sk_buff *skb, const struct packet *packet, enum direction direction) {
    struct connection connection = connection_of(&packet->flow, skb->ifindex, direction);
    struct progress *progress = map_lookup_elem(&progress_v1, &connection);
    __u8 flags = packet->tcp_flags & (TCP_ACK | TCP_SYN | TCP_FIN | TCP_RST);
    if (flags == (TCP_SYN | TCP_ACK)) {
        start_following(&connection, packet, direction, progress && progress->was_cached);
        return 0;
    }
    if (!progress) return 0;
    const struct stream *stream = &progress->streams[direction];
    if (flags == TCP_ACK) {
        advance(progress, packet, direction);
    } else if (flags & TCP_RST) {
        int was_judged_at_its_source = direction == RECEIVED && map_lookup_elem(&containers, &packet->flow.from);
        if (!is_genuine(stream, BE32(packet->sequence)))
            queue_notice(skb, direction, TCP_ACK); // It restores the entry's timeout and mark.
        else if (progress->was_cached && !was_judged_at_its_source)
            close_entry(skb, progress, direction);
        else
            map_delete_elem(&progress_v1, &connection);
    } else if (flags == (TCP_FIN | TCP_ACK) || (flags == TCP_SYN && progress->is_closing)) {
        map_delete_elem(&progress_v1, &connection);
    } else if (flags == TCP_SYN && direction == SENT && progress->was_cached && stream->end != stream->acknowledged) {
        // The earlier connection has timed out. Conntrack has missed that, and would send this one to the same pod.
        close_entry(skb, progress, direction);
        return 1;
    }
    return 0;
}

// Exchanges the source and the destination in all headers, which changes no checksum.
INLINE long turn_around(struct __sk_buff *skb, const struct packet *packet) {
    struct flow back;
    reverse(&back, &packet->flow);
    struct mac macs[] = {packet->ethernet.from, packet->ethernet.to};
    __be32 ipv4[] = {back.from.words[3], back.to.words[3]};
    return skb_store_bytes(skb, 0, macs, sizeof macs, 0) ||
           (back.is_ipv6 ? skb_store_bytes(skb, ETH_HLEN + IPV6_ADDRESSES, &back.from, 2 * sizeof back.from, 0)
                         : skb_store_bytes(skb, ETH_HLEN + IPV4_ADDRESSES, ipv4, sizeof ipv4, 0)) ||
           skb_store_bytes(skb, transport_offset(&back), &back.from_port, 2 * sizeof back.from_port, 0);
}

// Turns a copy from queue_notice into a notice. Returns 0 if the copy must be dropped.
INLINE int make_notice(struct __sk_buff *skb, const struct packet *packet) {
    __u8 flags = skb->mark;
    enum direction direction = skb->mark >> COPY_DIRECTION_SHIFT & 1;
    skb->mark = 0;
    struct connection connection = connection_of(&packet->flow, skb->ifindex, direction);
    struct progress *progress = map_lookup_elem(&progress_v1, &connection);
    // A new connection between the same ports may have overtaken the copy.
    if (!progress || progress->is_closing != (flags != TCP_ACK)) return 0;
    if (flags == TCP_RST) map_delete_elem(&progress_v1, &connection);
    if (direction == RECEIVED && turn_around(skb, packet)) return 0;
    int tcp = transport_offset(&packet->flow);
    __be32 numbers[] = {NOTICE_SEQUENCE, NOTICE_ACKNOWLEDGEMENT};
    return !(l4_csum_replace(skb, tcp + TCP_CHECKSUM, packet->sequence, numbers[0], sizeof *numbers) ||
             l4_csum_replace(skb, tcp + TCP_CHECKSUM, packet->acknowledgement, numbers[1], sizeof *numbers) ||
             l4_csum_replace(skb, tcp + TCP_CHECKSUM, BE16(packet->tcp_flags), BE16(flags), sizeof(__be16)) ||
             skb_store_bytes(skb, tcp + TCP_SEQUENCE, numbers, sizeof numbers, 0) ||
             skb_store_bytes(skb, tcp + TCP_FLAGS, &flags, sizeof flags, 0));
}
