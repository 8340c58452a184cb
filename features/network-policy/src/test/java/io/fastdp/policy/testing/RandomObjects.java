package io.fastdp.policy.testing;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Generates random labels, ports and policies from few values, so that they often match. Reproducible from the seed.
 * Confined to one thread.
 */
public final class RandomObjects {
    private static final List<String> VALUES = List.of("1", "2", "3");
    private static final List<String> KEYS = List.of("k", "l", "m");
    private static final List<String> PORT_NAMES = List.of("http", "admin");
    private static final int FIRST_PORT = 78;
    private static final int PORTS = 6;

    private final Random random;
    private final String ipv4;
    private final String ipv6;

    /**
     * @param ipv4 the first octets of most pods' addresses, such as {@code 10.1.0.}
     * @param ipv6 the same of IPv6, such as {@code fd00::}
     */
    public RandomObjects(Random random, String ipv4, String ipv6) {
        this.random = random;
        this.ipv4 = ipv4;
        this.ipv6 = ipv6;
    }

    /** JSON of names and values, in turn. */
    public static Map<String, Object> object(Object... fields) {
        Map<String, Object> object = new HashMap<>();
        for (int i = 0; i < fields.length; i += 2) {
            object.put(fields[i].toString(), fields[i + 1]);
        }
        return object;
    }

    public <T> T pick(List<T> of) {
        return of.get(random.nextInt(of.size()));
    }

    /** A port that policies contain, or one next to it. */
    public int port() {
        return FIRST_PORT + random.nextInt(PORTS);
    }

    public Map<String, Object> labels() {
        Map<String, Object> labels = new HashMap<>();
        for (String key : KEYS) {
            if (random.nextInt(3) > 0) {
                labels.put(key, pick(VALUES));
            }
        }
        return labels;
    }

    /** Named ports of a container, in the short form of the vectors. */
    public List<Map<String, Object>> ports() {
        List<Map<String, Object>> ports = new ArrayList<>();
        for (String name : PORT_NAMES) {
            if (random.nextBoolean()) {
                ports.add(object("name", name, "protocol", random.nextInt(4) == 0 ? "UDP" : "TCP", "port", port()));
            }
        }
        return ports;
    }

    /** As the API server has it. */
    public Map<String, Object> policy(String namespace, String name) {
        Map<String, Object> spec = object("podSelector", selector());
        if (random.nextInt(4) > 0) {
            spec.put("policyTypes", pick(List.of(List.of("Ingress"), List.of("Egress"), List.of("Ingress", "Egress"))));
        }
        spec.put("ingress", rules("from"));
        spec.put("egress", rules("to"));
        return object("metadata", object("namespace", namespace, "name", name), "spec", spec);
    }

    /** A cluster policy whose priority is that of no policy with another number. */
    public Map<String, Object> clusterPolicy(int number) {
        Map<String, Object> spec = object(
                "tier", pick(List.of("Admin", "Baseline")),
                "priority", random.nextInt(10) * 100 + number,
                "subject", clusterPods(),
                "ingress", clusterRules("from"),
                "egress", clusterRules("to"));
        return object("metadata", object("name", "c" + number), "spec", spec);
    }

    private Map<String, Object> clusterPods() {
        return random.nextBoolean()
                ? object("namespaces", selector())
                : object("pods", object("namespaceSelector", selector(), "podSelector", selector()));
    }

    private List<Object> clusterRules(String peers) {
        List<Object> rules = new ArrayList<>();
        for (int i = random.nextInt(5); i > 0; i--) {
            Map<String, Object> rule = object(
                    "action",
                    pick(List.of("Accept", "Deny", "Pass")),
                    peers,
                    Stream.generate(() -> clusterPeer(peers))
                            .limit(1 + random.nextInt(2))
                            .toList());
            if (random.nextBoolean()) {
                rule.put(
                        "protocols",
                        Stream.generate(this::protocol)
                                .limit(1 + random.nextInt(3))
                                .toList());
            }
            rules.add(rule);
        }
        return rules;
    }

    private Map<String, Object> clusterPeer(String peers) {
        return switch (peers.equals("to") ? random.nextInt(4) : 0) {
            case 2 -> object("nodes", selector());
            case 3 ->
                object(
                        "networks",
                        List.of(pick(List.of("0.0.0.0/0", ipv4 + "4/30")), pick(List.of("::/0", ipv6 + "/126"))));
            default -> clusterPods();
        };
    }

    private Map<String, Object> protocol() {
        int number = port();
        Object port = random.nextBoolean()
                ? object("number", number)
                : object("range", object("start", number, "end", number + 1 + random.nextInt(3)));
        return random.nextInt(4) == 0
                ? object("destinationNamedPort", pick(PORT_NAMES))
                : object(pick(List.of("tcp", "udp", "sctp")), object("destinationPort", port));
    }

    private List<Object> rules(String peers) {
        List<Object> rules = new ArrayList<>();
        for (int i = random.nextInt(3); i > 0; i--) {
            List<Object> some = new ArrayList<>();
            for (int peer = random.nextInt(3); peer > 0; peer--) {
                some.add(peer());
            }
            List<Object> ports = new ArrayList<>();
            for (int port = random.nextInt(4); port > 0; port--) {
                ports.add(rulePort());
            }
            rules.add(object(peers, some, "ports", ports));
        }
        return rules;
    }

    private Map<String, Object> peer() {
        return switch (random.nextInt(5)) {
            case 0 -> object("podSelector", selector());
            case 1 -> object("namespaceSelector", selector());
            case 2 -> object("namespaceSelector", selector(), "podSelector", selector());
            case 3 ->
                object(
                        "ipBlock",
                        object("cidr", ipv4 + "0/" + (24 + random.nextInt(8)), "except", List.of(ipv4 + "4/30")));
            default -> object("ipBlock", object("cidr", pick(List.of("0.0.0.0/0", "::/0", ipv6 + "/125"))));
        };
    }

    private Map<String, Object> rulePort() {
        Map<String, Object> port = new HashMap<>();
        if (random.nextBoolean()) {
            port.put("protocol", pick(List.of("TCP", "UDP", "SCTP")));
        }
        int number = port();
        switch (random.nextInt(4)) {
            case 0 -> port.put("port", number);
            case 1 -> port.putAll(object("port", number, "endPort", number + random.nextInt(3)));
            case 2 -> port.put("port", pick(PORT_NAMES));
            default -> {
                // all ports
            }
        }
        return port;
    }

    private Map<String, Object> selector() {
        List<Object> expressions = new ArrayList<>();
        for (int i = random.nextInt(3); i > 0; i--) {
            String operator = pick(List.of("In", "NotIn", "Exists", "DoesNotExist"));
            boolean listed = operator.endsWith("In");
            expressions.add(object(
                    "key",
                    pick(KEYS),
                    "operator",
                    operator,
                    "values",
                    listed ? List.of(pick(VALUES), pick(VALUES)) : List.of()));
        }
        return object("matchExpressions", expressions);
    }
}
