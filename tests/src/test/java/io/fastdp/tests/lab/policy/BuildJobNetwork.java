package io.fastdp.tests.lab.policy;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A dual-stack cluster whose pod {@code build-0} may reach only DNS servers, and one port of {@code *.ok.test}. The cluster
 * has a DNS Service, and the pod's node has a cache that is set up as NodeLocal DNSCache does it.
 */
public final class BuildJobNetwork implements Closeable {
    public static final String SERVICE = "10.96.0.10";
    public static final String SERVICE6 = "fd00:96::10";
    public static final String CACHE = "169.254.20.10";
    /** The DNS pod also listens on this port. */
    public static final int TARGET_PORT = 8053;

    private static final String RULES = """
            'egress':[
              {'name':'dns','action':'Accept','to':[{'networks':['0.0.0.0/0','::/0']}],
                'protocols':[{'udp':{'destinationPort':{'number':53}}},{'tcp':{'destinationPort':{'number':53}}},
                  {'udp':{'destinationPort':{'number':8053}}},{'tcp':{'destinationPort':{'number':8053}}}]},
              {'name':'mirrors','action':'Accept','to':[{'domainNames':[%s]}],
                'protocols':[{'udp':{'destinationPort':{'number':443}}},{'tcp':{'destinationPort':{'number':443}}}]},
              {'name':'rest','action':'Deny','to':[{'networks':['0.0.0.0/0','::/0']}]}]""";

    private static final String PROXY = """
            table inet cluster {
              chain services {
                type nat hook prerouting priority -100
                ip daddr %s dnat ip to %s
                ip6 daddr %s dnat ip6 to %s
              }
              chain in { type filter hook prerouting priority raw; ip daddr %5$s notrack; }
              chain out { type filter hook output priority raw; ip saddr %5$s notrack; }
            }
            """;

    /** A step that runs in the pod's network namespace. */
    public interface Step {
        void take() throws IOException;
    }

    private final KubernetesNode kubernetes = new KubernetesNode(Lab.Underlay.BOTH);
    private final List<Closeable> servers = new ArrayList<>();
    private final String[] variables;
    private TestPod dns;
    private OutsideServers outside;

    /** @param more variables of the agents */
    public BuildJobNetwork(String... more) throws IOException {
        // The source guard removes a hook 30 s after a pod has started, which would drop a held datagram (ADR 68).
        variables = Stream.concat(Stream.of("IPALLOC_RANGE6=" + Lab.IPV6_RANGE, "SOURCE_GUARD=0"), Stream.of(more))
                .toArray(String[]::new);
    }

    /** Starts the agent and the pods. A remote DNS server runs on a second node. */
    public void start(boolean isServerRemote) throws IOException {
        Node node = kubernetes.node();
        KubernetesNode ofServer = isServerRemote ? new KubernetesNode(kubernetes) : kubernetes;
        kubernetes
                .api()
                .put(
                        "services",
                        KubernetesNode.object(
                                "{'metadata':{'namespace':'kube-system','name':'kube-dns'},'spec':{'clusterIPs':['%s','%s']}}"
                                        .formatted(SERVICE, SERVICE6)));
        allowNames("'*.ok.test'");
        for (KubernetesNode each : Stream.of(kubernetes, ofServer).distinct().toList()) {
            each.node().enableForwarding();
            each.node().run("sysctl", "-qw", "net.ipv6.conf.all.forwarding=1").orFail();
            each.launch(variables);
            each.agent().awaitAnswer();
        }
        kubernetes.awaitEnforced();
        ofServer.awaitEnforced();
        kubernetes.runDualStack("build-0");
        dns = ofServer.runDualStack("dns-0");
        String dns6 = dns.withDerivedIpv6(Lab.IPV6_RANGE).address();
        node.run("nft", PROXY.formatted(SERVICE, dns.address(), SERVICE6, dns6, CACHE))
                .orFail();
        Lab.ip("-n %s address add %s dev lo", node, CACHE);
        outside = new OutsideServers(kubernetes.lab().node(3), node);
        servers.addAll(List.of(outside, new LabDnsServer(kubernetes.lab(), node.name(), CACHE, LabDnsServer.PORT)));
        for (int port : List.of(LabDnsServer.PORT, TARGET_PORT)) {
            servers.add(new LabDnsServer(kubernetes.lab(), dns.toString(), dns.address(), port));
            servers.add(new LabDnsServer(kubernetes.lab(), dns.toString(), dns6, port));
        }
        if (isServerRemote) {
            kubernetes.agent().awaitEstablished("fastdp", 1);
        }
        // TCP retransmits until the path works, which the single datagrams of the tests do not.
        inPod(() -> {
            PodSockets.lookUpOverTcp(SERVICE, "0.no.test");
            PodSockets.lookUpOverTcp(SERVICE6, "0.no.test");
        });
    }

    /** Lets the Service's port lead to {@link #TARGET_PORT}, for new connections. */
    public void useTargetPort() {
        String dns6 = dns.withDerivedIpv6(Lab.IPV6_RANGE).address();
        kubernetes
                .node()
                .run("nft", """
                insert rule inet cluster services ip daddr %s meta l4proto { tcp, udp } dnat ip to %s:%5$d
                insert rule inet cluster services ip6 daddr %s meta l4proto { tcp, udp } dnat ip6 to [%s]:%5$d
                """.formatted(SERVICE, dns.address(), SERVICE6, dns6, TARGET_PORT))
                .orFail();
    }

    /** Allows these patterns, which are quoted with ' and separated by commas. */
    public void allowNames(String patterns) {
        kubernetes.putClusterPolicy("build", "Admin", 10, "build", RULES.formatted(patterns));
    }

    public KubernetesNode kubernetes() {
        return kubernetes;
    }

    public Agent agent() {
        return kubernetes.agent();
    }

    /** Starts another agent on the pod's node, after the last one has ended. */
    public void launchAgain() {
        kubernetes.launch(variables);
    }

    public TestPod dnsPod() {
        return dns;
    }

    public OutsideServers outside() {
        return outside;
    }

    public void inPod(Step step) {
        kubernetes.lab().inside("build-0", () -> {
            step.take();
            return true;
        });
    }

    /** Looks a name up through the Service, and returns its address. The thread must be in the pod. */
    public static String resolve(String name) throws IOException {
        PodSockets.lookUp(SERVICE, name);
        return LabDnsServer.addressOf(name);
    }

    /** How many packets Deny rules have dropped on the pod's node, according to the kernel. */
    public long deniedPackets() {
        String counter = kubernetes
                .node()
                .run("nft", "list counter inet fastdp-policy deny-egress")
                .orFail()
                .output();
        return Long.parseLong(counter.replaceAll("(?s).*packets (\\d+).*", "$1"));
    }

    @Override
    public void close() throws IOException {
        for (Closeable each : servers) {
            each.close();
        }
        kubernetes.close();
    }
}
