package io.fastdp.flows.suggest;

import com.google.common.base.Ascii;
import com.google.common.base.CaseFormat;
import com.google.common.base.CharMatcher;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.Lists;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Sets;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.base.text.Abridged;
import io.fastdp.base.text.Plural;
import io.fastdp.flows.report.Cluster;
import io.fastdp.flows.report.Coverage;
import io.fastdp.flows.suggest.Permissions.Grant;
import io.fastdp.flows.suggest.Permissions.Use;
import io.fastdp.flows.workload.Workload;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.policy.explain.TextPage;
import io.fastdp.policy.model.IpBlock;
import io.fastdp.policy.model.LabelSelector;
import io.fastdp.policy.model.Namespace;
import io.fastdp.policy.model.PolicyRule.PortRange;
import io.fastdp.policy.model.PolicyType;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Writes NetworkPolicy objects in YAML. It uses no library, because the output has comments that explain the rules. Not
 * thread-safe.
 */
final class PolicyWriter {
    /** The label of all suggested policies, by which {@code kubectl apply --prune} finds those that a new file lacks. */
    static final String LABEL = "app.kubernetes.io/managed-by: fastdp-suggest";

    /** Keeps a policy below the agent's limit on rules, and below the size of the annotation of {@code kubectl apply}. */
    private static final int MAX_PEERS = 500;

    /** Leaves room for a suffix within the 253 characters of a name. */
    private static final int MAX_NAME = 200;

    private static final int MAX_SHOWN = 5;

    private static final Pattern PLAIN =
            Pattern.compile("(?i)(?!(y|n|yes|no|on|off|true|false|null)$)[a-z][a-z0-9_./-]*");

    private final String namespace;
    private final Cluster cluster;
    private final List<IpPrefix> networks;
    private final Set<String> names = new HashSet<>();
    private final Map<Peer, List<IpPrefix>> blocks = new HashMap<>();
    private final Map<Peer, List<String>> entries = new HashMap<>();
    private final StringBuilder text = new StringBuilder();

    private record Rule(PolicyType type, List<Grant> grants) {}

    /** @param networks the pods' address ranges */
    PolicyWriter(String namespace, Cluster cluster, List<IpPrefix> networks) {
        this.namespace = namespace;
        this.cluster = cluster;
        this.networks = networks;
    }

    /** Adds the policies of one workload, after a comment. */
    void add(Workload workload, LabelSelector subjects, Map<PolicyType, List<Grant>> grants, TextPage comment) {
        String base = "allow-" + validName(workload.name());
        String name = names.contains(base)
                ? base + "-" + validName(workload.kind().isEmpty() ? "pod" : workload.kind())
                : base;
        List<Rule> own = new ArrayList<>();
        List<Rule> forwarded = new ArrayList<>();
        for (PolicyType type : PolicyType.values()) {
            rules(type, grants.getOrDefault(type, List.of()))
                    .forEach(rule ->
                            (rule.grants().get(0).peer() instanceof Peer.Forwarded ? forwarded : own).add(rule));
        }
        text.append("---\n").append(comment(comment, ""));
        List<Rule> part = new ArrayList<>();
        int peers = 0;
        for (Rule rule : own) {
            peers += rule.grants().size();
            if (peers > MAX_PEERS) {
                policy(name, "", subjects, part);
                text.append("---\n");
                part.clear();
                peers = rule.grants().size();
            }
            part.add(rule);
        }
        policy(name, "", subjects, part);
        if (!forwarded.isEmpty()) {
            text.append("---\n");
            policy(name + "-forwarded", "  annotations: {" + IpBlock.FORWARDED + ": \"true\"}\n", subjects, forwarded);
        }
    }

    /** Adds the default denial, and returns all policies. It comes last, because kubectl applies the objects in their order. */
    String finish() {
        text.append("---\n");
        policy("default-deny", "", LabelSelector.EVERYTHING, List.of());
        return text.toString();
    }

    private static String validName(String text) {
        String name = Ascii.truncate(Ascii.toLowerCase(text), MAX_NAME, "")
                .replaceAll("[^a-z0-9.]+|\\W{2,}", "-")
                .replaceAll("\\W{2,}", "-");
        name = CharMatcher.anyOf("-.").trimFrom(name);
        return name.isEmpty() ? "pods" : name;
    }

    /** Workloads with the same ports share a rule, and so do single addresses. */
    private List<Rule> rules(PolicyType type, List<Grant> grants) {
        IdentityHashMap<Grant, String> texts = new IdentityHashMap<>();
        grants.forEach(grant -> texts.put(grant, entries(grant.peer()).toString()));
        List<Grant> sorted =
                ImmutableList.sortedCopyOf(Comparator.comparing(grant -> String.valueOf(texts.get(grant))), grants);
        Function<Grant, Object> kind =
                grant -> grant.peer() instanceof Peer.Pods || grant.peer() instanceof Peer.Address
                        ? grant.peer().getClass()
                        : grant.peer();
        return Multimaps.asMap(Multimaps.index(sorted, grant -> List.of(kind.apply(grant), grant.ports())))
                .values()
                .stream()
                .flatMap(same -> Lists.partition(same, MAX_PEERS).stream())
                .map(same -> new Rule(type, same))
                .toList();
    }

    private void policy(String wantedName, String annotations, LabelSelector subjects, List<Rule> rules) {
        String name = wantedName;
        for (int number = 2; !names.add(name); number++) {
            name = wantedName + "-" + number;
        }
        text.append("""
                apiVersion: networking.k8s.io/v1
                kind: NetworkPolicy
                metadata:
                  name: %s
                  namespace: %s
                  labels: {%s}
                %sspec:
                  podSelector: %s
                  policyTypes: [Ingress, Egress]
                """.formatted(scalar(name), scalar(namespace), LABEL, annotations, selector(subjects)));
        Multimaps.index(rules, Rule::type).asMap().forEach((type, same) -> {
            text.append("  ").append(type).append(":\n");
            same.forEach(this::rule);
        });
    }

    private void rule(Rule rule) {
        Grant first = rule.grants().get(0);
        TextPage comment = new TextPage()
                .line(describe(rule.grants().stream().map(Grant::use).reduce(Use.NONE, Use::plus)) + ".");
        generalisation(rule.type(), first.peer()).ifPresent(comment::line);
        first.ports().stream()
                .filter(each -> each.first() < each.last())
                .forEach(each -> comment.line("The ports from " + each.first() + " to " + each.last()
                        + " are one range, because many of them were used."));
        text.append(comment(comment, "    "))
                .append(rule.type() == PolicyType.INGRESS ? "    - from:\n" : "    - to:\n");
        for (Grant grant : rule.grants()) {
            List<String> remarks = new ArrayList<>();
            if (grant.peer() instanceof Peer.Address it && !it.domainName().isEmpty()) {
                remarks.add(it.domainName());
            }
            if (rule.grants().size() > 1) {
                remarks.add(describe(grant.use()));
            }
            entries(grant.peer())
                    .forEach(entry -> text.append("        - ")
                            .append(entry)
                            .append(remarks.isEmpty() ? "" : "  # " + printable(String.join(", ", remarks)))
                            .append('\n'));
        }
        text.append("      ports: ")
                .append(Lists.transform(first.ports(), PolicyWriter::ports))
                .append('\n');
    }

    private static String ports(PortRange range) {
        return "{protocol: " + range.protocol() + ", port: " + range.first()
                + (range.first() < range.last() ? ", endPort: " + range.last() : "") + "}";
    }

    private static String describe(Use use) {
        List<String> parts = new ArrayList<>();
        if (use.allowed().count() > 0) {
            parts.add(Plural.of(use.allowed().count(), "connection") + ", last "
                    + Coverage.shown(use.allowed().lastTime()));
        }
        if (use.added().count() > 0) {
            parts.add(Plural.of(use.added().count(), "refused attempt") + ", last "
                    + Coverage.shown(use.added().lastTime()));
        }
        return parts.isEmpty() ? "Not used yet, but nearly every program needs DNS" : String.join("; ", parts);
    }

    /** Says how a rule goes beyond the recorded connections. */
    private Optional<String> generalisation(PolicyType type, Peer peer) {
        if (peer instanceof Peer.Pods || peer instanceof Peer.Address) {
            return Optional.empty();
        }
        if (peer instanceof Peer.Outside) {
            return Optional.of("There were more than " + Permissions.MAX_ADDRESSES
                    + " outside addresses, so this allows all of them.");
        }
        String others = " This also allows every other host in " + Abridged.join(blocks(peer), MAX_SHOWN)
                + ", and every pod in a host's network. A new host outside of that needs a wider block.";
        if (peer instanceof Peer.ApiServers) {
            return Optional.of("The API server can answer from any of its addresses." + others);
        }
        if (peer instanceof Peer.Forwarded) {
            return Optional.of(
                    "A node has forwarded clients, as for a NodePort, and they may enter through any node. Their own"
                            + " addresses are hidden, so this admits everyone who can reach such a node's port."
                            + others);
        }
        return Optional.of((type == PolicyType.INGRESS ? "The client" : "The server")
                + " was on a node, and may be on any node." + others);
    }

    /** The blocks of a peer that stands for nodes or for the API server; none if their addresses are unknown. */
    List<IpPrefix> blocks(Peer peer) {
        return blocks.computeIfAbsent(peer, any -> {
            if (peer instanceof Peer.ApiServers it) {
                // A further instance is most likely in the network of the present ones, which the Nodes' addresses
                // outline.
                return around(Sets.union(cluster.nodes(), cluster.apiServers()), it.version()).stream()
                        .filter(block -> cluster.apiServers().stream().anyMatch(block::contains))
                        .toList();
            }
            return around(
                    cluster.nodes(), peer instanceof Peer.Nodes it ? it.version() : ((Peer.Forwarded) peer).version());
        });
    }

    private List<IpPrefix> around(Set<InetAddress> addresses, IpVersion version) {
        return AddressBlocks.around(Sets.filter(addresses, each -> IpVersion.of(each) == version), networks);
    }

    /** The entries of {@code from} or {@code to} for a peer. */
    private List<String> entries(Peer peer) {
        return entries.computeIfAbsent(peer, this::write);
    }

    private List<String> write(Peer peer) {
        if (peer instanceof Peer.Pods it) {
            String within = "namespaceSelector: " + selector(LabelSelector.of(Namespace.NAME_LABEL, it.namespace()))
                    + "\n          ";
            return List.of((it.namespace().equals(namespace) ? "" : within) + "podSelector: " + selector(it.labels()));
        }
        if (peer instanceof Peer.Outside it) {
            boolean isIpv6 = it.version() == IpVersion.IPV6;
            List<String> pods = networks.stream()
                    .filter(each -> each.isIpv6() == isIpv6)
                    .map(each -> scalar(each.toString()))
                    .toList();
            return List.of("ipBlock: {cidr: " + scalar(isIpv6 ? "::/0" : "0.0.0.0/0") + ", except: " + pods + "}");
        }
        List<IpPrefix> all = peer instanceof Peer.Address it ? List.of(IpPrefix.host(it.address())) : blocks(peer);
        return Lists.transform(all, block -> "ipBlock: {cidr: " + scalar(block.toString()) + "}");
    }

    private static String selector(LabelSelector selector) {
        List<String> labels = new ArrayList<>();
        List<String> expressions = new ArrayList<>();
        for (LabelSelector.Requirement each : selector.requirements()) {
            if (each.operator() == LabelSelector.Operator.IN) {
                labels.add(scalar(each.key()) + ": " + scalar(each.values().get(0)));
            } else {
                expressions.add("{key: " + scalar(each.key()) + ", operator: "
                        + CaseFormat.UPPER_UNDERSCORE.to(
                                CaseFormat.UPPER_CAMEL, each.operator().name())
                        + (each.values().isEmpty()
                                ? ""
                                : ", values: " + Lists.transform(each.values(), PolicyWriter::scalar))
                        + "}");
            }
        }
        return labels.isEmpty()
                ? "{}"
                : "{matchLabels: {" + String.join(", ", labels) + "}"
                        + (expressions.isEmpty() ? "" : ", matchExpressions: " + expressions) + "}";
    }

    static String comment(TextPage page, String indentation) {
        return page.toString()
                .lines()
                .map(line -> indentation + "# " + printable(line) + "\n")
                .collect(Collectors.joining());
    }

    /** YAML forbids some characters even in a comment, and takes others for line breaks. */
    private static String printable(String text) {
        return CharMatcher.inRange(' ', '~').negate().replaceFrom(text, '?');
    }

    /** Quotes a text unless every YAML parser reads it as a string. */
    private static String scalar(String text) {
        return PLAIN.matcher(text).matches() ? text : JsonWriter.compact(text);
    }
}
