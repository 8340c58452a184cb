package io.fastdp.diagnostics.loss;

import io.fastdp.netlink.IpProtocols;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Why a kernel drops packets, with the operator's remedy. In the texts, {@code PLACE} stands for the container or node, and
 * {@code DETAIL} for the {@link Loss#detail}. Other nodes and programs get the names in lower case.
 */
public enum LossCause {
    FIREWALL_RULE(
            "a firewall rule of PLACE drops packets: DETAIL",
            "change that rule, or insert one before it that accepts these packets"),
    TUNNEL_RULE(
            "a firewall rule of PLACE drops the tunnel's packets: DETAIL",
            "accept the traffic between nodes; docs/install/ports.md lists the ports"),
    NETWORK_POLICY(
            "a network policy blocks packets on PLACE",
            "'fastdp policy explain' shows the policy and the rule that comes closest to allowing them"),
    UNTRACKED_PACKET(
            "network policies on PLACE drop packets that are invalid or belong to no tracked connection",
            "use TCP keepalives if idle connections are affected; otherwise look for wrong checksums with 'fastdp capture'"),
    FORGED_SOURCE(
            "the source guard of PLACE refuses an address that the sender does not own",
            "remove that address from the container, or see docs/operate/security.md#the-source-guard"),
    ISOLATION("PLACE keeps these networks apart (DETAIL)", "connect both ends to one network"),
    ROUTED_SOURCE(
            "PLACE refuses connections that an outside host routes into the container network",
            "if the source may connect, add it to --admit-routed (ADMIT_ROUTED); otherwise publish a port for it"),
    RESERVED_PORT(
            "PLACE lets only root on a node use the ports of the network's members",
            "if the sender is a node, add it to --admit; see docs/install/ports.md#who-may-use-the-ports"),
    CONNTRACK_SHARE(
            "PLACE refuses new connections, because the container has filled the conntrack table",
            "correct that container, or raise net.netfilter.nf_conntrack_max"),
    PORT_SHARE(
            "PLACE throttles a container that sends from too many MAC addresses, or too many frames that have no flow",
            "correct or remove that container; see docs/operate/scale.md#the-share-of-one-container"),
    AGENT_RULE(
            "a rule of the agent on PLACE drops packets (DETAIL)",
            "see the table's purpose in docs/reference/node.md#nftables-tables; if the packets should pass, run 'fastdp doctor' there"),
    LISTEN_QUEUE_FULL(
            "PLACE does not accept connections fast enough: the listen queue of DETAIL is full",
            "check whether the server hangs or lacks CPU time; for bursts, raise its backlog and net.core.somaxconn"),
    SYN_QUEUE_FULL(
            "PLACE has too many half-open connections, and SYN cookies are off",
            "set net.ipv4.tcp_syncookies=1 in the container"),
    UDP_BUFFER_FULL(
            "PLACE does not read datagrams fast enough: the receive buffer of DETAIL is full",
            "check whether the program hangs or lacks CPU time; for bursts, raise its SO_RCVBUF and net.core.rmem_max"),
    CLOSED_UDP_PORT(
            "PLACE gets datagrams for a UDP port on which no program listens",
            "'fastdp trace' to that port lists the open ones; replies that come too late count here, too"),
    REVERSE_PATH(
            "the reverse path filter (rp_filter) of PLACE drops packets, because it would route the replies differently",
            "correct the container's routes, or set net.ipv4.conf.all.rp_filter=2 in it"),
    NO_ROUTE("PLACE has no route for packets that it sends", "check 'ip route' in the container"),
    BAD_CHECKSUM(
            "PLACE receives packets with a wrong checksum",
            "a NIC's offload may be faulty: try 'ethtool -K DEVICE tx off' on the sending node"),
    REASSEMBLY(
            "PLACE cannot reassemble fragmented packets",
            "send datagrams that fit the MTU, or find what drops some of their fragments"),
    MTU_MISMATCH(
            "PLACE loses large packets, because DETAIL",
            "give the container's interface the MTU of its port, or recreate the container"),
    QDISC("a queue of PLACE drops packets: DETAIL", "send less, or raise the bandwidth limit; 'tc -s qdisc' shows it"),
    TC_FILTER(
            "a tc filter of PLACE drops packets on DETAIL",
            "find it with 'tc filter show dev DETAIL ingress', and the same with 'egress'"),
    DEVICE_ERRORS(
            "the device DETAIL of PLACE receives damaged frames",
            "check its cable and switch port; 'ethtool -S DETAIL' has the details"),
    RECEIVE_RING_FULL(
            "PLACE does not empty the receive ring of its device DETAIL fast enough",
            "enlarge the ring with 'ethtool -G DETAIL rx SIZE', and check whether one CPU is saturated: one CPU decrypts all of a peer's packets"),
    RECEIVE_QUEUE_FULL(
            "a CPU of PLACE cannot keep up with the packets that it unwraps from DETAIL",
            "raise net.core.netdev_max_backlog, and check whether one CPU is saturated"),
    CONNTRACK_FULL(
            "the conntrack table of PLACE is full, so new connections are dropped",
            "raise net.netfilter.nf_conntrack_max"),
    CONNTRACK_CLASH(
            "conntrack on PLACE drops new connections that clash with another one",
            "masquerade with random ports; for DNS, use the resolver option single-request-reopen"),
    NEIGHBOUR_TABLE_FULL(
            "the neighbour table of PLACE is full",
            "raise gc_thresh3 below net.ipv4.neigh.default and net.ipv6.neigh.default"),
    BACKLOG_FULL(
            "a CPU of PLACE cannot keep up with the packets that it receives",
            "raise net.core.netdev_max_backlog, or spread the packets over more CPUs"),
    IPSEC_KEY(
            "PLACE lacks the right IPsec key for packets (DETAIL)",
            "if this lasts, check that the agents run, and that no other program changes 'ip xfrm state'"),
    /** The policies against cleartext drop packets in this way too, as do those of a peer on sleeve or WireGuard. */
    IPSEC_UNSENT(
            "IPsec on PLACE drops outgoing packets that it has no key to encrypt (DETAIL)",
            "that is intended if a program or a container sends to the VXLAN port; if containers lose packets, check"
                    + " that the agents run, and that no other program changes 'ip xfrm state' or translates VXLAN"),
    IPSEC_POLICY(
            "an IPsec policy of PLACE refuses packets (DETAIL)",
            "look for another program's entry in 'ip xfrm policy', or for a host that sends VXLAN without being a peer"),
    IPSEC_REPLAY(
            "IPsec on PLACE drops packets that arrive far out of order, twice or damaged (DETAIL)",
            "if 'tc qdisc' on the sending node shows the queue fq, replace it with fq_codel, which reorders less;"
                    + " otherwise find what reorders, duplicates or damages packets between the nodes"),
    DROP_FLOW(
            "a flow of the openvswitch datapath on PLACE drops the frames for DETAIL",
            "check that this container still exists; 'fastdp doctor' finds a stopped agent, or a program that changes flows"),
    UPCALL_LOST(
            "the openvswitch datapath of PLACE has no flow for some frames, and the agent does not take them",
            "run 'fastdp doctor' there: the agent is stopped or overloaded"),
    /** A cause that only a later release knows. */
    OTHER("PLACE drops packets for a reason that this version does not know", "run the command on that node");

    private static final Pattern PLACEHOLDER = Pattern.compile("PLACE|DETAIL");

    private final String what;
    private final String remedy;

    LossCause(String what, String remedy) {
        this.what = what;
        this.remedy = remedy;
    }

    String what(String place, String detail) {
        return PLACEHOLDER
                .matcher(what)
                .replaceAll(found -> Matcher.quoteReplacement(found.group().equals("PLACE") ? place : detail));
    }

    String remedy(String detail) {
        return remedy.replace("DETAIL", detail);
    }

    /** Returns the only IP protocol that can be lost in this way, or 0. */
    int protocol() {
        return switch (this) {
            case LISTEN_QUEUE_FULL, SYN_QUEUE_FULL -> IpProtocols.TCP;
            case UDP_BUFFER_FULL, CLOSED_UDP_PORT -> IpProtocols.UDP;
            default -> 0;
        };
    }
}
