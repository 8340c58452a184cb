package io.fastdp.policy.model;

import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonFieldException;
import io.fastdp.kubernetes.objects.ObjectMeta;
import io.fastdp.policy.model.ClusterPolicy.Tier;
import io.fastdp.policy.model.ClusterRule.Action;
import io.fastdp.policy.model.PolicyRule.NamedPort;
import io.fastdp.policy.model.PolicyRule.PortRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Parses a ClusterNetworkPolicy from a JSON tree with its whole {@code spec}. It fails closed, as the API demands: an
 * Accept rule with a malformed or unknown value matches nothing, and any other such rule denies everything. Confined to one
 * thread.
 */
public final class ClusterPolicyReader {
    private static final int MAX_PRIORITY = 1000;
    private static final List<String> SOURCES = List.of("namespaces", "pods");
    private static final List<String> DESTINATIONS = List.of("namespaces", "pods", "nodes", "networks", "domainNames");
    private static final String NAMED_PORT = "destinationNamedPort";

    private final NamespacedName name;
    private final List<PolicyError> problems = new ArrayList<>();

    private ClusterPolicyReader(NamespacedName name) {
        this.name = name;
    }

    /** Never fails: errors are in {@link ClusterPolicy#problems}. */
    public static ClusterPolicy read(Map<String, Object> object) {
        JsonField root = JsonField.root(object);
        return new ClusterPolicyReader(
                        NamespacedName.ofCluster(ObjectMeta.of(root).name()))
                .policy(root.get("spec"));
    }

    private ClusterPolicy policy(JsonField spec) {
        Tier tier = orElse(() -> constant(spec.get("tier"), Tier.values()), Tier.ADMIN, "in the Admin tier");
        int priority = orElse(() -> priority(spec.get("priority")), 0, "with priority 0");
        PodSelector subjects = orElse(() -> subjects(spec.get("subject")), PodSelector.ALL, "to all pods");
        boolean onlyDenies = !problems.isEmpty();
        Map<PolicyType, List<ClusterRule>> rules = new EnumMap<>(PolicyType.class);
        for (PolicyType type : PolicyType.values()) {
            rules.put(
                    type,
                    rules(spec.get(type.toString()), type).stream()
                            .filter(rule -> !onlyDenies || rule.action() == Action.DENY)
                            .toList());
        }
        return new ClusterPolicy(name, tier, priority, subjects, rules, problems);
    }

    private <T> T orElse(Supplier<T> reader, T strictest, String how) {
        try {
            return reader.get();
        } catch (JsonFieldException e) {
            report(e, "the policy applies " + how + ", and only its Deny rules count");
            return strictest;
        }
    }

    private static <T> T constant(JsonField field, T[] all) {
        return Arrays.stream(all)
                .filter(each -> field.isString() && each.toString().equals(field.string()))
                .findFirst()
                .orElseThrow(() -> field.wrong("one of " + Arrays.toString(all)));
    }

    private static int priority(JsonField field) {
        if (!field.isInt() || field.intValue() < 0 || field.intValue() > MAX_PRIORITY) {
            throw field.wrong("a number from 0 to " + MAX_PRIORITY);
        }
        return field.intValue();
    }

    private static PodSelector subjects(JsonField subject) {
        return pods(onlyField(subject, SOURCES), subject);
    }

    /** The name of the one field that an object must have. */
    private static String onlyField(JsonField object, List<String> known) {
        object.rejectUnknown(Set.copyOf(known));
        List<String> present =
                known.stream().filter(each -> !object.get(each).isMissing()).toList();
        if (present.size() != 1) {
            throw object.invalid("must have exactly one of " + String.join(", ", known));
        }
        return present.get(0);
    }

    private static PodSelector pods(String kind, JsonField parent) {
        JsonField field = parent.get(kind);
        if (kind.equals("namespaces")) {
            return new PodSelector(PolicyReader.selector(field), LabelSelector.EVERYTHING);
        }
        field.rejectUnknown(Set.of("namespaceSelector", "podSelector"));
        return new PodSelector(
                PolicyReader.selector(field.get("namespaceSelector")), PolicyReader.selector(field.get("podSelector")));
    }

    private List<ClusterRule> rules(JsonField field, PolicyType type) {
        List<ClusterRule> rules = new ArrayList<>();
        try {
            List<JsonField> items = field.listOrEmpty();
            for (int index = 0; index < items.size(); index++) {
                rule(items.get(index), index, type).ifPresent(rules::add);
            }
        } catch (JsonFieldException e) {
            report(e, "the policy denies all " + type + " traffic of its subjects");
            rules.add(denyAll("", 0));
        }
        return rules;
    }

    private Optional<ClusterRule> rule(JsonField rule, int index, PolicyType type) {
        String ruleName = rule.get("name").isString() ? rule.get("name").string() : "";
        String peers = type == PolicyType.INGRESS ? "from" : "to";
        Action action = Action.DENY;
        try {
            action = constant(rule.get("action"), Action.values());
            rule.rejectUnknown(Set.of("name", "action", peers, "protocols"));
            List<PolicyPeer> readPeers = new ArrayList<>();
            for (JsonField peer : nonEmpty(rule.get(peers))) {
                readPeers.addAll(peers(peer, type, action));
            }
            List<PolicyRule.Ports> ports = new ArrayList<>();
            rule.get("protocols").listOrEmpty().forEach(each -> ports.addAll(ports(each)));
            return Optional.of(new ClusterRule(ruleName, action, new PolicyRule(index, readPeers, ports)));
        } catch (JsonFieldException e) {
            boolean accepts = action == Action.ACCEPT;
            report(e, accepts ? "the rule matches nothing" : "the rule denies all " + type + " traffic");
            return accepts ? Optional.empty() : Optional.of(denyAll(ruleName, index));
        }
    }

    private static ClusterRule denyAll(String ruleName, int index) {
        return new ClusterRule(ruleName, Action.DENY, new PolicyRule(index, List.of(), List.of()));
    }

    private static List<JsonField> nonEmpty(JsonField list) {
        if (list.list().isEmpty()) {
            throw list.invalid("must have at least one entry");
        }
        return list.list();
    }

    private static List<? extends PolicyPeer> peers(JsonField peer, PolicyType type, Action action) {
        String kind = onlyField(peer, type == PolicyType.INGRESS ? SOURCES : DESTINATIONS);
        JsonField field = peer.get(kind);
        return switch (kind) {
            case "nodes" -> List.of(new NodeSelector(PolicyReader.selector(field)));
            case "networks" ->
                nonEmpty(field).stream()
                        .map(each -> new IpBlock(PolicyReader.prefix(each), List.of()))
                        .toList();
            case "domainNames" -> domainNames(field, action);
            default -> List.of(pods(kind, peer));
        };
    }

    private static List<DomainName> domainNames(JsonField list, Action action) {
        if (action != Action.ACCEPT) {
            throw list.invalid("is possible only in an Accept rule: accept these names, and deny the rest by networks");
        }
        return nonEmpty(list).stream()
                .map(each -> DomainName.parse(each.string())
                        .orElseThrow(() -> each.wrong("a domain name like example.com or *.example.com")))
                .toList();
    }

    private static List<? extends PolicyRule.Ports> ports(JsonField entry) {
        String kind = onlyField(entry, List.of("tcp", "udp", "sctp", NAMED_PORT));
        JsonField field = entry.get(kind);
        if (kind.equals(NAMED_PORT)) {
            // The pod's port of that name decides the protocol.
            return Arrays.stream(Protocol.values())
                    .map(protocol ->
                            new NamedPort(new PortName(protocol, field.string().intern())))
                    .toList();
        }
        field.rejectUnknown(Set.of("destinationPort"));
        Protocol protocol = Protocol.valueOf(kind.toUpperCase(Locale.ROOT));
        JsonField port = field.get("destinationPort");
        return List.of(port.isMissing() ? PortRange.all(protocol) : range(protocol, port));
    }

    private static PortRange range(Protocol protocol, JsonField port) {
        if (onlyField(port, List.of("number", "range")).equals("number")) {
            int number = PolicyReader.number(port.get("number"));
            return new PortRange(protocol, number, number);
        }
        JsonField range = port.get("range");
        range.rejectUnknown(Set.of("start", "end"));
        int start = PolicyReader.number(range.get("start"));
        int end = PolicyReader.number(range.get("end"));
        if (end < start) {
            throw range.get("end").invalid("is " + end + ", which is below the start " + start);
        }
        return new PortRange(protocol, start, end);
    }

    private void report(JsonFieldException failure, String consequence) {
        if (problems.size() < PolicyReader.MAX_PROBLEMS) {
            problems.add(new PolicyError(
                    name, failure.path(), failure.problem() + ". Until this is corrected, " + consequence));
        }
    }
}
