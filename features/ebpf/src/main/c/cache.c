// A cache of TCP and UDP connections in front of the bridge (ADR 61). It decides nothing. The egress programs record
// what the ordinary path has done to a packet that nftables marked as established. The ingress programs repeat that for
// the flow's packets of the next second. Every other packet takes the ordinary path.
#include "closes.h"
#include "learning.h"
#include "resets.h"

#define LEASE (3 * SECOND)
// How long a packet that passed the rules before their change may take to reach an egress program.
#define IN_FLIGHT (SECOND / 100)

#define LARGEST_FRAME (0xffff - OVERHEAD)

#define ORDINARY TC_ACT_UNSPEC
#define DROP TC_ACT_SHOT

INLINE int is_direct(const struct settings *now, __be32 last_word) {
    return (last_word & now->direct_mask) == now->direct_network;
}

// Repeating

// Copies the hop of a packet, and returns whether the ordinary path has lately carried such a packet.
INLINE int look_up(struct __sk_buff *skb, int offset, const struct packet *packet, struct hop *hop) {
    if (packet->flow.protocol == IPPROTO_TCP && (packet->tcp_flags & (TCP_ACK | TCP_SYN | TCP_RST)) != TCP_ACK) return 0;
    struct settings *now = only_value(&settings);
    struct hop *found = find_hop(&packet->flow);
    if (!now || !found || skb->len - offset > LARGEST_FRAME) return 0;
    *hop = *found;
    // The kernel gives a deleted element to another flow at once, even while it is being read.
    asm volatile("" ::: "memory");
    return same_flow(&packet->flow, &found->arrives) && hop->epoch == now->epoch && hop->in == skb->ifindex &&
           ktime_get_coarse_ns() < hop->until && same_mac(&packet->ethernet.from, &hop->sender) &&
           (hop->any_receiver || same_mac(&packet->ethernet.to, &hop->receiver)) &&
           (skb->gso_size ? skb->gso_size <= hop->longest_segment : skb->len - offset <= hop->longest) &&
           (!is_closing(packet, hop) || copy_link(&packet->flow));
}

// Leaves a packet to the ordinary path. If it starts or ends a connection, it first waits behind the copies of a close.
INLINE int pass_on(struct __sk_buff *skb, const struct packet *packet) {
    if (!(packet->tcp_flags & (TCP_SYN | TCP_FIN | TCP_RST)) || !forget(&packet->flow)) return ORDINARY;
    return redirect(skb->ifindex, BPF_F_INGRESS);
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
    follow_cached(packet, &hop->leaves, hop->out, RECEIVED, is_closing(packet, hop));
    count_way(skb, 0, hop->way);
    return is_closing(packet, hop) ? wait_behind_copy(skb, hop->out, OWN_CONTAINER) : redirect_peer(hop->out, 0);
}

INLINE int send(struct __sk_buff *skb, int offset, const struct packet *packet, const struct hop *hop) {
    count_way(skb, offset, hop->way);
    return is_closing(packet, hop) ? wait_behind_copy(skb, hop->in, hop->out) : redirect(hop->out, 0);
}

INLINE int send_directly(struct __sk_buff *skb, const struct packet *packet, const struct hop *hop) {
    if (readdress(skb, hop)) return DROP;
    struct direct_path path = {hop->headers.ethernet.to, hop->arrives.is_ipv6};
    count(map_lookup_elem(&sent_directly, &path), skb->len - ETH_HLEN);
    return send(skb, 0, packet, hop);
}

INLINE int send_to_tunnel_port(struct __sk_buff *skb, const struct packet *packet, const struct hop *hop) {
    return hop->translated && readdress(skb, hop) ? DROP : send(skb, 0, packet, hop);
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
    return send(skb, OVERHEAD, packet, hop);
}

// The ingress of a container's bridge port.
SECTION("tc") int fastdp_from_pod(struct __sk_buff *skb) {
    struct packet packet;
    struct hop hop;
    if (skb->mark == BEHIND_COPY) return resume(skb);
    if (!parse(skb, 0, &packet)) return ORDINARY;
    if ((skb->mark & COPY_MASK) == COPY) return make_notice(skb, &packet) ? ORDINARY : DROP;
    if (!look_up(skb, 0, &packet, &hop) || !starts_at_container(&hop)) {
        if (packet.flow.protocol != IPPROTO_TCP) return ORDINARY;
        int action = pass_on(skb, &packet);
        if (action != ORDINARY) return action;
        if (follow(skb, &packet, SENT)) return redirect(skb->ifindex, BPF_F_INGRESS);
        struct note *note = only_value(&notes);
        if (note)
            *note = (struct note){packet.flow, skb->ifindex, packet.sequence, packet.acknowledgement, packet.ethernet.to};
        return ORDINARY;
    }
    follow_cached(&packet, &packet.flow, skb->ifindex, SENT, is_closing(&packet, &hop));
    if (is_closing(&packet, &hop) && !show_conntrack(skb, &packet, &hop)) return DROP;
    if (hop.way == TO_TUNNEL) return encapsulate(skb, &packet, &hop);
    if (hop.way == TO_DIRECT) return send_directly(skb, &packet, &hop);
    if (hop.way == TO_TUNNEL_PORT) return send_to_tunnel_port(skb, &packet, &hop);
    return cross_bridge(skb, &packet, &hop);
}

// The ingress of a tunnel port. On an encrypted path, a frame gets here only after it has been decrypted and has passed
// the IPsec policies.
SECTION("tc") int fastdp_from_tun(struct __sk_buff *skb) {
    struct packet packet;
    struct hop hop;
    if (!parse(skb, 0, &packet)) return ORDINARY;
    if (!look_up(skb, 0, &packet, &hop) || hop.way != FROM_TUNNEL_PORT) return pass_on(skb, &packet);
    if (is_closing(&packet, &hop) && !show_conntrack(skb, &packet, &hop)) return DROP;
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
        if (!parse(skb, OVERHEAD, &packet)) return ORDINARY;
        if (!look_up(skb, OVERHEAD, &packet, &hop) || hop.way != FROM_TUNNEL || !is_mirror(tunnel, &hop.headers.tunnel))
            return pass_on(skb, &packet);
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
        if (!parse(skb, 0, &packet)) return ORDINARY;
        if (!look_up(skb, 0, &packet, &hop) || hop.way != FROM_DIRECT) return pass_on(skb, &packet);
    }
    if (is_closing(&packet, &hop) && !show_conntrack(skb, &packet, &hop)) return DROP;
    return readdress(skb, &hop) ? DROP : deliver(skb, &packet, &hop);
}

// Learning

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
    if (sender) {
        learn_sent(&packet, sender, &hop);
    } else if (packet.tcp_flags & TCP_SYN) {
        struct answer *answer = only_value(&answers);
        if (answer) {
            answer->hop = hop;
            answer->end = packet.end;
            answer->ingress = skb->ingress_ifindex;
        }
    } else {
        learn_received(skb->ingress_ifindex, &hop);
    }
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
