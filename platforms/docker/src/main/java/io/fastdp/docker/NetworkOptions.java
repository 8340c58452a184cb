package io.fastdp.docker;

import com.google.common.collect.Sets;
import com.google.common.primitives.Ints;
import io.fastdp.base.file.IoReason;
import io.fastdp.base.file.StateFile;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.base.log.LogMessageFormatter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The options of this host's Docker networks ({@code --opt}). Docker sends them only when it creates a network, and cannot be
 * asked while it starts containers after a reboot, so a file keeps those that concern interfaces. Thread-safe.
 */
final class NetworkOptions {
    private static final String MTU = "com.docker.network.driver.mtu";
    private static final String MULTICAST = "works.weave.multicast";
    private static final String ENCRYPTED = "encrypted";
    private static final int MIN_MTU = 576;
    private static final Pattern YES = Pattern.compile("(?i)|1|t|true|yes|on");
    private static final Pattern NO = Pattern.compile("(?i)0|f|false|no|off");
    private static final Logger LOG = LoggerFactory.getLogger(NetworkOptions.class);

    private final StateFile file;
    private final boolean multicastByDefault;
    private final boolean hasPassword;
    private final Map<String, Network> byId = new TreeMap<>();

    /** Docker does not list a network while it is creating it, so only these can be known to be removed. */
    private final Set<String> established = new HashSet<>();

    private volatile List<String> problems = List.of();

    private record Network(String id, Optional<Integer> mtu, Optional<Boolean> multicast) implements JsonRecord {}

    private record Content(List<Network> networks) implements JsonRecord {}

    NetworkOptions(Path path, boolean multicastByDefault, boolean hasPassword) {
        this.file = new StateFile(path);
        this.multicastByDefault = multicastByDefault;
        this.hasPassword = hasPassword;
        file.read(bytes -> JsonField.parse(bytes).asLenient(Content.class))
                .ifPresent(content -> content.networks().forEach(each -> byId.put(each.id(), each)));
        established.addAll(byId.keySet());
    }

    /** Refuses the options of a new network if they ask for encryption while it is off. */
    void check(Map<String, String> options) throws IOException {
        if (lacksEncryption(options)) {
            throw new IOException("the option " + ENCRYPTED + " needs a password, and this host's agent has none:"
                    + " give all agents one (docs/operate/password.md), or omit the option");
        }
    }

    private boolean lacksEncryption(Map<String, String> options) {
        return !hasPassword
                && !NO.matcher(options.getOrDefault(ENCRYPTED, "no").strip()).matches();
    }

    synchronized void created(String id, Map<String, String> options) {
        Optional<Integer> mtu = read(
                options,
                MTU,
                "a number from " + MIN_MTU + " on",
                text -> Optional.ofNullable(Ints.tryParse(text)).filter(value -> value >= MIN_MTU));
        Optional<Boolean> multicast = read(options, MULTICAST, "true or false", NetworkOptions::parseSwitch);
        if (mtu.isPresent() || multicast.isPresent()) {
            byId.put(id, new Network(id, mtu, multicast));
            save();
        }
        Sets.difference(options.keySet(), Set.of(MTU, MULTICAST, ENCRYPTED))
                .forEach(key -> LOG.warn(
                        "The option {} of a new Docker network has no effect", LogMessageFormatter.singleLine(key)));
    }

    private static <T> Optional<T> read(
            Map<String, String> options, String key, String expected, Function<String, Optional<T>> parser) {
        Optional<T> value =
                Optional.ofNullable(options.get(key)).map(String::strip).flatMap(parser);
        if (value.isEmpty() && options.containsKey(key)) {
            LOG.warn("The option {} of a new Docker network is ignored; it must be {}", key, expected);
        }
        return value;
    }

    private static Optional<Boolean> parseSwitch(String text) {
        return Optional.of(YES.matcher(text).matches())
                .filter(yes -> yes || NO.matcher(text).matches());
    }

    /** Forgets the removed networks, and finds those that ask for encryption although it has been turned off. */
    synchronized void listed(List<DockerNetwork> networks) {
        Set<String> ids = networks.stream().map(DockerNetwork::id).collect(Collectors.toSet());
        if (byId.keySet().removeAll(Sets.difference(established, ids))) {
            save();
        }
        established.clear();
        established.addAll(ids);
        List<String> found = networks.stream()
                .filter(each -> each.isOurs() && lacksEncryption(each.options()))
                .map(each -> "Docker network " + LogMessageFormatter.singleLine(each.name()) + " has the option "
                        + ENCRYPTED
                        + ", but its traffic is not encrypted: give all agents a password (docs/operate/security.md)")
                .sorted()
                .toList();
        found.stream().filter(line -> !problems.contains(line)).forEach(line -> LOG.warn("{}", line));
        problems = found;
    }

    /** Returns one line for each problem, without blocking. */
    List<String> problems() {
        return problems;
    }

    synchronized Optional<Integer> mtu(String id) {
        return Optional.ofNullable(byId.get(id)).flatMap(Network::mtu);
    }

    synchronized boolean hasMulticastRoute(String id) {
        return Optional.ofNullable(byId.get(id)).flatMap(Network::multicast).orElse(multicastByDefault);
    }

    private void save() {
        try {
            file.write((JsonWriter.compact(new Content(List.copyOf(byId.values()))) + "\n")
                    .getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            LOG.warn("Cannot write {}: {}; new networks lose their options at a restart", file.path(), IoReason.of(e));
        }
    }
}
