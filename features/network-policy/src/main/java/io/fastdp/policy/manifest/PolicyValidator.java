package io.fastdp.policy.manifest;

import io.fastdp.base.json.Json;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonFieldException;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.policy.model.AddressParser;
import io.fastdp.policy.model.NetworkPolicy;
import io.fastdp.policy.model.PolicyError;
import io.fastdp.policy.model.PolicyReader;
import io.fastdp.policy.model.PolicyType;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The checks of the Kubernetes API server that {@link PolicyReader} leaves out, because it must enforce whatever a
 * cluster of any version has stored. Stateless.
 */
final class PolicyValidator {
    private static final String DNS_LABEL = "[a-z0-9]([-a-z0-9]*[a-z0-9])?";
    private static final String DNS_NAME = "(?=[^/]{1,253}(/|$))" + DNS_LABEL + "(\\." + DNS_LABEL + ")*";
    private static final String WORD = "[A-Za-z0-9]([-\\w.]{0,61}[A-Za-z0-9])?";
    private static final String WORD_RULE = "at most 63 of A-Z, a-z, 0-9 and inner '-', '_' and '.'";

    private static final Pattern NAME = Pattern.compile(DNS_NAME);
    private static final Pattern NAMESPACE = Pattern.compile("(?=.{0,63}$)(" + DNS_LABEL + ")?");
    private static final Pattern KEY = Pattern.compile("(" + DNS_NAME + "/)?" + WORD);
    private static final Pattern VALUE = Pattern.compile("(" + WORD + ")?");

    private static final Set<String> METADATA = Set.of(
            "name",
            "generateName",
            "namespace",
            "selfLink",
            "uid",
            "resourceVersion",
            "generation",
            "creationTimestamp",
            "deletionTimestamp",
            "deletionGracePeriodSeconds",
            "labels",
            "annotations",
            "ownerReferences",
            "finalizers",
            "managedFields");

    /** The limit of a cluster policy on its rules of one direction, and on each list in a rule. */
    private static final int MAX_ITEMS = 25;

    private static final int MAX_RULE_NAME = 100;

    private PolicyValidator() {}

    /**
     * Checks a policy in which the reader has found no error.
     *
     * @throws JsonFieldException for the first field that the API server would refuse
     */
    static void validate(JsonField policy, NetworkPolicy read) {
        policy.rejectUnknown(Set.of("apiVersion", "kind", "metadata", "spec"));
        metadata(policy.get("metadata"));
        JsonField spec = policy.get("spec");
        if (spec.isMissing()) {
            return;
        }
        spec.rejectUnknown(Set.of("podSelector", "policyTypes", "ingress", "egress"));
        if (spec.get("policyTypes").listOrEmpty().size() > 2) {
            throw spec.get("policyTypes").invalid("has more than two entries");
        }
        if (Stream.of(PolicyType.values()).anyMatch(type -> read.rules(type).isEmpty() && spec.has(type.toString()))) {
            rulesOfBothDirections(policy);
        }
        selector(spec.get("podSelector"));
        for (JsonField rule : spec.get("ingress").listOrEmpty()) {
            rule.get("from").listOrEmpty().forEach(PolicyValidator::peer);
        }
        for (JsonField rule : spec.get("egress").listOrEmpty()) {
            rule.get("to").listOrEmpty().forEach(PolicyValidator::peer);
        }
    }

    /**
     * The same for a cluster policy.
     *
     * @param isReadable whether the reader has found no error in it; otherwise the agent reports those errors first
     */
    static void validateClusterPolicy(JsonField policy, boolean isReadable) {
        policy.rejectUnknown(Set.of("apiVersion", "kind", "metadata", "spec", "status"));
        metadata(policy.get("metadata"));
        JsonField spec = policy.get("spec");
        spec.rejectUnknown(Set.of("tier", "priority", "subject", "ingress", "egress"));
        if (isReadable) {
            requirePodSelector(spec.get("subject"));
            limited(spec.get("ingress")).forEach(rule -> clusterRule(rule, "from"));
            limited(spec.get("egress")).forEach(rule -> clusterRule(rule, "to"));
        }
    }

    private static void clusterRule(JsonField rule, String peers) {
        if (rule.get("name").optional(JsonField::string).orElse("").length() > MAX_RULE_NAME) {
            throw rule.get("name").invalid("is longer than " + MAX_RULE_NAME + " characters");
        }
        boolean onlyPods = true;
        for (JsonField peer : limited(rule.get(peers))) {
            requirePodSelector(peer);
            limited(peer.get("networks"));
            limited(peer.get("domainNames"));
            onlyPods &= peer.has("pods") || peer.has("namespaces");
        }
        if (rule.has("protocols") && rule.get("protocols").list().isEmpty()) {
            throw rule.get("protocols").invalid("is empty: leave it out to match all traffic");
        }
        for (JsonField entry : limited(rule.get("protocols"))) {
            if (!entry.has("destinationNamedPort")) {
                portNumbers(entry.get(entry.keys().get(0)).get("destinationPort"));
            } else if (!onlyPods) {
                throw entry.invalid("has a named port, which only pods and namespaces have");
            }
        }
    }

    private static void portNumbers(JsonField port) {
        if (port.isMissing()) {
            throw port.invalid("is missing: for all ports, write a range from 1 to 65535");
        }
        JsonField range = port.get("range");
        if (!range.isMissing()
                && range.get("start").intValue() == range.get("end").intValue()) {
            throw range.invalid("has one port: write it as a number");
        }
    }

    private static void requirePodSelector(JsonField parent) {
        JsonField pods = parent.get("pods");
        if (!pods.isMissing() && !pods.has("podSelector")) {
            throw pods.get("podSelector").invalid("is missing: write {} for all pods");
        }
    }

    private static List<JsonField> limited(JsonField list) {
        if (list.listOrEmpty().size() > MAX_ITEMS) {
            throw list.invalid("has more than " + MAX_ITEMS + " entries");
        }
        return list.listOrEmpty();
    }

    /** Rules must be valid even if {@code policyTypes} does not list their direction. */
    private static void rulesOfBothDirections(JsonField policy) {
        JsonField spec = policy.get("spec").with("policyTypes", Json.NULL);
        List<PolicyError> errors =
                PolicyReader.read(policy.with("spec", spec.value()).members()).problems();
        if (!errors.isEmpty()) {
            throw policy.get(errors.get(0).field()).invalid(errors.get(0).text());
        }
    }

    private static void metadata(JsonField metadata) {
        metadata.rejectUnknown(METADATA);
        require(metadata.get("name"), NAME, "a name: at most 253 of a-z, 0-9 and inner '-' and '.'");
        if (metadata.has("namespace")) {
            require(metadata.get("namespace"), NAMESPACE, "a namespace: at most 63 of a-z, 0-9 and inner '-'");
        }
        metadata.get("generation").optional(JsonField::longValue);
        metadata.get("resourceVersion").optional(JsonField::string);
        metadata.get("finalizers").listOrEmpty(JsonField::string);
        metadata.get("ownerReferences").listOrEmpty(JsonField::members);
        labels(metadata.get("labels"));
        JsonField annotations = metadata.get("annotations");
        for (String key : annotations.keys()) {
            key(annotations, key.toLowerCase(Locale.ROOT));
            if (!annotations.get(key).isString()) {
                throw annotations.get(key).wrong("a string: put it in quotes");
            }
        }
    }

    private static void peer(JsonField peer) {
        selector(peer.get("podSelector"));
        selector(peer.get("namespaceSelector"));
        JsonField block = peer.get("ipBlock");
        for (JsonField except : block.get("except").listOrEmpty()) {
            IpPrefix outer = AddressParser.prefix(block.get("cidr").string()).orElseThrow();
            IpPrefix inner = AddressParser.prefix(except.string()).orElseThrow();
            if (!outer.contains(inner.address()) || inner.length() <= outer.length()) {
                throw except.wrong("a smaller network inside " + outer);
            }
        }
    }

    private static void selector(JsonField selector) {
        labels(selector.get("matchLabels"));
        for (JsonField expression : selector.get("matchExpressions").listOrEmpty()) {
            key(expression, expression.get("key").string());
            expression.get("values").listOrEmpty().forEach(PolicyValidator::value);
        }
    }

    private static void labels(JsonField labels) {
        for (String key : labels.keys()) {
            key(labels, key);
            value(labels.get(key));
        }
    }

    private static void key(JsonField parent, String key) {
        if (!KEY.matcher(key).matches()) {
            throw parent.invalid("has the invalid key \"" + key
                    + "\": write an optional prefix such as example.com/, and " + WORD_RULE);
        }
    }

    private static void value(JsonField value) {
        require(value, VALUE, "a label value: " + WORD_RULE);
    }

    private static void require(JsonField field, Pattern syntax, String expected) {
        if (!syntax.matcher(field.string()).matches()) {
            throw field.wrong(expected);
        }
    }
}
