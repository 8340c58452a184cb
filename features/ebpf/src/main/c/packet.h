// Parses and compares the headers of packets.
#pragma once
#include "cache.h"

#define OVERHEAD ((int)sizeof(struct tunnel))
#define VXLAN_FLAGS BE32(0x08000000)
#define IPV4_WITHOUT_OPTIONS 0x45
#define IPV4_ADDRESSES __builtin_offsetof(struct iphdr, saddr)
#define IPV6_ADDRESSES __builtin_offsetof(struct ipv6hdr, saddr)
#define FRAGMENT_BITS BE16(0x3fff)
#define ECN_BITS 3
#define ECN_CONGESTED 3
#define ECN_CAPABLE 2
#define TCP_HEADER 20
#define TCP_SEQUENCE 4
#define TCP_FLAGS 13
#define TCP_CHECKSUM 16
#define TCP_FIN 0x01
#define TCP_SYN 0x02
#define TCP_RST 0x04
#define TCP_ACK 0x10

// What parse reads from a frame.
struct packet {
    struct flow flow;
    struct ethernet ethernet;
    __u8 ecn, tcp_flags;
    __be16 id;
    __be32 sequence, acknowledgement;
    __u32 end; // The sequence number of the next segment.
};

INLINE void *at(struct __sk_buff *skb, int offset, int length) {
    void *start = (void *)(long)skb->data + offset;
    return start + length <= (void *)(long)skb->data_end ? start : 0;
}

INLINE int same_mac(const struct mac *a, const struct mac *b) {
    return !((a->words[0] ^ b->words[0]) | (a->words[1] ^ b->words[1]) | (a->words[2] ^ b->words[2]));
}

INLINE int same_flow(const struct flow *one, const volatile struct flow *other) {
    const __u64 *a = (const void *)one;
    const volatile __u64 *b = (const volatile void *)other;
    return !((a[0] ^ b[0]) | (a[1] ^ b[1]) | (a[2] ^ b[2]) | (a[3] ^ b[3]) | (a[4] ^ b[4]));
}

INLINE void reverse(struct flow *into, const struct flow *flow) {
    *into = (struct flow){flow->to, flow->from, flow->to_port, flow->from_port, flow->protocol, flow->is_ipv6};
}

INLINE int transport_offset(const struct flow *flow) {
    return ETH_HLEN + (flow->is_ipv6 ? sizeof(struct ipv6hdr) : sizeof(struct iphdr));
}

INLINE int is_plain_ipv4(const struct ethernet *ethernet, const struct iphdr *ip) {
    return ethernet->type == BE16(ETH_P_IP) && *(const __u8 *)ip == IPV4_WITHOUT_OPTIONS &&
           !(ip->frag_off & FRAGMENT_BITS);
}

INLINE int parse_transport(struct __sk_buff *skb, int offset, __u32 length, struct packet *packet) {
    struct udphdr *ports = at(skb, offset, sizeof *ports);
    if (!ports || length < sizeof *ports || offset + length > skb->len) return 0;
    packet->flow.from_port = ports->source;
    packet->flow.to_port = ports->dest;
    if (packet->flow.protocol == IPPROTO_UDP) return 1;
    __u8 *tcp = at(skb, offset, TCP_HEADER);
    if (packet->flow.protocol != IPPROTO_TCP || !tcp || length < TCP_HEADER) return 0;
    packet->sequence = ((__be32 *)tcp)[1];
    packet->acknowledgement = ((__be32 *)tcp)[2];
    packet->tcp_flags = tcp[TCP_FLAGS];
    __u32 header = (tcp[12] >> 4) * 4;
    packet->end = BE32(packet->sequence) + length - header + !!(packet->tcp_flags & TCP_SYN);
    return header >= TCP_HEADER;
}

// Reads the frame at an offset, and returns whether it is of a kind that may be cached.
INLINE int parse(struct __sk_buff *skb, int offset, struct packet *packet) {
    struct ethernet *ethernet = at(skb, offset, ETH_HLEN + sizeof(struct iphdr));
    if (!ethernet || skb->vlan_present) return 0;
    __builtin_memset(packet, 0, sizeof *packet);
    packet->ethernet = *ethernet;
    offset += ETH_HLEN;
    struct iphdr *ip = (void *)(ethernet + 1);
    if (is_plain_ipv4(ethernet, ip)) {
        if (BE16(ip->tot_len) < sizeof *ip) return 0;
        packet->flow.from.words[3] = ip->saddr;
        packet->flow.to.words[3] = ip->daddr;
        packet->flow.protocol = ip->protocol;
        packet->ecn = ip->tos & ECN_BITS;
        packet->id = ip->id;
        return parse_transport(skb, offset + sizeof *ip, BE16(ip->tot_len) - sizeof *ip, packet);
    }
    struct ipv6hdr *ip6 = at(skb, offset, sizeof *ip6);
    if (!ip6 || packet->ethernet.type != BE16(ETH_P_IPV6) || ip6->version != 6) return 0;
    packet->flow.from = *(struct address *)&ip6->saddr;
    packet->flow.to = *(struct address *)&ip6->daddr;
    packet->flow.protocol = ip6->nexthdr;
    packet->flow.is_ipv6 = 1;
    packet->ecn = ip6->flow_lbl[0] >> 4 & ECN_BITS;
    return parse_transport(skb, offset + sizeof *ip6, BE16(ip6->payload_len), packet);
}

// A tunnel with a UDP checksum, such as every tunnel over IPv6, is not cached: no helper has the card compute it.
INLINE struct tunnel *parse_tunnel(struct __sk_buff *skb) {
    struct tunnel *tunnel = at(skb, 0, sizeof *tunnel);
    return tunnel && is_plain_ipv4(&tunnel->ethernet, (void *)&tunnel->ip) && tunnel->ip.protocol == IPPROTO_UDP &&
                   !tunnel->udp.check && tunnel->flags == VXLAN_FLAGS &&
                   (__u32)BE16(tunnel->ip.tot_len) + ETH_HLEN == skb->len
               ? tunnel
               : 0;
}
