package io.fastdp.tests.e2e.direct;

import io.fastdp.tests.lab.Node;
import java.util.List;

/** Reads what direct routing has put into a node's kernel, with the tools that an operator would use. */
final class DirectRoutingState {
    private static final String LIST = """
            for family in netdev bridge ip ip6; do
                nft --stateless --terse list table $family fastdp-direct 2>/dev/null | grep -v '^$' | sed -E "s/(in|out)-[0-9]+/\\1/; s/^/$family /"
            done
            for version in 4 6; do
                ip -$version rule | grep -E 'lookup 678[345]' | sed "s/^/IPv$version /"
                ip -$version route show table all | grep -E 'table 678[345]'
            done
            ip neighbour show dev eth0 nud permanent
            ip -brief link | grep -oE '^vethwe-(direct|prober)@[^ ]* +[A-Z]+'
            grep -l 1 /proc/sys/net/ipv4/conf/*/src_valid_mark
            """;

    private DirectRoutingState() {}

    /** Returns the tables without set elements and counters, the links, and any routes and rules. */
    static List<String> of(Node node) {
        return node.run("sh", "-c", LIST).output().lines().sorted().toList();
    }
}
