package io.fastdp.policy.testing;

import io.fastdp.base.json.JsonField;
import io.fastdp.netlink.route.IpPrefix;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What the descriptions of NetworkPolicy and ClusterNetworkPolicy say about a connection. It reads the raw objects of a
 * {@link SimulatedCluster}, and shares no policy code with the product.
 */
public record PolicyModel(SimulatedCluster cluster) {
    /**
     * A connection between two different ends of the cluster.
     *
     * @param protocol {@code TCP}, {@code UDP}, {@code SCTP} or {@code ICMP}
     */
    public record Connection(
            String source, InetAddress from, String destination, InetAddress to, String protocol, int port) {}

    public boolean allows(Connection connection) {
        return new Side(connection, "egress").allows() && new Side(connection, "ingress").allows();
    }

    private final class Side {
        private final Connection connection;
        private final String direction;
        private final String subject;
        private final String peer;
        private final InetAddress peerAddress;
        private final String peers;

        Side(Connection connection, String direction) {
            boolean isEgress = direction.equals("egress");
            this.connection = connection;
            this.direction = direction;
            subject = isEgress ? connection.source() : connection.destination();
            peer = isEgress ? connection.destination() : connection.source();
            peerAddress = isEgress ? connection.to() : connection.from();
            peers = isEgress ? "to" : "from";
        }

        boolean allows() {
            if (!cluster.isPod(subject)) {
                return true;
            }
            String admin = tier("Admin");
            if (!admin.equals("Pass")) {
                return admin.equals("Accept");
            }
            List<JsonField> isolating = cluster.policyObjects().stream()
                    .map(JsonField::root)
                    .filter(each ->
                            each.get("metadata").get("namespace").value().equals(namespace(subject)))
                    .map(each -> each.get("spec"))
                    .filter(spec -> isolates(spec) && selects(spec.get("podSelector"), cluster.labels(subject)))
                    .toList();
            if (isolating.isEmpty()) {
                return !tier("Baseline").equals("Deny");
            }
            return peer.equals("node:" + cluster.node(subject))
                    || isolating.stream()
                            .flatMap(spec -> spec.get(direction).listOrEmpty().stream())
                            .anyMatch(
                                    rule -> any(rule.get(peers), this::isPeer) && any(rule.get("ports"), this::isPort));
        }

        /** The action of the first matching rule; a tier without one passes. */
        private String tier(String tier) {
            return cluster.policyObjects().stream()
                    .map(each -> JsonField.root(each).get("spec"))
                    .filter(spec -> spec.get("tier").value().equals(tier) && selectsPod(spec.get("subject"), subject))
                    .sorted(Comparator.comparingInt(spec -> spec.get("priority").intValue()))
                    .flatMap(spec -> spec.get(direction).listOrEmpty().stream())
                    .filter(rule ->
                            any(rule.get(peers), this::isClusterPeer) && any(rule.get("protocols"), this::isProtocol))
                    .map(rule -> rule.get("action").string())
                    .findFirst()
                    .orElse("Pass");
        }

        private boolean isolates(JsonField spec) {
            return spec.has("policyTypes")
                    ? spec.get("policyTypes").list(JsonField::string).stream().anyMatch(direction::equalsIgnoreCase)
                    : direction.equals("ingress")
                            || !spec.get("egress").listOrEmpty().isEmpty();
        }

        private boolean isPeer(JsonField entry) {
            if (entry.has("ipBlock")) {
                JsonField block = entry.get("ipBlock");
                return covers(block.get("cidr"))
                        && block.get("except").listOrEmpty().stream().noneMatch(this::covers);
            }
            return cluster.isPod(peer)
                    && selects(entry.get("podSelector"), cluster.labels(peer))
                    && (entry.has("namespaceSelector")
                            ? selects(entry.get("namespaceSelector"), cluster.labels(namespace(peer)))
                            : namespace(peer).equals(namespace(subject)));
        }

        private boolean isClusterPeer(JsonField entry) {
            if (entry.has("networks")) {
                return any(entry.get("networks"), this::covers);
            }
            return entry.has("nodes")
                    ? peer.startsWith("node:") && selects(entry.get("nodes"), cluster.labels(peer))
                    : cluster.isPod(peer) && selectsPod(entry, peer);
        }

        private boolean covers(JsonField network) {
            return IpPrefix.parse(network.string()).contains(peerAddress);
        }

        private boolean isPort(JsonField entry) {
            JsonField port = entry.get("port");
            return entry.get("protocol")
                            .optional(JsonField::string)
                            .orElse("TCP")
                            .equals(connection.protocol())
                    && (port.isMissing()
                            || (port.isString()
                                    ? isNamed(port)
                                    : isBetween(port, entry.has("endPort") ? entry.get("endPort") : port)));
        }

        private boolean isProtocol(JsonField entry) {
            if (entry.has("destinationNamedPort")) {
                return isNamed(entry.get("destinationNamedPort"));
            }
            JsonField port =
                    entry.get(connection.protocol().toLowerCase(Locale.ROOT)).get("destinationPort");
            return port.has("number")
                    ? isBetween(port.get("number"), port.get("number"))
                    : port.has("range")
                            && isBetween(
                                    port.get("range").get("start"),
                                    port.get("range").get("end"));
        }

        private boolean isBetween(JsonField first, JsonField last) {
            return first.intValue() <= connection.port() && connection.port() <= last.intValue();
        }

        private boolean isNamed(JsonField name) {
            return cluster.isPod(connection.destination())
                    && cluster.ports(connection.destination())
                            .contains(Map.<String, Object>of(
                                    "name",
                                    name.string(),
                                    "protocol",
                                    connection.protocol(),
                                    "port",
                                    connection.port()));
        }
    }

    /** An empty list matches everything. */
    private static boolean any(JsonField list, Predicate<JsonField> matches) {
        return list.listOrEmpty().isEmpty() || list.list().stream().anyMatch(matches);
    }

    private static String namespace(String pod) {
        return pod.substring(0, pod.indexOf('/'));
    }

    private boolean selectsPod(JsonField selection, String pod) {
        JsonField pods = selection.get("pods");
        JsonField namespaces = pods.isMissing() ? selection.get("namespaces") : pods.get("namespaceSelector");
        return selects(namespaces, cluster.labels(namespace(pod)))
                && selects(pods.get("podSelector"), cluster.labels(pod));
    }

    private static boolean selects(JsonField selector, Map<String, Object> labels) {
        return selector.get("matchExpressions").listOrEmpty().stream().allMatch(each -> {
            Optional<Object> value =
                    Optional.ofNullable(labels.get(each.get("key").string()));
            boolean isListed = value.filter(each.get("values").listOrEmpty(JsonField::value)::contains)
                    .isPresent();
            return switch (each.get("operator").string()) {
                case "In" -> isListed;
                case "NotIn" -> !isListed;
                case "Exists" -> value.isPresent();
                default -> value.isEmpty();
            };
        });
    }
}
