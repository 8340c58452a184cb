package io.fastdp.cni;

import com.google.common.primitives.Ints;
import io.fastdp.cni.CniException.Code;
import io.fastdp.controller.attach.InterfaceRequest;
import io.fastdp.controller.attach.NamespaceRef;
import io.fastdp.controller.attach.PodRef;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One invocation of the CNI plugin by a container runtime: its {@code CNI_*} environment variables and its standard
 * input, as forwarded by {@code fastdp-cni}. Immutable.
 *
 * @param variables the environment variables, by name
 * @param input the network configuration, as text
 */
record CniRequest(Map<String, String> variables, String input) {
    /** The first line of a request from {@code fastdp-cni}, which includes the protocol version. */
    static final String HEADER = "fastdp-cni 1\n";

    /** A valid name of a container or network. */
    static final Pattern NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9_.\\-]*");

    /** The name of a pod's primary interface. Secondary ones may be on this network or on others. */
    private static final String PRIMARY_INTERFACE = "eth0";

    private static final int MAX_CONTAINER_ID_LENGTH = 200;
    private static final int MAX_VARIABLES = 64;

    CniRequest {
        variables = Map.copyOf(variables);
    }

    /** Parses the header line, NUL-terminated {@code NAME=VALUE} pairs, one more NUL, and the standard input. */
    static CniRequest parse(byte[] message) throws CniException {
        String text = decode(message);
        if (!text.startsWith(HEADER)) {
            throw new CniException(
                    Code.OTHER,
                    "the request does not start with \"" + HEADER.strip() + "\"; the CNI executable may be"
                            + " from another version: run 'fastdp setup-cni' again");
        }
        Map<String, String> variables = new TreeMap<>();
        int start = HEADER.length();
        for (int end = text.indexOf('\0', start); end != start; end = text.indexOf('\0', start)) {
            if (end < 0 || variables.size() == MAX_VARIABLES) {
                throw new CniException(
                        Code.INVALID_ENVIRONMENT, "the request's environment is unterminated or too long");
            }
            int equals = text.indexOf('=', start);
            if (equals < 0 || equals > end) {
                throw new CniException(
                        Code.INVALID_ENVIRONMENT, "the request's environment has an entry without \"=\"");
            }
            variables.put(text.substring(start, equals), text.substring(equals + 1, end));
            start = end + 1;
        }
        return new CniRequest(variables, text.substring(start + 1));
    }

    private static String decode(byte[] message) throws CniException {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(message))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new CniException(Code.DECODING_FAILED, "the request is not valid UTF-8", e);
        }
    }

    CniCommand command() throws CniException {
        String text = required("CNI_COMMAND");
        return CniCommand.named(text)
                .orElseThrow(() -> new CniException(Code.INVALID_ENVIRONMENT, "unknown CNI_COMMAND: " + text));
    }

    /** Tolerates an unknown command, so that its error can be sent in the configuration's version. */
    boolean is(CniCommand command) throws CniException {
        return CniCommand.named(required("CNI_COMMAND")).equals(Optional.of(command));
    }

    /** The value of {@code CNI_IFNAME}, which may be invalid or empty. */
    String uncheckedInterfaceName() {
        return variables.getOrDefault("CNI_IFNAME", "");
    }

    /** Returns the IPAM identifier under which this interface's addresses are allocated. */
    String identifier() throws CniException {
        boolean named = !uncheckedInterfaceName().isEmpty();
        return identifier(container(), named ? interfaceName() : PRIMARY_INTERFACE);
    }

    /**
     * Returns the IPAM identifier for an interface that another CNI plugin creates. It contains the network's
     * name, so that a GC for one network keeps the addresses of others.
     */
    static String identifier(String interfaceOfContainer, NetworkConfig network) {
        return interfaceOfContainer + "@" + network.name();
    }

    /** Returns an interface's IPAM identifier. For the primary interface it is the container id, as in Weave Net. */
    static String identifier(String container, String interfaceName) {
        return interfaceName.equals(PRIMARY_INTERFACE) ? container : container + ":" + interfaceName;
    }

    /** The container's id. */
    String container() throws CniException {
        String id = required("CNI_CONTAINERID");
        if (id.length() > MAX_CONTAINER_ID_LENGTH || !NAME.matcher(id).matches()) {
            throw new CniException(
                    Code.INVALID_ENVIRONMENT,
                    "CNI_CONTAINERID is not a valid container id: use letters, digits, '_', '.' and '-', at most "
                            + MAX_CONTAINER_ID_LENGTH);
        }
        return id;
    }

    String interfaceName() throws CniException {
        String name = required("CNI_IFNAME");
        if (!InterfaceRequest.isInterfaceName(name) || name.equals(".") || name.equals("..") || name.contains(":")) {
            throw new CniException(
                    Code.INVALID_ENVIRONMENT,
                    "CNI_IFNAME is not a valid interface name: use at most 15 visible characters, no '/' and no ':'");
        }
        return name;
    }

    /** The pod's namespace; may be missing in a DEL, if it was already removed. */
    Optional<NamespaceRef> namespace() throws CniException {
        String path = variables.getOrDefault("CNI_NETNS", "");
        if (path.isEmpty()) {
            return Optional.empty();
        }
        if (!path.startsWith("/")) {
            throw new CniException(Code.INVALID_ENVIRONMENT, "CNI_NETNS is not an absolute path: " + path);
        }
        return Optional.of(NamespaceRef.parse(path));
    }

    NamespaceRef requiredNamespace() throws CniException {
        return namespace().orElseThrow(() -> new CniException(Code.INVALID_ENVIRONMENT, "CNI_NETNS is missing"));
    }

    /** The time for an ADD. It ends before {@code fastdp-cni} gives up, so that the runtime learns the reason. */
    Duration timeout() {
        return Optional.ofNullable(Ints.tryParse(variables.getOrDefault("FASTDP_CNI_TIMEOUT", "")))
                .map(seconds -> Duration.ofSeconds(seconds).multipliedBy(9).dividedBy(10))
                .filter(time -> time.compareTo(CniFutures.TIMEOUT) < 0)
                .orElse(CniFutures.TIMEOUT);
    }

    /** Whether the executable was invoked as {@code weave-ipam}, which only allocates addresses. */
    boolean isIpamOnly() {
        return variables.getOrDefault("PROGRAM", "").equals("weave-ipam");
    }

    /** Returns the addresses requested by {@code IP} in {@code CNI_ARGS}. Multus separates them by commas. */
    List<String> requestedAddresses() {
        return arguments("IP").flatMap(list -> Stream.of(list.split(","))).toList();
    }

    /** Returns the MAC address requested by {@code MAC} in {@code CNI_ARGS}. */
    Optional<String> mac() {
        return arguments("MAC").findFirst();
    }

    /** Returns the pod that {@code CNI_ARGS} names; empty outside Kubernetes. */
    Optional<PodRef> pod() {
        String namespace = argument("K8S_POD_NAMESPACE");
        String name = argument("K8S_POD_NAME");
        return namespace.isEmpty() || name.isEmpty()
                ? Optional.empty()
                : Optional.of(new PodRef(namespace, name, argument("K8S_POD_UID")));
    }

    private String argument(String name) {
        return arguments(name).findFirst().orElse("");
    }

    private Stream<String> arguments(String name) {
        return Stream.of(variables.getOrDefault("CNI_ARGS", "").split(";"))
                .filter(argument -> argument.startsWith(name + "="))
                .map(argument -> argument.substring(name.length() + 1))
                .filter(value -> !value.isEmpty());
    }

    /** Whether {@code fastdp-cni} has already run the delegated IPAM plugin. */
    boolean hasIpamResult() {
        return variables.containsKey("IPAM_RESULT");
    }

    /** Returns the delegated IPAM plugin's output; empty if none was run. Throws if that plugin failed. */
    Optional<String> ipamResult() throws CniException {
        Optional<String> result = Optional.ofNullable(variables.get("IPAM_RESULT"));
        String status = variables.getOrDefault("IPAM_STATUS", "0");
        if (result.isPresent() && !status.equals("0")) {
            String what = is(CniCommand.ADD) ? "IPAM plugin failed to allocate IP address" : "IPAM plugin failed";
            throw new CniException(Code.OTHER, what, "exit " + status + ": " + result.get());
        }
        return result;
    }

    private String required(String name) throws CniException {
        String value = variables.getOrDefault(name, "");
        if (value.isEmpty()) {
            throw new CniException(Code.INVALID_ENVIRONMENT, name + " is missing");
        }
        return value;
    }
}
