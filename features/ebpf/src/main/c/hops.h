// Classifies, finds and deletes the cache's entries.
#pragma once
#include "packet.h"

INLINE int ends_at_card(const struct hop *hop) {
    return hop->way == TO_TUNNEL || hop->way == TO_DIRECT;
}

INLINE int starts_at_container(const struct hop *hop) {
    return ends_at_card(hop) || hop->way == TO_TUNNEL_PORT || hop->way == LOCAL;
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

// Lets conntrack see the next packet of each direction. Returns whether the cache has carried a FIN of the connection.
INLINE int forget(const struct flow *flow) {
    struct hop *hop = find_hop(flow);
    if (!hop) return 0;
    int has_carried_fin = hop->fins.both != 0;
    struct flow back;
    reverse(&back, &hop->leaves);
    delete_hop(flow);
    delete_hop(&back);
    return has_carried_fin;
}
