package io.fastdp.cni;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import io.fastdp.base.json.Json;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.cni.CniException.Code;
import io.fastdp.controller.attach.PodRoute;
import io.fastdp.ipam.address.Cidr;
import java.io.IOException;
import java.net.Inet4Address;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * The parsed CNI network configuration of type {@code weave-net}, including the fields that the container runtime adds
 * to it. Immutable.
 *
 * @param version the CNI specification version
 * @param name the network's name; the CNI command GC removes only attachments of this network
 * @param bridge the bridge to which pods are attached; empty for the agent's bridge
 * @param mtu the MTU of pod interfaces; empty for the bridge's MTU
 * @param hairpin whether the pod's bridge port is in hairpin mode, so that the bridge may send the pod's own frames
 *     back to it
 * @param multicastRoute whether a pod on a secondary network gets the routes for multicast groups
 * @param ipam the address allocation settings
 * @param requestedAddresses the addresses requested for the pod, as text; empty for any address
 * @param mac the requested MAC address, not validated here so that an invalid one does not fail a DEL
 * @param dns the DNS settings, which are copied into the result
 * @param previous the {@code prevResult} field
 * @param validAttachments for the command GC, the identifiers of the pod attachments that still exist; empty if the
 *     field is missing
 */
record NetworkConfig(
        CniVersion version,
        String name,
        Optional<String> bridge,
        OptionalInt mtu,
        boolean hairpin,
        boolean multicastRoute,
        Ipam ipam,
        ImmutableList<String> requestedAddresses,
        Optional<String> mac,
        Map<String, Object> dns,
        Optional<PreviousResult> previous,
        Optional<ImmutableSet<String>> validAttachments) {

    private static final String VALID_ATTACHMENTS = "cni.dev/valid-attachments";
    static final String WEAVE_IPAM = "weave-ipam";
    /** The {@code ipam.type} of an interface without an address. */
    private static final String NO_IPAM = "none";

    private static final ImmutableSet<String> IPAM_ONLY_FIELDS = ImmutableSet.of(
            "cniVersion", "name", "ipam", "runtimeConfig", "args", "dns", "prevResult", VALID_ATTACHMENTS);
    private static final int MIN_MTU = 576;
    private static final int MAX_MTU = 65535;

    /**
     * The {@code ipam} section of the configuration.
     *
     * @param isOff whether the interface gets no address
     * @param delegate the IPAM plugin that allocates the addresses; empty if the agent does
     * @param subnet the subnet to allocate from; empty for the default subnet
     * @param gateway the next hop of the routes; empty for the bridge's address
     * @param routes the pod's routes; empty for a default route
     */
    record Ipam(
            boolean isOff,
            Optional<String> delegate,
            Optional<Cidr> subnet,
            Optional<Inet4Address> gateway,
            Optional<ImmutableList<PodRoute>> routes) {
        /** The plugins that are known not to use the interface, whose MAC address can thus be derived from their result. */
        private static final ImmutableSet<String> INDEPENDENT = ImmutableSet.of("host-local", "static", "whereabouts");

        /** Whether the interface must be up while the delegated plugin runs, as it must for {@code dhcp}. */
        boolean needsInterface() {
            return delegate.isPresent() && !INDEPENDENT.contains(delegate.get());
        }
    }

    /** Replaces an unreadable configuration; sufficient to remove a container by its id. */
    static final NetworkConfig UNREADABLE = new NetworkConfig(
            CniVersion.newest(),
            "",
            Optional.empty(),
            OptionalInt.empty(),
            true,
            true,
            new Ipam(false, Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty()),
            ImmutableList.of(),
            Optional.empty(),
            Map.of(),
            Optional.empty(),
            Optional.empty());

    /**
     * Parses the standard input of a CNI call.
     *
     * @param ipamOnly whether only addresses are requested; other fields are then meant for the calling plugin
     */
    static NetworkConfig parse(String input, boolean ipamOnly) throws CniException {
        JsonField root = object("the network configuration", input);
        if (ipamOnly) {
            root = JsonField.root(Maps.filterKeys(root.members(), IPAM_ONLY_FIELDS::contains));
        }
        CniVersion version = version(root);
        try {
            rejectIfSet(root, "isGateway", "Gateway functionality not supported");
            rejectIfSet(root, "ipMasq", "IP Masquerading functionality not supported");
            JsonField previous = root.get("prevResult");
            return new NetworkConfig(
                    version,
                    name(root),
                    text(root, "bridge"),
                    mtu(root),
                    flag(root, "hairpinMode", true),
                    flag(root, "multicastRoute", true),
                    ipam(root.get("ipam")),
                    requestedAddresses(root),
                    mac(root),
                    dns(root),
                    previous.isObject() ? Optional.of(PreviousResult.of(previous)) : Optional.empty(),
                    validAttachments(root));
        } catch (IllegalArgumentException e) {
            throw new CniException(Code.INVALID_CONFIGURATION, "invalid network configuration: " + e.getMessage(), e);
        }
    }

    /** Parses the output of a delegated IPAM plugin. */
    static CniResult result(String output) throws CniException {
        JsonField root = object("the IPAM plugin's output", output);
        try {
            return CniResult.read(root);
        } catch (IllegalArgumentException e) {
            throw new CniException(
                    Code.OTHER, "Received no usable result from IPAM plugin", String.valueOf(e.getMessage()));
        }
    }

    static JsonField object(String what, String text) throws CniException {
        JsonField root;
        try {
            root = JsonField.root(Json.readStrict(text));
        } catch (IOException e) {
            throw new CniException(Code.DECODING_FAILED, what + " is not valid JSON: " + e.getMessage(), e);
        }
        if (!root.isObject()) {
            throw new CniException(Code.DECODING_FAILED, what + " is not a JSON object");
        }
        return root;
    }

    /** Returns the {@code dns} object of a configuration or result, which is passed on unchanged. */
    static Map<String, Object> dns(JsonField parent) {
        return parent.get("dns").isObject() ? parent.get("dns").members() : Map.of();
    }

    /** Returns the elements of a list, or the values of an object. Anything else has none, so it cannot fail a DEL. */
    static List<JsonField> elements(JsonField field) {
        if (field.isObject()) {
            return field.keys().stream().map(field::get).toList();
        }
        return field.isList() ? field.list() : List.of();
    }

    /** Returns a value of any type as text: a string as it is, a missing one as empty, and anything else as JSON. */
    private static String asText(JsonField field) {
        if (field.isMissing()) {
            return "";
        }
        return field.isString() ? field.string() : JsonWriter.compact(field.value());
    }

    private static String name(JsonField root) {
        String name = text(root, "name").orElseThrow(() -> new IllegalArgumentException("name is missing"));
        if (!CniRequest.NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "name \"" + name + "\" may only contain letters, digits, '_', '.' and '-'");
        }
        return name;
    }

    /** The configured version; 0.1.0 if missing, as the specification defines. */
    private static CniVersion version(JsonField root) throws CniException {
        String text = asText(root.get("cniVersion"));
        return CniVersion.of(text.isEmpty() ? "0.1.0" : text)
                .orElseThrow(() -> new CniException(
                        Code.INCOMPATIBLE_VERSION,
                        "incompatible CNI versions",
                        "config is \"" + text + "\", plugin supports "
                                + CniVersion.texts().stream()
                                        .map(version -> '"' + version + '"')
                                        .toList()
                                        .toString()
                                        .replace(",", "")));
    }

    /** Requests of the runtime take precedence over those of the configuration. */
    private static ImmutableList<String> requestedAddresses(JsonField root) {
        for (JsonField ips : List.of(
                root.get("runtimeConfig").get("ips"),
                root.get("args").get("cni").get("ips"),
                root.get("ipam").get("ips"))) {
            List<JsonField> requested = elements(ips);
            if (!requested.isEmpty()) {
                return requested.stream().map(NetworkConfig::asText).collect(ImmutableList.toImmutableList());
            }
        }
        return ImmutableList.of();
    }

    private static Optional<String> mac(JsonField root) {
        return Stream.of(
                        root.get("runtimeConfig").get("mac"),
                        root.get("args").get("cni").get("mac"))
                .map(NetworkConfig::asText)
                .filter(text -> !text.isEmpty())
                .findFirst();
    }

    private static Ipam ipam(JsonField ipam) {
        Optional<String> type = text(ipam, "type").filter(name -> !name.equals(WEAVE_IPAM));
        if (type.isPresent() && type.get().contains("/")) {
            throw new IllegalArgumentException("ipam.type \"" + type.get() + "\" is not a valid plugin name");
        }
        JsonField routes = ipam.get("routes");
        return new Ipam(
                type.equals(Optional.of(NO_IPAM)),
                type.filter(name -> !name.equals(NO_IPAM)),
                text(ipam, "subnet").map(Cidr::parse),
                text(ipam, "gateway").map(Cidr::parseAddress),
                routes.isList() ? Optional.of(CniResult.routes(routes)) : Optional.empty());
    }

    private static OptionalInt mtu(JsonField root) {
        JsonField mtu = root.get("mtu");
        if (mtu.isMissing() || (mtu.isInt() && mtu.intValue() == 0)) {
            return OptionalInt.empty();
        }
        if (!mtu.isInt() || mtu.intValue() < MIN_MTU || mtu.intValue() > MAX_MTU) {
            throw mtu.invalid(
                    "must be 0 or " + MIN_MTU + " to " + MAX_MTU + ", not " + JsonWriter.compact(mtu.value()));
        }
        return OptionalInt.of(mtu.intValue());
    }

    private static void rejectIfSet(JsonField root, String name, String message) throws CniException {
        if (flag(root, name, false)) {
            throw new CniException(Code.UNSUPPORTED_FIELD, message + ": " + name + " is true");
        }
    }

    private static boolean flag(JsonField parent, String name, boolean defaultValue) {
        return parent.get(name).optional(JsonField::booleanValue).orElse(defaultValue);
    }

    /** Empty if the field is missing or blank. */
    static Optional<String> text(JsonField parent, String name) {
        return parent.get(name).optional(JsonField::string).filter(text -> !text.isEmpty());
    }

    /** Empty if the field is absent; null counts as an empty list, as the specification's library writes it. */
    private static Optional<ImmutableSet<String>> validAttachments(JsonField root) {
        JsonField attachments = root.get(VALID_ATTACHMENTS);
        if (!root.has(VALID_ATTACHMENTS) || !(attachments.isList() || attachments.isMissing())) {
            return Optional.empty();
        }
        ImmutableSet.Builder<String> identifiers = ImmutableSet.builder();
        for (JsonField attachment : attachments.listOrEmpty()) {
            identifiers.add(CniRequest.identifier(
                    attachmentField(attachment, "containerID"), attachmentField(attachment, "ifname")));
        }
        return Optional.of(identifiers.build());
    }

    private static String attachmentField(JsonField attachment, String name) {
        return text(attachment, name).orElseThrow(() -> new IllegalArgumentException("an attachment has no " + name));
    }

    /** Only the agent's own bridge is supported. */
    void requireBridge(String ours) throws CniException {
        String wanted = bridge.orElse(ours);
        if (!wanted.equals(ours)) {
            throw new CniException(
                    Code.INVALID_CONFIGURATION, "bridge \"" + wanted + "\" not present; did you launch weave?");
        }
    }
}
