// The data of the connection cache, and the kernel's helpers that it calls. CachePrograms.java knows the layout of the
// structs settings, container and count, and of the maps' keys.
#pragma once
#include <linux/bpf.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <linux/in.h>
#include <linux/ip.h>
#include <linux/ipv6.h>
#include <linux/pkt_cls.h>
#include <linux/udp.h>

#define INLINE static inline __attribute__((always_inline))
#define SECTION(name) __attribute__((section(name), used))

// All supported processors are little-endian.
#define BE16(value) __builtin_bswap16(value)
#define BE32(value) __builtin_bswap32(value)
#define BE64(value) __builtin_bswap64(value)

// None of these helpers needs a GPL-compatible licence string.
#define HELPER(result, name, ...) static result (*const name)(__VA_ARGS__) = (void *)BPF_FUNC_##name
HELPER(void *, map_lookup_elem, void *map, const void *key);
HELPER(long, map_update_elem, void *map, const void *key, const void *value, __u64 flags);
HELPER(long, map_delete_elem, void *map, const void *key);
HELPER(__u64, ktime_get_ns, void);
HELPER(__u64, ktime_get_coarse_ns, void);
HELPER(__u32, get_prandom_u32, void);
HELPER(long, skb_store_bytes, struct __sk_buff *skb, __u32 offset, const void *from, __u32 length, __u64 flags);
HELPER(long, skb_adjust_room, struct __sk_buff *skb, __s32 change, __u32 mode, __u64 flags);
HELPER(long, skb_change_type, struct __sk_buff *skb, __u32 type);
HELPER(__s64, csum_diff, const void *from, __u32 from_size, const void *to, __u32 to_size, __u32 seed);
HELPER(long, csum_level, struct __sk_buff *skb, __u64 change);
HELPER(long, l3_csum_replace, struct __sk_buff *skb, __u32 offset, __u64 from, __u64 to, __u64 size);
HELPER(long, l4_csum_replace, struct __sk_buff *skb, __u32 offset, __u64 from, __u64 to, __u64 flags);
HELPER(long, clone_redirect, struct __sk_buff *skb, __u32 link, __u64 flags);
HELPER(long, redirect, __u32 link, __u64 flags);
HELPER(long, redirect_peer, __u32 link, __u64 flags);

#define SECOND 1000000000ull

// BPF_F_ADJ_ROOM_DECAP_L3_IPV6, which headers before Linux 6.3 lack.
#define DECAPSULATE_IPV6 (1ull << 8)

// Bits of the packet mark, which the rules of MarkRules.java set. AgentMark.java registers them.
#define ESTABLISHED 0x04000000
#define TRANSLATED 0x08000000

struct mac {
    __u16 words[3];
};

struct ethernet {
    struct mac to, from;
    __be16 type;
};

// The headers before the inner frame of a VXLAN packet over IPv4.
struct __attribute__((packed, aligned(2))) tunnel {
    struct ethernet ethernet;
    struct iphdr ip;
    struct udphdr udp;
    __be32 flags, vni;
};

// An IPv4 address is the last word, and the others are zero.
struct address {
    __be32 words[4];
};

// One direction of a connection.
struct __attribute__((aligned(8))) flow {
    struct address from, to;
    __be16 from_port, to_port;
    __u16 protocol, is_ipv6;
};

// The ways that a cached packet takes. They are also the indexes of the map totals.
enum way {
    LOCAL,
    TO_TUNNEL, // The programs add and remove the VXLAN headers.
    FROM_TUNNEL,
    TO_DIRECT,
    FROM_DIRECT,
    TO_TUNNEL_PORT, // The frame passes the bridge port of the data path, which encapsulates and encrypts it.
    FROM_TUNNEL_PORT,
    WAYS,
    AMBIGUOUS = WAYS
};

// How many FINs the cache has carried in a hop's own direction, and in the opposite one. Each byte has one writer.
union fins {
    struct {
        __u8 own, opposite;
    };
    __u16 both;
};

// What the ordinary path has done to a packet of one flow.
struct hop {
    struct flow arrives; // The key is its digest. It comes first, so that a reader notices when the element is reused.
    struct flow leaves;
    __u64 until;
    __u32 epoch;
    __u32 in, out;                      // The links on which packets must arrive and will leave.
    __u32 tunnel_port;                  // The tunnel port through which the frame has left the bridge, if known.
    __u32 longest, longest_segment;     // The largest sizes that the ordinary path has carried.
    union fins fins, answered;          // They differ until conntrack has seen this flow's next packet after a FIN.
    __u8 way, translated, any_receiver;
    struct mac sender, receiver;        // The MAC addresses with which frames must arrive.
    struct __attribute__((aligned(2))) {
        struct tunnel tunnel;           // As this node sends it, also on the way FROM_TUNNEL.
        struct ethernet ethernet;       // As the frame has left.
    } headers;
};

// Zeros turn the cache off. Later releases rely on that to stop the programs of this one.
struct settings {
    __u32 epoch;                        // Entries of other epochs are void.
    __be32 direct_network, direct_mask; // The last word of the addresses that are routed directly.
    __be16 vxlan_port;
    __u16 unused;
};

// When the programs may learn.
struct lease {
    __u64 from, until;
};

struct container {
    __u32 port;
    struct mac mac;
    __u16 unused;
};

// The last TCP packet that a container has given to the ordinary path on one processor, before NAT.
struct note {
    struct flow flow;
    __u32 port;
    __be32 sequence, acknowledgement;
    struct mac receiver;
};

// The last SYN-ACK from another node that the ordinary path has given to a container on one processor.
struct answer {
    struct hop hop;
    __u32 end, ingress;
};

// A TCP connection as the container at a port sees it. IPv6 addresses are folded, because a short key is found faster.
struct connection {
    __u32 port;
    __be32 own, other;
    __be16 own_port, other_port;
};

enum direction { SENT, RECEIVED };

// The sequence numbers of one direction.
struct stream {
    __u32 acknowledged, end;
};

struct progress {
    struct stream streams[2]; // By direction.
    __u16 was_cached, is_closing;
};

struct direct_path {
    struct mac peer;
    __u16 is_ipv6;
};

struct count {
    __u64 packets, bytes;
};

// ElfObject.java reads these definitions.
struct map {
    __u32 type, key_size, value_size, entries;
};
#define MAP(name, type, key, value, entries) \
    struct map name SECTION("maps") = {BPF_MAP_TYPE_##type, sizeof(key), sizeof(value), entries}

MAP(settings, ARRAY, __u32, struct settings, 1);
MAP(lease, ARRAY, __u32, struct lease, 1);
MAP(containers, HASH, struct address, struct container, 4096);
MAP(flows, LRU_HASH, __u64, struct hop, 16384);
// The next agent adopts this map. It needs another name if the meaning of its structs changes.
MAP(progress_v1, LRU_HASH, struct connection, struct progress, 65536);
MAP(notes, PERCPU_ARRAY, __u32, struct note, 1);
MAP(answers, PERCPU_ARRAY, __u32, struct answer, 1);
// By is_ipv6, the link at which conntrack gets the copies of closes.h. With 0, a close takes the ordinary path.
MAP(copy_links, ARRAY, __u32, __u32, 2);
MAP(totals, PERCPU_ARRAY, __u32, struct count, WAYS);
MAP(sent_directly, LRU_PERCPU_HASH, struct direct_path, struct count, 2048);

INLINE void *only_value(struct map *map) {
    __u32 zero = 0;
    return map_lookup_elem(map, &zero);
}
