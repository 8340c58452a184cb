package io.fastdp.controller.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Enums;
import com.google.common.base.Splitter;
import com.google.common.collect.Maps;
import io.fastdp.base.file.StateFile;
import io.fastdp.firewall.ExposedAddress;
import io.fastdp.ipam.address.Cidr;
import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Records who has given the bridge each of its addresses, which decides whether other hosts may route through it. The
 * origins have a file of their own, because earlier releases could not read another word in that of the exposed addresses.
 * Not thread-safe.
 */
final class AddressOrigins {
    enum Origin {
        /** The operator has run {@code expose}. */
        OPERATOR,
        /** The agent has assigned the address, because containers need a gateway. */
        GATEWAY,
        /** The address is older than the file, and nothing has shown yet that it is a gateway. */
        UNKNOWN
    }

    private final StateFile file;
    private final Map<Cidr, Origin> origins = new LinkedHashMap<>();
    private boolean isSaved = true;

    AddressOrigins(StateFile file) {
        this.file = file;
    }

    /** Loads the file. An origin that only a later release knows counts as a gateway, which opens nothing. */
    void restore() {
        file.read(AddressOrigins::parse).ifPresent(origins::putAll);
    }

    private static Map<Cidr, Origin> parse(byte[] content) throws IOException {
        Map<Cidr, Origin> read = new LinkedHashMap<>();
        for (String line : new String(content, UTF_8).lines().toList()) {
            try {
                List<String> words = Splitter.on(' ').splitToList(line);
                String word = words.getLast().toUpperCase(Locale.ROOT);
                read.put(
                        Cidr.parse(words.get(0)),
                        Enums.getIfPresent(Origin.class, word).or(Origin.GATEWAY));
            } catch (IllegalArgumentException e) {
                throw new IOException(e.getMessage(), e);
            }
        }
        return read;
    }

    /**
     * Infers the origin of those of these addresses that have none. Only the operator turns masquerading off.
     *
     * @param pluginSubnet the subnet in which the CNI plugin assigns a gateway by default, if it is installed
     */
    void adopt(List<ExposedAddress> exposed, Optional<Cidr> pluginSubnet) {
        for (ExposedAddress each : exposed) {
            Cidr address = each.address();
            if (!origins.containsKey(address)) {
                boolean isOfPlugin = pluginSubnet.map(Cidr::network).equals(Optional.of(address.network()));
                Origin masqueraded = isOfPlugin ? Origin.GATEWAY : Origin.UNKNOWN;
                put(address, each.masquerade() ? masqueraded : Origin.OPERATOR);
            }
        }
    }

    /** Forgets all but these addresses. An earlier release may have hidden the others. */
    void retain(List<ExposedAddress> exposed) {
        isSaved &= !origins.keySet()
                .retainAll(exposed.stream().map(ExposedAddress::address).toList());
    }

    /** Settles the unknown origin of the addresses that containers have as their gateway. */
    void usedAsGateways(Collection<Cidr> addresses) {
        addresses.stream().filter(each -> origins.get(each) == Origin.UNKNOWN).forEach(this::assigned);
    }

    /** Records that the agent needs the address as a gateway. That does not undo the operator's {@code expose}. */
    void assigned(Cidr address) {
        if (origins.get(address) != Origin.OPERATOR) {
            put(address, Origin.GATEWAY);
        }
    }

    void put(Cidr address, Origin origin) {
        isSaved &= origins.put(address, origin) == origin;
    }

    void remove(Cidr address) {
        isSaved &= origins.remove(address) == null;
    }

    /** Returns empty for an address that is only for the host, or that the bridge does not have. */
    Optional<Origin> of(Cidr address) {
        return Optional.ofNullable(origins.get(address));
    }

    List<Cidr> with(Origin... wanted) {
        return List.copyOf(Maps.filterValues(origins, List.of(wanted)::contains).keySet());
    }

    /** Writes the file if something has changed. */
    void save() throws IOException {
        if (!isSaved) {
            file.write(origins.entrySet().stream()
                    .map(each -> each.getKey() + " " + each.getValue().name().toLowerCase(Locale.ROOT) + "\n")
                    .collect(Collectors.joining())
                    .getBytes(UTF_8));
            isSaved = true;
        }
    }
}
