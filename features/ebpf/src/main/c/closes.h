// Lets the cache carry the close of a TCP connection (ADR 61). Conntrack gets a copy of each FIN, and of the next packet
// of each direction, so its entry passes through the same states as on the ordinary path. The copy arrives at the
// bridge's own device, and MarkRules.java drops it right after conntrack.
//
// The copy waits in the processor's backlog. An answer on another processor must not reach conntrack before it, so the
// packet itself waits behind its copy.
#pragma once
#include "hops.h"

// The marks of a copy, and of the packet that waits behind it. AgentMark.java registers them.
#define CLOSING_COPY 0xfa57d200
#define BEHIND_COPY (CLOSING_COPY + 1)

// The link that stands for the container behind a port.
#define OWN_CONTAINER 0

INLINE int is_closing(const struct packet *packet, const struct hop *hop) {
    return (packet->tcp_flags & TCP_FIN) || hop->fins.both != hop->answered.both;
}

INLINE __u32 copy_link(const struct flow *flow) {
    __u32 key = flow->is_ipv6;
    __u32 *link = map_lookup_elem(&copy_links, &key);
    return link ? *link : 0;
}

// Records in both hops which packets conntrack must see next.
INLINE void note_closing(const struct packet *packet, const struct hop *hop) {
    struct flow back;
    reverse(&back, &hop->leaves);
    if (!(packet->tcp_flags & TCP_FIN) && hop->fins.own && hop->fins.opposite) {
        // This is the last ACK. Its own hop stays, so that a SYN right behind it waits for the copy.
        delete_hop(&back);
        return;
    }
    struct hop *own = find_hop(&hop->arrives);
    if (packet->tcp_flags & TCP_FIN) {
        struct hop *opposite = find_hop(&back);
        if (own) own->fins.own++;
        if (opposite) opposite->fins.opposite++;
    } else if (own) {
        own->answered = hop->fins;
    }
}

// Queues the copy of a frame, which must not be translated yet. Returns 0 if the frame must be dropped, because
// conntrack would miss it. The sender's retransmission then takes the ordinary path.
INLINE int show_conntrack(struct __sk_buff *skb, const struct packet *packet, const struct hop *hop) {
    // The host neither routes nor answers a multicast frame, even if the rule that drops the copy is missing.
    struct ethernet multicast = packet->ethernet;
    multicast.to.words[0] |= 1;
    skb->mark = CLOSING_COPY;
    int has_failed = skb_store_bytes(skb, 0, &multicast, ETH_HLEN, 0) ||
                     clone_redirect(skb, copy_link(&hop->arrives), BPF_F_INGRESS) ||
                     skb_store_bytes(skb, 0, &packet->ethernet, ETH_HLEN, 0);
    skb->mark = 0;
    if (has_failed)
        forget(&hop->arrives);
    else
        note_closing(packet, hop);
    return !has_failed;
}

// Queues a finished frame at the ingress of a container's port, from which resume sends it through a link.
INLINE int wait_behind_copy(struct __sk_buff *skb, __u32 port, __u32 link) {
    skb->mark = BEHIND_COPY;
    skb->cb[0] = link;
    return redirect(port, BPF_F_INGRESS);
}

INLINE int resume(struct __sk_buff *skb) {
    skb->mark = 0;
    if (skb->cb[0] != OWN_CONTAINER) return redirect(skb->cb[0], 0);
    skb_change_type(skb, PACKET_HOST);
    return redirect_peer(skb->ifindex, 0);
}
