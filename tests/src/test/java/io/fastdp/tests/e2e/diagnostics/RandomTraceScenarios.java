package io.fastdp.tests.e2e.diagnostics;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.kubernetes.SimulatedKubeProxy;
import io.fastdp.tests.lab.kubernetes.SimulatedKubeProxy.Service;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;

/**
 * Generates random connections from one node's pods, each with a random fault or none. Odd seeds use IPv4 and even
 * seeds use IPv6.
 *
 * @param node of the sources
 * @param other the second node
 * @param near pods of the first; so are {@code far} of the second
 * @param services that the first node knows
 * @param change is done before each with what the seed gives
 */
record RandomTraceScenarios(
        Node node, Node other, List<TestPod> near, List<TestPod> far, List<Service> services, Consumer<Random> change) {
    private static final int OPEN = 8080;
    private static final int CLOSED = 81;
    private static final String UNUSED = "10.40.7.7";
    private static final String UNUSED_IPV6 = "fd00:32::10:40:7:7";

    /** Something that is wrong for a while. */
    private record Fault(String name, String namespace, String begin, String end) {
        static final Fault NONE = new Fault("no fault", "", "", "");

        void make() {
            run(begin);
        }

        void undo() {
            run(end);
        }

        private void run(String command) {
            if (!command.isEmpty()) {
                Lab.run(namespace, "sh", "-c", command).orFail();
            }
        }
    }

    /** An agent looks every ten seconds for addresses that a pod has got by itself. */
    private static void awaitAnnounced(TestPod pod, Node elsewhere) {
        Await.until(
                "address of " + pod + " at another node",
                Lab.COMMAND_LIMIT,
                () -> elsewhere.run("ip", "-6", "neighbour").output(),
                () -> elsewhere
                        .run("ip", "-6", "neighbour", "show", pod.ipv6(), "dev", "weave")
                        .output()
                        .contains("PERMANENT"));
    }

    /** Those in which forecast, trace and sockets do not agree. */
    List<String> disagreements(int firstSeed, int count) throws IOException {
        far.forEach(pod -> awaitAnnounced(pod, node));
        near.forEach(pod -> awaitAnnounced(pod, other));
        List<String> wrong = new ArrayList<>();
        for (int seed = firstSeed; seed < firstSeed + count; seed++) {
            Random random = new Random(seed);
            change.accept(random);
            TraceScenario situation = situation(random, seed % 2 == 0);
            Fault fault = fault(random, situation);
            fault.make();
            try {
                String what = "seed " + seed + ", " + fault.name() + ", " + situation;
                Optional<String> disagreement = situation.disagreement();
                System.out.println(
                        what + disagreement.map(text -> ": WRONG\n" + text).orElse(""));
                disagreement.ifPresent(text -> wrong.add(what + ": " + text));
            } finally {
                fault.undo();
            }
        }
        return wrong;
    }

    private TraceScenario situation(Random random, boolean ipv6) {
        TestPod from = near.get(random.nextInt(near.size()));
        String protocol = List.of("tcp", "udp", "icmp").get(random.nextInt(3));
        boolean isOpen = random.nextInt(3) > 0 || protocol.equals("udp");
        int port = protocol.equals("icmp") ? 0 : isOpen ? OPEN : CLOSED;
        // Neither nodes nor services have addresses of IPv6.
        int kind = random.nextInt(10);
        if (kind < (ipv6 ? 9 : 7)) {
            List<TestPod> all = kind < 3 ? near : far;
            TestPod to = all.get(random.nextInt(all.size()));
            TestPod pod = to == from ? far.get(0) : to;
            return new TraceScenario(
                    node,
                    from + "",
                    ipv6 ? pod.ipv6() : pod.address(),
                    Optional.of(pod + ""),
                    protocol,
                    port,
                    port,
                    isOpen);
        }
        if (ipv6) {
            return new TraceScenario(node, from + "", UNUSED_IPV6, Optional.empty(), protocol, port, port, isOpen);
        }
        if (kind < 9 && port != 0 && !services.isEmpty()) {
            Service service = services.get(random.nextInt(services.size()));
            Optional<String> pod = Optional.of(service.pod() + "");
            return new TraceScenario(
                    node,
                    from + "",
                    service.address(),
                    pod,
                    protocol,
                    SimulatedKubeProxy.PORT,
                    SimulatedKubeProxy.TARGET,
                    true);
        }
        return random.nextBoolean()
                ? new TraceScenario(
                        node, from + "", node.address(), Optional.of(node.name()), protocol, port, port, isOpen)
                : new TraceScenario(node, from + "", UNUSED, Optional.empty(), protocol, port, port, isOpen);
    }

    private Fault fault(Random random, TraceScenario situation) {
        String own = situation.source();
        String pod =
                situation.listener().filter(name -> !name.equals(node.name())).orElse(own);
        String device = near.get(0).device();
        String up = "ip link set " + device + " up; " + route(own);
        String rule = " FORWARD -d " + situation.destination() + " -j DROP";
        String sent = " OUTPUT -p udp --dport 6783:6784 -j DROP";
        String received = " INPUT -p udp --dport 6783:6784 -j DROP";
        boolean ipv6 = situation.destination().contains(":");
        String early = " PREROUTING -t mangle -d " + situation.destination() + " -j DROP";
        String bridged =
                "nft 'add table bridge fault; add chain bridge fault c { type filter hook forward priority 300; };"
                        + " add rule bridge fault c " + (ipv6 ? "ip6" : "ip") + " daddr " + situation.destination()
                        + " drop'";
        return switch (random.nextInt(20)) {
            case 0 -> new Fault("the destination is down", pod, "ip link set " + device + " down", up(pod, device));
            case 1 -> new Fault("the source is down", own, "ip link set " + device + " down", up);
            case 2 -> new Fault("the source has no default route", own, "ip route del default || :", route(own));
            case 3 ->
                new Fault(
                        "iptables drop it here", node.name(), iptables("-I" + rule, ipv6), iptables("-D" + rule, ipv6));
            case 4 ->
                new Fault(
                        "iptables drop it there",
                        other.name(),
                        iptables("-I" + rule, ipv6),
                        iptables("-D" + rule, ipv6));
            case 5 ->
                new Fault(
                        "the node does not forward",
                        node.name(),
                        "sysctl -qw net.ipv4.ip_forward=0",
                        "sysctl -qw net.ipv4.ip_forward=1");
            case 6 ->
                new Fault(
                        "the destination has no route",
                        pod,
                        ip(ipv6) + "save table main >/tmp/routes-" + pod + "; " + ip(ipv6) + "flush table main",
                        ip(ipv6) + "restore </tmp/routes-" + pod + "; rm /tmp/routes-" + pod);
            case 7 ->
                new Fault(
                        "its firewall drops UDP",
                        node.name(),
                        iptables("-A" + sent, false),
                        iptables("-D" + sent, false));
            case 8 ->
                new Fault(
                        "the other firewall drops UDP",
                        other.name(),
                        iptables("-A" + received, false),
                        iptables("-D" + received, false));
            case 9 ->
                new Fault(
                        "iptables drop it before it is routed",
                        node.name(),
                        iptables("-I" + early, ipv6),
                        iptables("-D" + early, ipv6));
            case 10 ->
                new Fault("a rule for the bridge drops it", node.name(), bridged, "nft delete table bridge fault");
            default -> Fault.NONE;
        };
    }

    /** The programs for the rules that this kernel has. */
    private static String iptables(String rule, boolean ipv6) {
        return (ipv6 ? "ip6tables" : "iptables") + (Environment.kernel().equals("uml") ? "-legacy " : " ") + rule;
    }

    private static String ip(boolean ipv6) {
        return ipv6 ? "ip -6 route " : "ip route ";
    }

    private static String up(String pod, String device) {
        return "ip link set " + device + " up; " + route(pod);
    }

    /** What puts the default route back that a pod has now. */
    private static String route(String pod) {
        String route = Lab.run(pod, "ip", "-4", "route", "show", "default")
                .orFail()
                .output()
                .strip();
        return route.isEmpty() ? "true" : "ip route replace " + route;
    }
}
