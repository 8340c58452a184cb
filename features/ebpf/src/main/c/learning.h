// Records what the ordinary path has done to a packet.
#pragma once
#include "hops.h"

#define LIFETIME SECOND
// How long after its expiry a flow still shows where the opposite flow comes from.
#define MIRROR_LIFETIME (2 * SECOND)

// Every path carries a frame of this size, also in a tunnel (RFC 791 demands 576 bytes).
#define SMALL_FRAME 512

// Starts a hop for a marked packet that leaves through this link. Returns 0 if nothing may be learnt now.
INLINE int begin(struct __sk_buff *skb, int offset, const struct packet *packet, struct hop *hop) {
    struct settings *now = only_value(&settings);
    struct lease *may_learn = only_value(&lease);
    if (!now || !may_learn) return 0;
    __u32 epoch = now->epoch;
    __u64 time = ktime_get_coarse_ns();
    if (!epoch || time < may_learn->from || time >= may_learn->until) return 0;
    // The server's SYN counts, so that even the first request of a connection is cached.
    if (packet->flow.protocol == IPPROTO_TCP && (packet->tcp_flags & (TCP_ACK | TCP_FIN | TCP_RST)) != TCP_ACK) return 0;
    __builtin_memset(hop, 0, sizeof *hop);
    hop->arrives = hop->leaves = packet->flow;
    hop->until = time + LIFETIME;
    hop->epoch = epoch;
    hop->out = skb->ifindex;
    hop->longest = skb->gso_size || skb->len - offset < SMALL_FRAME ? SMALL_FRAME : skb->len - offset;
    hop->longest_segment = skb->gso_size;
    hop->translated = (skb->mark & TRANSLATED) != 0;
    hop->sender = packet->ethernet.from;
    hop->receiver = packet->ethernet.to;
    hop->headers.ethernet = packet->ethernet;
    int is_group = packet->ethernet.to.words[0] & 1;
    return !is_group && (!hop->translated || packet->flow.protocol == IPPROTO_TCP);
}

// A packet of a flow that has a hop was too large for it, or is one of several copies of a flooded frame. A cleartext
// packet may also be seen twice, at a tunnel port and at the card. The card's hop is kept, because it skips more.
INLINE void remember(struct hop *hop) {
    __u64 key = digest(&hop->arrives);
    struct hop *old = map_lookup_elem(&flows, &key);
    if (!old || old->epoch != hop->epoch || old->until + LIFETIME <= hop->until || !same_flow(&hop->arrives, &old->arrives)) {
        map_update_elem(&flows, &key, hop, BPF_ANY);
    } else if (old->way == TO_TUNNEL_PORT && ends_at_card(hop)) {
        hop->tunnel_port = old->tunnel_port;
        map_update_elem(&flows, &key, hop, BPF_ANY);
    } else if (old->way == FROM_TUNNEL_PORT && hop->way == FROM_TUNNEL) {
        map_update_elem(&flows, &key, hop, BPF_ANY);
    } else if (hop->way == TO_TUNNEL_PORT && ends_at_card(old)) {
        if (old->tunnel_port != hop->tunnel_port) old->way = AMBIGUOUS;
    } else if (old->way != hop->way || old->out != hop->out ||
               old->headers.tunnel.ip.daddr != hop->headers.tunnel.ip.daddr ||
               !same_mac(&old->headers.ethernet.to, &hop->headers.ethernet.to)) {
        old->way = AMBIGUOUS;
    } else {
        if (hop->longest > old->longest) old->longest = hop->longest;
        if (hop->longest_segment > old->longest_segment) old->longest_segment = hop->longest_segment;
    }
}

// Learns the hop of a packet from another node, or of a reply from a Service. Its later packets must come from where
// the opposite flow has lately gone. A card's programs therefore accept nothing on an encrypted path.
INLINE void learn_received(__u32 ingress, struct hop *hop) {
    reverse(&hop->arrives, &hop->leaves);
    struct hop *sent = find_hop(&hop->arrives);
    if (!sent || sent->epoch != hop->epoch || sent->until + MIRROR_LIFETIME + LIFETIME < hop->until ||
        sent->in != hop->out || sent->translated != hop->translated)
        return;
    hop->in = sent->out;
    if (sent->way == TO_TUNNEL) {
        hop->way = FROM_TUNNEL;
        hop->headers.tunnel = sent->headers.tunnel;
    } else if (sent->way == TO_DIRECT) {
        hop->way = FROM_DIRECT;
        hop->sender = sent->headers.ethernet.to;
        hop->receiver = sent->headers.ethernet.from;
    } else if (!same_mac(&hop->sender, &sent->headers.ethernet.to)) {
        return;
    } else if (sent->way == TO_TUNNEL_PORT && ingress == hop->in) {
        hop->way = FROM_TUNNEL_PORT;
    } else if (sent->way != LOCAL) {
        return;
    }
    struct flow arrives;
    reverse(&arrives, &sent->leaves);
    asm volatile("" ::: "memory");
    if (!same_flow(&hop->arrives, &sent->arrives)) return;
    hop->arrives = arrives;
    remember(hop);
}

// A SYN-ACK from another node mirrors no hop yet. It is learnt with the ACK that answers it, so that even the first
// reply of a connection is cached. This overwrites the ACK's hop.
INLINE void learn_answer(const struct packet *packet, struct hop *hop) {
    struct answer *answer = only_value(&answers);
    if (!answer || answer->end != BE32(packet->acknowledgement) || packet->tcp_flags & TCP_SYN) return;
    struct flow back;
    reverse(&back, &hop->arrives);
    if (!same_flow(&back, &answer->hop.leaves)) return;
    *hop = answer->hop;
    learn_received(answer->ingress, hop);
}

// Learns the hop of a packet from a local container. Its later packets must come from that container's port.
INLINE void learn_sent(const struct packet *packet, const struct container *sender, struct hop *hop) {
    // A frame that the host has routed has the bridge's address. Direct routing has checked the address that it replaced.
    if (hop->way != TO_DIRECT && !same_mac(&hop->sender, &sender->mac)) return;
    hop->in = sender->port;
    hop->sender = sender->mac;
    hop->any_receiver = hop->way == TO_DIRECT;
    if (hop->translated) {
        struct note *note = only_value(&notes);
        if (!note || note->port != hop->in || note->sequence != packet->sequence ||
            note->acknowledgement != packet->acknowledgement)
            return;
        hop->arrives.to = note->flow.to;
        hop->arrives.to_port = note->flow.to_port;
        hop->receiver = note->receiver;
        if (!same_flow(&hop->arrives, &note->flow)) return;
    }
    remember(hop);
    learn_answer(packet, hop);
}
