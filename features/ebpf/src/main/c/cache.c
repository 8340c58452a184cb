// A cache of TCP and UDP connections in front of the bridge (ADR 61). It decides nothing. The egress programs record
// what the ordinary path has done to a packet that nftables marked as established. The ingress programs repeat that for
// the flow's packets of the next second. Every other packet takes the ordinary path.
#include "packet.h"
#include "resets.h"

#define SECOND 1000000000ull
#define LIFETIME SECOND
#define LEASE (3 * SECOND)
// How long after its expiry a flow still shows where the opposite flow comes from.
#define MIRROR_LIFETIME (2 * SECOND)
// How long a packet that passed the rules before their change may take to reach an egress program.
#define IN_FLIGHT (SECOND / 100)

// Every path carries a frame of this size, also in a tunnel (RFC 791 demands 576 bytes).
#define SMALL_FRAME 512
#define LARGEST_FRAME (0xffff - OVERHEAD)

#define ORDINARY TC_ACT_UNSPEC
#define DROP TC_ACT_SHOT

INLINE void *only_value(struct map *map) {
    __u32 zero = 0;
    return map_lookup_elem(map, &zero);
}

INLINE int is_direct(const struct settings *now, __be32 last_word) {
    return (last_word & now->direct_mask) == now->direct_network;
}

// The key of a flow's hop. The kernel finds it faster than the whole flow, and readers compare the flow anyway.
INLINE __u64 digest(const struct flow *flow) {
    const __u64 *words = (const void *)flow;
    return BE64(words[0]) * 0x9e3779b97f4a7c15 + BE64(words[1]) * 0xbf58476d1ce4e5b9 + BE64(words[2]) * 0x94d049bb133111eb +
           BE64(words[3]) * 0xd6e8feb86659fd93 + words[4];
}

// Returns the hop of this flow or, very rarely, that of another.
INLINE struct hop *find_hop(const struct flow *flow) {
    __u64 key = digest(flow);
    return map_lookup_elem(&flows, &key);
}

INLINE void delete_hop(const struct flow *flow) {
    __u64 key = digest(flow);
    map_delete_elem(&flows, &key);
}

// Repeating

// Lets conntrack see the packets that follow the start or the end of a connection.
INLINE void forget(const struct flow *flow) {
    struct hop *hop = find_hop(flow);
    if (!hop) return;
    struct flow back;
    reverse(&back, &hop->leaves);
    delete_hop(flow);
    delete_hop(&back);
}

// Copies the hop of a packet, and returns whether the ordinary path has lately carried such a packet.
INLINE int look_up(struct __sk_buff *skb, int offset, const struct packet *packet, struct hop *hop) {
    if (packet->flow.protocol == IPPROTO_TCP && (packet->tcp_flags & (TCP_ACK | TCP_SYN | TCP_FIN | TCP_RST)) != TCP_ACK) {
        if (packet->tcp_flags & (TCP_SYN | TCP_FIN | TCP_RST)) forget(&packet->flow);
        return 0;
    }
    struct settings *now = only_value(&settings);
    struct hop *found = find_hop(&packet->flow);
    if (!now || !found || skb->len - offset > LARGEST_FRAME) return 0;
    *hop = *found;
    // The kernel gives a deleted element to another flow at once, even while it is being read.
    asm volatile("" ::: "memory");
    return same_flow(&packet->flow, &found->arrives) && hop->epoch == now->epoch && hop->in == skb->ifindex &&
           ktime_get_coarse_ns() < hop->until && same_mac(&packet->ethernet.from, &hop->sender) &&
           (hop->any_receiver || same_mac(&packet->ethernet.to, &hop->receiver)) &&
           (skb->gso_size ? skb->gso_size <= hop->longest_segment : skb->len - offset <= hop->longest);
}

// Applies the hop's NAT to the TCP packet in the frame at an offset.
INLINE long translate(struct __sk_buff *skb, int offset, const struct hop *hop) {
    const struct flow *old = &hop->arrives, *new = &hop->leaves;
    __u32 change = csum_diff(&old->from, 2 * sizeof old->from, &new->from, 2 * sizeof new->from, 0);
    int ip = offset + ETH_HLEN, tcp = offset + transport_offset(old);
    if (old->is_ipv6) {
        if (skb_store_bytes(skb, ip + IPV6_ADDRESSES, &new->from, 2 * sizeof new->from, BPF_F_RECOMPUTE_CSUM)) return -1;
    } else {
        __be32 addresses[] = {new->from.words[3], new->to.words[3]};
        if (skb_store_bytes(skb, ip + IPV4_ADDRESSES, addresses, sizeof addresses, 0) ||
            l3_csum_replace(skb, ip + __builtin_offsetof(struct iphdr, check), 0, change, 0))
            return -1;
    }
    const __u32 *old_ports = (const void *)&old->from_port, *new_ports = (const void *)&new->from_port;
    return l4_csum_replace(skb, tcp + TCP_CHECKSUM, 0, change, BPF_F_PSEUDO_HDR) ||
           l4_csum_replace(skb, tcp + TCP_CHECKSUM, *old_ports, *new_ports, sizeof *new_ports) ||
           skb_store_bytes(skb, tcp, new_ports, sizeof *new_ports, 0);
}

INLINE void count(struct count *counter, __u32 bytes) {
    if (counter) {
        counter->packets++;
        counter->bytes += bytes;
    }
}

INLINE void count_way(struct __sk_buff *skb, int offset, __u32 way) {
    count(map_lookup_elem(&totals, &way), skb->len - offset - ETH_HLEN);
}

// Gives a frame the addresses with which the ordinary path has sent it on.
INLINE long readdress(struct __sk_buff *skb, const struct hop *hop) {
    return (hop->translated && translate(skb, 0, hop)) || skb_store_bytes(skb, 0, &hop->headers.ethernet, ETH_HLEN, 0);
}

INLINE int deliver(struct __sk_buff *skb, const struct packet *packet, const struct hop *hop) {
    follow_cached(packet, &hop->leaves, hop->out, RECEIVED);
    count_way(skb, 0, hop->way);
    return redirect_peer(hop->out, 0);
}

INLINE int send_directly(struct __sk_buff *skb, const struct hop *hop) {
    if (readdress(skb, hop)) return DROP;
    struct direct_path path = {hop->headers.ethernet.to, hop->arrives.is_ipv6};
    count(map_lookup_elem(&sent_directly, &path), skb->len - ETH_HLEN);
    count_way(skb, 0, TO_DIRECT);
    return redirect(hop->out, 0);
}

INLINE int send_to_tunnel_port(struct __sk_buff *skb, const struct hop *hop) {
    if (hop->translated && readdress(skb, hop)) return DROP;
    count_way(skb, 0, TO_TUNNEL_PORT);
    return redirect(hop->out, 0);
}

// Delivers a frame that has arrived at another port of the bridge.
INLINE int cross_bridge(struct __sk_buff *skb, const struct packet *packet, const struct hop *hop) {
    if (hop->translated && readdress(skb, hop)) return DROP;
    skb_change_type(skb, PACKET_HOST);
    return deliver(skb, packet, hop);
}

INLINE int encapsulate(struct __sk_buff *skb, const struct packet *packet, struct hop *hop) {
    __u64 flags = BPF_F_ADJ_ROOM_FIXED_GSO | BPF_F_ADJ_ROOM_ENCAP_L3_IPV4 | BPF_F_ADJ_ROOM_ENCAP_L4_UDP |
                  BPF_F_ADJ_ROOM_ENCAP_L2_ETH | BPF_F_ADJ_ROOM_ENCAP_L2(ETH_HLEN);
    if (skb_adjust_room(skb, OVERHEAD, BPF_ADJ_ROOM_MAC, flags)) return ORDINARY;
    struct tunnel *tunnel = &hop->headers.tunnel;
    // RFC 3168, section 9.1.1
    tunnel->ip.tos = (tunnel->ip.tos & ~ECN_BITS) | (packet->ecn == ECN_CONGESTED ? ECN_CAPABLE : packet->ecn);
    tunnel->ip.id = packet->flow.is_ipv6 ? get_prandom_u32() : packet->id;
    tunnel->ip.tot_len = BE16(skb->len - ETH_HLEN);
    tunnel->udp.len = BE16(skb->len - ETH_HLEN - sizeof tunnel->ip);
    tunnel->ip.check = 0;
    __u32 sum = 0;
#pragma unroll
    for (unsigned word = 0; word < sizeof tunnel->ip / 2; word++) sum += ((__u16 *)tunnel)[ETH_HLEN / 2 + word];
    sum = (sum & 0xffff) + (sum >> 16);
    tunnel->ip.check = ~(sum + (sum >> 16));
    if (skb_store_bytes(skb, 0, &hop->headers, sizeof hop->headers, 0)) return DROP;
    if (hop->translated && translate(skb, OVERHEAD, hop)) return DROP;
    count_way(skb, OVERHEAD, TO_TUNNEL);
    return redirect(hop->out, 0);
}

// The ingress of a container's bridge port.
SECTION("tc") int fastdp_from_pod(struct __sk_buff *skb) {
    struct packet packet;
    struct hop hop;
    if (!parse(skb, 0, &packet)) return ORDINARY;
    if ((skb->mark & COPY_MASK) == COPY) return make_notice(skb, &packet) ? ORDINARY : DROP;
    if (!look_up(skb, 0, &packet, &hop)) {
        if (packet.flow.protocol != IPPROTO_TCP) return ORDINARY;
        if (follow(skb, &packet, SENT)) return redirect(skb->ifindex, BPF_F_INGRESS);
        struct note *note = only_value(&notes);
        if (note)
            *note = (struct note){packet.flow, skb->ifindex, packet.sequence, packet.acknowledgement, packet.ethernet.to};
        return ORDINARY;
    }
    follow_cached(&packet, &packet.flow, skb->ifindex, SENT);
    if (hop.way == TO_TUNNEL) return encapsulate(skb, &packet, &hop);
    if (hop.way == TO_DIRECT) return send_directly(skb, &hop);
    if (hop.way == TO_TUNNEL_PORT) return send_to_tunnel_port(skb, &hop);
    return hop.way == LOCAL ? cross_bridge(skb, &packet, &hop) : ORDINARY;
}

// The ingress of a tunnel port. On an encrypted path, a frame gets here only after it has been decrypted and has passed
// the IPsec policies.
SECTION("tc") int fastdp_from_tun(struct __sk_buff *skb) {
    struct packet packet;
    struct hop hop;
    if (!parse(skb, 0, &packet) || !look_up(skb, 0, &packet, &hop) || hop.way != FROM_TUNNEL_PORT) return ORDINARY;
    skb->mark = 0; // The host may have marked the outer packet. A veth pair would clear that too.
    return cross_bridge(skb, &packet, &hop);
}

// Whether a packet's tunnel is the opposite of one that this node sends. The VNI holds the short ids of both ends.
INLINE int is_mirror(const struct tunnel *received, const struct tunnel *sent) {
    __u32 vni = BE32(sent->vni) >> 8;
    return received->ip.saddr == sent->ip.daddr && received->ip.daddr == sent->ip.saddr &&
           BE32(received->vni) == (vni >> 12 | (vni & 0xfff) << 12) << 8;
}

// The ingress of a network card. The node's own packets leave before any lookup of a flow.
SECTION("tc") int fastdp_from_net(struct __sk_buff *skb) {
    struct packet packet;
    struct hop hop;
    struct settings *now = only_value(&settings);
    if (!now) return ORDINARY;
    struct tunnel *tunnel = parse_tunnel(skb);
    if (tunnel && tunnel->udp.dest == now->vxlan_port && !is_direct(now, tunnel->ip.daddr)) {
        if (skb->pkt_type != PACKET_HOST || (tunnel->ip.tos & ECN_BITS) == ECN_CONGESTED) return ORDINARY;
        if (!parse(skb, OVERHEAD, &packet) || !look_up(skb, OVERHEAD, &packet, &hop)) return ORDINARY;
        if (hop.way != FROM_TUNNEL || !is_mirror(tunnel, &hop.headers.tunnel)) return ORDINARY;
        // A batch of datagrams would keep the tunnel's offload flags, with which the container cannot split it.
        if (skb->gso_size && packet.flow.protocol == IPPROTO_UDP) return ORDINARY;
        __u64 flags = BPF_F_ADJ_ROOM_FIXED_GSO | BPF_F_ADJ_ROOM_NO_CSUM_RESET;
        if (packet.flow.is_ipv6) flags |= DECAPSULATE_IPV6;
        if (skb_adjust_room(skb, -OVERHEAD, BPF_ADJ_ROOM_MAC, flags)) return ORDINARY;
        csum_level(skb, BPF_CSUM_LEVEL_DEC);
    } else {
        int last_word = skb->protocol == BE16(ETH_P_IPV6) ? sizeof(struct ipv6hdr) - 4 : sizeof(struct iphdr) - 4;
        __be32 *to = at(skb, ETH_HLEN + last_word, sizeof *to);
        if (!to || !is_direct(now, *to) || skb->pkt_type != PACKET_HOST) return ORDINARY;
        if (!parse(skb, 0, &packet) || !look_up(skb, 0, &packet, &hop) || hop.way != FROM_DIRECT) return ORDINARY;
    }
    return readdress(skb, &hop) ? DROP : deliver(skb, &packet, &hop);
}

// Learning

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

INLINE int ends_at_card(const struct hop *hop) {
    return hop->way == TO_TUNNEL || hop->way == TO_DIRECT;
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
}

// Learns the hop of a packet from another node, or of a reply from a Service. Its later packets must come from where
// the opposite flow has lately gone. A card's programs therefore accept nothing on an encrypted path.
INLINE void learn_received(struct __sk_buff *skb, struct hop *hop) {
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
    } else if (sent->way == TO_TUNNEL_PORT && skb->ingress_ifindex == hop->in) {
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

// The egress of a container's bridge port.
SECTION("tc") int fastdp_to_pod(struct __sk_buff *skb) {
    struct packet packet;
    struct hop hop;
    if (!parse(skb, 0, &packet)) return ORDINARY;
    if (packet.flow.protocol == IPPROTO_TCP) follow(skb, &packet, RECEIVED);
    if (packet.tcp_flags & (TCP_SYN | TCP_FIN | TCP_RST)) {
        reverse(&hop.arrives, &packet.flow);
        forget(&hop.arrives);
    }
    if (!(skb->mark & ESTABLISHED) || !begin(skb, 0, &packet, &hop)) return ORDINARY;
    struct container *receiver = map_lookup_elem(&containers, &packet.flow.to);
    if (!receiver || receiver->port != skb->ifindex || !same_mac(&receiver->mac, &hop.receiver)) return ORDINARY;
    struct container *sender = map_lookup_elem(&containers, &packet.flow.from);
    if (sender)
        learn_sent(&packet, sender, &hop);
    else
        learn_received(skb, &hop);
    return ORDINARY;
}

// The egress of a tunnel port. The frame has no outer header yet.
SECTION("tc") int fastdp_to_tun(struct __sk_buff *skb) {
    struct packet packet;
    struct hop hop;
    if (!(skb->mark & ESTABLISHED) || !parse(skb, 0, &packet) || !begin(skb, 0, &packet, &hop)) return ORDINARY;
    hop.way = TO_TUNNEL_PORT;
    hop.tunnel_port = skb->ifindex;
    struct container *sender = map_lookup_elem(&containers, &packet.flow.from);
    if (sender) learn_sent(&packet, sender, &hop);
    return ORDINARY;
}

// The egress of a network card. It learns nothing from ESP, WireGuard or sleeve.
SECTION("tc") int fastdp_to_net(struct __sk_buff *skb) {
    struct packet packet;
    struct hop hop;
    if (!(skb->mark & ESTABLISHED)) return ORDINARY;
    // A tunnel clears the incoming link, so a container's own VXLAN packet is never taken for the node's.
    if (skb->ingress_ifindex) {
        struct settings *now = only_value(&settings);
        if (!now || !parse(skb, 0, &packet) || !is_direct(now, packet.flow.to.words[3])) return ORDINARY;
        if (!begin(skb, 0, &packet, &hop)) return ORDINARY;
        hop.way = TO_DIRECT;
    } else {
        struct tunnel *tunnel = parse_tunnel(skb);
        if (!tunnel || !parse(skb, OVERHEAD, &packet) || !begin(skb, OVERHEAD, &packet, &hop)) return ORDINARY;
        hop.way = TO_TUNNEL;
        hop.headers.tunnel = *tunnel;
    }
    struct container *sender = map_lookup_elem(&containers, &packet.flow.from);
    if (!sender) return ORDINARY;
    if (hop.way == TO_DIRECT) {
        struct direct_path path = {packet.ethernet.to, packet.flow.is_ipv6};
        struct count zero = {0, 0};
        if (!map_lookup_elem(&sent_directly, &path)) map_update_elem(&sent_directly, &path, &zero, BPF_NOEXIST);
    }
    learn_sent(&packet, sender, &hop);
    return ORDINARY;
}

// The agent runs this program every second. Without an agent, nothing would void the entries when its rules change.
SECTION("tc") int fastdp_renew(struct __sk_buff *skb __attribute__((unused))) {
    struct lease *may_learn = only_value(&lease);
    if (may_learn) may_learn->until = ktime_get_coarse_ns() + LEASE;
    return ORDINARY;
}

// The agent runs this program to void all entries.
SECTION("tc") int fastdp_clear(struct __sk_buff *skb __attribute__((unused))) {
    struct settings *now = only_value(&settings);
    struct lease *may_learn = only_value(&lease);
    if (!now || !may_learn || !now->epoch) return ORDINARY;
    may_learn->from = ktime_get_ns() + IN_FLIGHT;
    asm volatile("" ::: "memory");
    now->epoch = now->epoch == ~0u ? 1 : now->epoch + 1;
    return ORDINARY;
}
