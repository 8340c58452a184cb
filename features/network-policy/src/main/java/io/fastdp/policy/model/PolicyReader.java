package io.fastdp.policy.model;

import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonFieldException;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.policy.model.LabelSelector.Operator;
import io.fastdp.policy.model.LabelSelector.Requirement;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses and validates a NetworkPolicy from a JSON tree with its whole {@code spec}. It fails closed: a rule with a
 * malformed or unknown value allows nothing, and the policy still isolates its pods. Confined to one thread.
 */
public final class PolicyReader {
    /**
     * The maximum number of rules per direction. The API server limits only an object's size, and a rule can be very
     * short.
     */
    static final int MAX_RULES = 1000;

    /**
     * The port names that the API server accepts: 1 to 15 of a-z, 0-9 and single inner hyphens, with at least one
     * letter (RFC 6335).
     */
    private static final Pattern PORT_NAME = Pattern.compile("(?=.{1,15}$)(?=.*[a-z])[a-z0-9]+(-[a-z0-9]+)*");

    static final int MAX_PROBLEMS = 10;

    static final String ISOLATES_ALL =
            ". Until this is corrected the policy isolates all pods of its namespace, and its rules allow nothing";
    private static final String CLOSED = ". The rule allows nothing until this is corrected";

    /** The paths of the fields that are read, besides name, namespace and uid. */
    public static final List<String> FIELDS = List.of("spec", PodAndNamespaceReader.annotation(IpBlock.FORWARDED));

    private final NamespacedName name;
    private final boolean allowsForwarded;
    private final List<PolicyError> problems = new ArrayList<>();

    /** Binding all of the metadata would take as long as reading the rules. */
    private PolicyReader(JsonField metadata) {
        name = new NamespacedName(
                stringOrEmpty(metadata.get("namespace")).intern(), stringOrEmpty(metadata.get("name")));
        allowsForwarded =
                Boolean.parseBoolean(stringOrEmpty(metadata.get("annotations").get(IpBlock.FORWARDED)));
    }

    /** Never fails: errors are in {@link NetworkPolicy#problems}. */
    public static NetworkPolicy read(Map<String, Object> object) {
        JsonField root = JsonField.root(object);
        return new PolicyReader(root.get("metadata")).policy(root.get("spec"));
    }

    private NetworkPolicy policy(JsonField spec) {
        @Nullable LabelSelector subjects = subjects(spec.get("podSelector"));
        Map<PolicyType, List<PolicyRule>> rules = new EnumMap<>(PolicyType.class);
        for (PolicyType type : types(spec)) {
            List<PolicyRule> all = rules(spec.get(type.toString()), type == PolicyType.INGRESS ? "from" : "to");
            rules.put(type, subjects == null ? List.of() : all);
        }
        return new NetworkPolicy(name, subjects == null ? LabelSelector.EVERYTHING : subjects, rules, problems);
    }

    /** Null if it is unreadable, so that the selected pods are unknown. */
    private @Nullable LabelSelector subjects(JsonField selector) {
        try {
            return selector(selector);
        } catch (JsonFieldException e) {
            report(e, ISOLATES_ALL);
            return null;
        }
    }

    /** The listed types; if the list is missing, the API server's defaults. */
    private Set<PolicyType> types(JsonField spec) {
        Set<PolicyType> types = new HashSet<>();
        JsonField listed = spec.get("policyTypes");
        for (JsonField each : listed.isList() ? listed.list() : List.<JsonField>of()) {
            switch (stringOrEmpty(each)) {
                case "Ingress" -> types.add(PolicyType.INGRESS);
                case "Egress" -> types.add(PolicyType.EGRESS);
                default -> report(each.wrong("Ingress or Egress"), ". It is ignored");
            }
        }
        if (types.isEmpty()) {
            types.add(PolicyType.INGRESS);
            JsonField egress = spec.get("egress");
            if (!egress.isMissing() && !isEmptyList(egress)) {
                types.add(PolicyType.EGRESS);
            }
        }
        return types;
    }

    private static String stringOrEmpty(JsonField field) {
        return field.isString() ? field.string() : "";
    }

    private static boolean isEmptyList(JsonField field) {
        return field.isList() && field.list().isEmpty();
    }

    private List<PolicyRule> rules(JsonField field, String peers) {
        List<PolicyRule> rules = new ArrayList<>();
        try {
            List<JsonField> items = field.listOrEmpty();
            for (int place = 0; place < items.size(); place++) {
                if (place == MAX_RULES) {
                    throw field.invalid("has " + items.size() + " rules. Those after the first " + MAX_RULES
                            + " allow nothing: spread them over several policies");
                }
                rule(items.get(place), place, peers, rules);
            }
        } catch (JsonFieldException e) {
            report(e, "");
        }
        return rules;
    }

    private void rule(JsonField rule, int place, String peers, List<PolicyRule> to) {
        try {
            rule.rejectUnknown(Set.of(peers, "ports"));
            List<PolicyPeer> readPeers = rule.get(peers).listOrEmpty(this::peer);
            List<PolicyRule.Ports> ports = rule.get("ports").listOrEmpty(PolicyReader::ports);
            to.add(new PolicyRule(place, readPeers, ports));
        } catch (JsonFieldException e) {
            report(e, CLOSED);
        }
    }

    private PolicyPeer peer(JsonField peer) {
        peer.rejectUnknown(Set.of("podSelector", "namespaceSelector", "ipBlock"));
        JsonField pods = peer.get("podSelector");
        JsonField namespaces = peer.get("namespaceSelector");
        JsonField block = peer.get("ipBlock");
        boolean selects = !pods.isMissing() || !namespaces.isMissing();
        if (selects == !block.isMissing()) {
            throw peer.invalid("must have either an ipBlock, or a podSelector, a namespaceSelector or both of these");
        }
        if (!selects) {
            return block(block);
        }
        LabelSelector labels = selector(pods);
        return namespaces.isMissing()
                ? PodSelector.in(name.namespace(), labels)
                : new PodSelector(selector(namespaces), labels);
    }

    private IpBlock block(JsonField block) {
        block.rejectUnknown(Set.of("cidr", "except"));
        List<IpPrefix> except = block.get("except").listOrEmpty(PolicyReader::prefix);
        return new IpBlock(prefix(block.get("cidr")), except, allowsForwarded);
    }

    static IpPrefix prefix(JsonField text) {
        return AddressParser.prefix(text.string()).orElseThrow(() -> text.wrong("a network like 10.1.0.0/16"));
    }

    static LabelSelector selector(JsonField selector) {
        selector.rejectUnknown(Set.of("matchLabels", "matchExpressions"));
        List<Requirement> requirements = new ArrayList<>();
        JsonField labels = selector.get("matchLabels");
        for (String key : labels.keys()) {
            requirements.add(new Requirement(
                    key.intern(), Operator.IN, List.of(labels.get(key).string().intern())));
        }
        requirements.addAll(selector.get("matchExpressions").listOrEmpty(PolicyReader::requirement));
        return new LabelSelector(requirements);
    }

    private static Requirement requirement(JsonField expression) {
        expression.rejectUnknown(Set.of("key", "operator", "values"));
        String key = expression.get("key").string().intern();
        List<String> values =
                expression.get("values").listOrEmpty(each -> each.string().intern());
        JsonField operator = expression.get("operator");
        Operator read = switch (stringOrEmpty(operator)) {
            case "In" -> Operator.IN;
            case "NotIn" -> Operator.NOT_IN;
            case "Exists" -> Operator.EXISTS;
            case "DoesNotExist" -> Operator.DOES_NOT_EXIST;
            default -> throw operator.wrong("In, NotIn, Exists or DoesNotExist");
        };
        boolean listed = read == Operator.IN || read == Operator.NOT_IN;
        if (listed == values.isEmpty()) {
            throw expression
                    .get("values")
                    .invalid(
                            listed
                                    ? "must have at least one value for " + stringOrEmpty(operator)
                                    : "must be empty for " + stringOrEmpty(operator));
        }
        return new Requirement(key, read, values);
    }

    private static PolicyRule.Ports ports(JsonField entry) {
        entry.rejectUnknown(Set.of("protocol", "port", "endPort"));
        JsonField named = entry.get("protocol");
        Protocol protocol = named.isMissing()
                ? Protocol.TCP
                : Protocol.parse(stringOrEmpty(named)).orElseThrow(() -> named.wrong("TCP, UDP or SCTP"));
        JsonField port = entry.get("port");
        JsonField end = entry.get("endPort");
        if (port.isMissing() || port.isString()) {
            if (!end.isMissing()) {
                throw end.invalid("requires a numeric port");
            }
            return port.isMissing()
                    ? PolicyRule.PortRange.all(protocol)
                    : new PolicyRule.NamedPort(new PortName(protocol, name(port)));
        }
        int first = number(port);
        int last = end.isMissing() ? first : number(end);
        if (last < first) {
            throw end.invalid("is " + last + ", which is below the port " + first);
        }
        return new PolicyRule.PortRange(protocol, first, last);
    }

    private static String name(JsonField port) {
        String name = port.string();
        if (!PORT_NAME.matcher(name).matches()) {
            throw port.wrong(
                    name.chars().allMatch(Character::isDigit)
                            ? "a name; write a number without quotes"
                            : "the name of a port: at most 15 of a-z, 0-9 and single hyphens, with a letter");
        }
        return name.intern();
    }

    static int number(JsonField port) {
        int number = port.isInt() ? port.intValue() : -1;
        if (number < 1 || number > PolicyRule.PortRange.LAST) {
            throw port.wrong("a port from 1 to " + PolicyRule.PortRange.LAST);
        }
        return number;
    }

    private void report(JsonFieldException failure, String consequence) {
        if (problems.size() < MAX_PROBLEMS) {
            problems.add(new PolicyError(name, failure.path(), failure.problem() + consequence));
        }
    }
}
