package io.fastdp.policy.manifest;

import io.fastdp.base.file.IoReason;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonFieldException;
import io.fastdp.base.text.TextDecoder;
import io.fastdp.policy.manifest.ManifestParser.Document;
import io.fastdp.policy.model.ClusterPolicy;
import io.fastdp.policy.model.ClusterPolicyReader;
import io.fastdp.policy.model.IpBlock;
import io.fastdp.policy.model.NetworkPolicy;
import io.fastdp.policy.model.Policy;
import io.fastdp.policy.model.PolicyReader;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The NetworkPolicy and ClusterNetworkPolicy objects of a Kubernetes manifest in YAML or JSON, which {@code fastdp policy} evaluates before they
 * are applied. Immutable.
 *
 * @param policies JSON trees with the name, namespace and spec of each policy
 * @param parsed the same policies as the agent reads them
 * @param skipped the kind and name of every other object in the file
 * @param warnings the parts of the file that silently have no effect, each with its line
 */
public record PolicyFile(
        List<Map<String, Object>> policies, List<Policy> parsed, List<String> skipped, List<String> warnings) {
    private static final String STANDARD_INPUT = "-";
    private static final int MAX_FILE_SIZE = 16 << 20;
    private static final int MAX_DEPTH = 100;
    /** The limit on values in all policies, after YAML aliases are expanded. */
    private static final int MAX_VALUES = 1_000_000;

    private static final char ZERO_WIDTH_SPACE = 0x200B;

    private static final String KIND = "NetworkPolicy";
    private static final Pattern SIMILAR_KIND = Pattern.compile("(?i)network.?polic(y|ies)|netpol");
    private static final String VERSION = "networking.k8s.io/v1";
    /** Custom resources have a dot in their group, and some network plugins call theirs NetworkPolicy too. */
    private static final Pattern CUSTOM_VERSION =
            Pattern.compile("(?!network(ing)?\\.k8s\\.io/)[a-z0-9-]+\\.[a-z0-9.-]+/\\w+");

    /** The namespaces that the policies concern; empty for all, if there is a cluster policy. */
    public List<String> namespaces() {
        List<String> all =
                parsed.stream().map(each -> each.name().namespace()).distinct().toList();
        return all.contains("") ? List.of() : all;
    }

    /**
     * Reads a manifest.
     *
     * @param name the file name; {@code -} is standard input
     * @param namespace the default namespace
     * @throws IOException with the file name, the line if known, and the error
     */
    public static PolicyFile read(String name, InputStream standardInput, String namespace) throws IOException {
        String shown = name.equals(STANDARD_INPUT) ? "standard input" : name;
        String text;
        try {
            text = name.equals(STANDARD_INPUT) ? text(standardInput) : text(name);
        } catch (IOException e) {
            throw new IOException("cannot read " + shown + ": " + IoReason.of(e), e);
        }
        List<String> warnings = new ArrayList<>();
        Consumer<String> warn = warning -> warnings.add(shown + ":" + warning);
        Optional<String> oddSpace = oddSpace(text);
        oddSpace.ifPresent(warn);
        PolicyCollector collector = new PolicyCollector(namespace, warn);
        try {
            for (Document document : ManifestParser.read(text, warn)) {
                collector.object(document.value(), document.line(), "", "", 0);
            }
        } catch (IOException e) {
            boolean isTemplate = text.contains("{{");
            throw new IOException(
                    shown + ":" + e.getMessage()
                            + oddSpace.map(line -> ". Line " + line).orElse("")
                            + (isTemplate ? ". For a Helm template, pass the output of 'helm template'" : ""),
                    e);
        }
        return new PolicyFile(collector.policies, collector.parsed, collector.skipped, warnings);
    }

    /** Finds the first character outside comments that looks like a space, but is text to YAML. Web pages have such. */
    private static Optional<String> oddSpace(String text) {
        boolean isComment = false;
        for (int i = 0; i < text.length(); i++) {
            char each = text.charAt(i);
            isComment = each == '#' || (isComment && each != '\n' && each != '\r');
            if (each > '~'
                    && !isComment
                    && (Character.getType(each) == Character.SPACE_SEPARATOR || each == ZERO_WIDTH_SPACE)) {
                return Optional.of(
                        "%d: there is a no-break or invisible space (U+%04X), which YAML takes for text: replace it with a plain space"
                                .formatted(text.substring(0, i + 1).lines().count(), (int) each));
            }
        }
        return Optional.empty();
    }

    private static String text(String file) throws IOException {
        try (InputStream in = Files.newInputStream(Path.of(file))) {
            return text(in);
        }
    }

    private static String text(InputStream in) throws IOException {
        byte[] octets = in.readNBytes(MAX_FILE_SIZE + 1);
        if (octets.length > MAX_FILE_SIZE) {
            throw new IOException("it is larger than " + (MAX_FILE_SIZE >> 20) + " MB");
        }
        return TextDecoder.decode(octets);
    }

    /** Collects the objects of one file. Confined to one thread. */
    private static final class PolicyCollector {
        private final String namespace;
        private final List<Map<String, Object>> policies = new ArrayList<>();
        private final List<Policy> parsed = new ArrayList<>();
        private final List<String> skipped = new ArrayList<>();
        private final Consumer<String> warnings;
        private int values;

        PolicyCollector(String namespace, Consumer<String> warnings) {
            this.warnings = warnings;
            this.namespace = namespace;
        }

        /** The kind and the API version are the defaults for the items of a typed list. */
        void object(@Nullable Object value, int line, String kind, String apiVersion, int depth) throws IOException {
            count(line, depth);
            if (!(value instanceof Map<?, ?> object)) {
                throw new IOException(line + ": expected a Kubernetes object with a kind");
            }
            String own = object.get("kind") instanceof String text ? text : kind;
            String version = object.get("apiVersion") instanceof String text ? text : apiVersion;
            if (own.isEmpty()) {
                throw new IOException(line + ": the object that begins here has no kind");
            }
            if (version.isEmpty()) {
                throw new IOException(line + ": the " + own + " that begins here has no apiVersion");
            }
            if (own.endsWith("List") && object.get("items") instanceof List<?> items) {
                for (Object item : items) {
                    object(item, line, own.substring(0, own.length() - "List".length()), version, depth + 1);
                }
                return;
            }
            Map<?, ?> metadata = object.get("metadata") instanceof Map<?, ?> map ? map : Map.of();
            String name = text(metadata, "name", "", line);
            if (own.equals(ClusterPolicy.KIND) && version.startsWith(ClusterPolicy.GROUP + "/")) {
                addClusterPolicy(object, name, version, line);
                return;
            }
            if (!SIMILAR_KIND.matcher(own).matches()
                    || CUSTOM_VERSION.matcher(version).matches()) {
                skip(own, version, name, line);
                return;
            }
            if (!own.equals(KIND) || !version.equals(VERSION)) {
                throw new IOException(line + ": Kubernetes has no " + own + " in " + version + ": write kind: " + KIND
                        + " and apiVersion: " + VERSION);
            }
            if (name.isEmpty()) {
                throw new IOException(line + ": the " + KIND + " that begins here has no metadata.name");
            }
            addPolicy(object, name, text(metadata, "namespace", namespace, line), line);
        }

        private void skip(String kind, String version, String name, int line) {
            skipped.add(((kind.contains("Polic") ? kind + " of " + version : kind) + " " + name).strip());
            if (kind.endsWith("AdminNetworkPolicy")) {
                warnings.accept(line + ": fastdp does not enforce the " + kind + " " + name + ": rewrite it as a "
                        + ClusterPolicy.KIND);
            }
        }

        private static String text(Map<?, ?> metadata, String field, String otherwise, int line) throws IOException {
            Object value = metadata.get(field);
            if (value instanceof Map<?, ?> || value instanceof List<?>) {
                throw new IOException(
                        line + ": the object that begins here has a metadata." + field + " that is not a string");
            }
            return value == null || value.equals("") ? otherwise : value.toString();
        }

        private void addPolicy(Map<?, ?> object, String name, String of, int line) throws IOException {
            Map<String, Object> policy = new LinkedHashMap<>();
            JsonField whole = JsonField.root(tree(object, "", line, 0));
            JsonField forwarded = whole.get("metadata").get("annotations").get(IpBlock.FORWARDED);
            policy.put(
                    "metadata",
                    forwarded.isString()
                            ? Map.of(
                                    "name",
                                    name,
                                    "namespace",
                                    of,
                                    "annotations",
                                    Map.of(IpBlock.FORWARDED, forwarded.string()))
                            : Map.of("name", name, "namespace", of));
            policy.put("spec", whole.has("spec") ? whole.get("spec").value() : Map.of());
            NetworkPolicy read = PolicyReader.read(policy);
            try {
                // The agent reports the reader's errors itself, together with their effect on connections.
                if (read.problems().isEmpty()) {
                    PolicyValidator.validate(whole, read);
                }
            } catch (JsonFieldException e) {
                throw new IOException(
                        line + ": Kubernetes would refuse the " + KIND + " " + name + ": " + e.getMessage(), e);
            }
            policies.add(policy);
            parsed.add(read);
        }

        private void addClusterPolicy(Map<?, ?> object, String name, String version, int line) throws IOException {
            if (!ClusterPolicy.VERSIONS.contains(version.substring(version.indexOf('/') + 1))) {
                throw new IOException(line + ": there is no " + ClusterPolicy.KIND + " in " + version
                        + ": write apiVersion: " + ClusterPolicy.GROUP + "/" + ClusterPolicy.VERSIONS.get(0));
            }
            JsonField whole = JsonField.root(tree(object, "", line, 0));
            Map<String, Object> policy = Map.of(
                    "kind",
                    ClusterPolicy.KIND,
                    "metadata",
                    Map.of("name", name),
                    "spec",
                    whole.get("spec").value());
            ClusterPolicy read = ClusterPolicyReader.read(policy);
            try {
                PolicyValidator.validateClusterPolicy(whole, read.problems().isEmpty());
            } catch (JsonFieldException e) {
                throw new IOException(
                        line + ": Kubernetes would refuse the " + ClusterPolicy.KIND + " " + name + ": "
                                + e.getMessage(),
                        e);
            }
            policies.add(policy);
            parsed.add(read);
        }

        private void count(int line, int depth) throws IOException {
            if (depth > MAX_DEPTH || ++values > MAX_VALUES) {
                throw new IOException(line + ": the object that begins here is too deep or too large");
            }
        }

        /** Converts the value of a field to a JSON tree. Null fields are omitted, and null items become empty values. */
        private Object tree(Object value, String field, int line, int depth) throws IOException {
            count(line, depth);
            if (value instanceof Map<?, ?> map) {
                Map<String, Object> fields = new LinkedHashMap<>();
                for (Map.Entry<?, ?> each : map.entrySet()) {
                    String key = String.valueOf(each.getKey());
                    if (each.getValue() != null) {
                        fields.put(key, tree(each.getValue(), key, line, depth + 1));
                    }
                }
                return fields;
            }
            if (value instanceof List<?> list) {
                List<Object> items = new ArrayList<>();
                Object empty = field.equals("values") ? "" : Map.of();
                for (Object each : list) {
                    items.add(each == null ? empty : tree(each, field, line, depth + 1));
                }
                return items;
            }
            if (value instanceof Number number && Double.isFinite(number.doubleValue())) {
                // A whole number loses its fraction, as in kubectl.
                return new BigDecimal(BigDecimal.valueOf(number.doubleValue())
                        .stripTrailingZeros()
                        .toPlainString());
            }
            if (field.equals("destinationNamedPort") && value.toString().matches("\\d+")) {
                warnings.accept(line + ": " + field + " \"" + value
                        + "\" is taken for a name, and matches no port: write tcp: {destinationPort: {number: " + value
                        + "}}");
            }
            return value instanceof Boolean ? value : value.toString();
        }
    }
}
