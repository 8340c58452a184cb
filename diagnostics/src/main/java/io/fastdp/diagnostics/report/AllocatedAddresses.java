package io.fastdp.diagnostics.report;

import io.fastdp.base.json.Json;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.ipam.address.Cidr;
import java.io.IOException;
import java.net.Inet4Address;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The IP addresses allocated on this node, as returned by {@code GET /ip}. They are grouped by the identifier under
 * which they were allocated, usually a container id. Immutable.
 *
 * @param byIdentifier the addresses of each identifier; the map is sorted by identifier
 * @param fixed the pods of all nodes that have fixed addresses
 */
public record AllocatedAddresses(
        Map<String, List<Cidr>> byIdentifier, List<FixedAddress> fixed, List<Reserved> reserved) {
    /** The name under which a shared gateway is reserved. */
    private static final String GATEWAY = "fastdp:gateway";

    /** An address that all nodes keep for a name. */
    public record Reserved(String addr, String name) implements JsonRecord {}

    /** A pod's fixed address, with the pod as {@code namespace/name}. */
    public record FixedAddress(String addr, String pod, String node) implements JsonRecord {}

    /**
     * Parses {@code {"owned":[{"containerid":"…","addrs":["…"]}]}}. The document and its lists may be {@code null}.
     *
     * @throws IOException if the response has another form, with a message for the operator
     */
    public static AllocatedAddresses read(String body) throws IOException {
        Map<String, List<Cidr>> all = new TreeMap<>();
        try {
            JsonField root = JsonField.root(Json.readStrict(body));
            if (!root.isObject() && !body.strip().equals("null")) {
                throw new IOException("expected an object or null");
            }
            for (JsonField entry : root.get("owned").listOrEmpty()) {
                all.computeIfAbsent(entry.get("containerid").string(), id -> new ArrayList<>())
                        .addAll(entry.get("addrs").listOrEmpty(address -> Cidr.parse(address.string())));
            }
            return new AllocatedAddresses(
                    all,
                    root.get("fixed").asLenientList(FixedAddress.class),
                    root.get("reserved").asLenientList(Reserved.class));
        } catch (IOException | IllegalArgumentException e) {
            throw new IOException("the agent's list of addresses cannot be read: " + e.getMessage(), e);
        }
    }

    /** The identifier's addresses, in the order of their allocation. */
    public List<Cidr> of(String identifier) {
        return byIdentifier.getOrDefault(identifier, List.of());
    }

    /** The shared gateways, which every node answers although no interface has their addresses. */
    public List<Inet4Address> gateways() {
        return reserved.stream()
                .filter(each -> each.name().equals(GATEWAY))
                .map(each -> Cidr.parseAddress(each.addr()))
                .toList();
    }

    /** Returns the identifier that owns the address. */
    public Optional<String> holderOf(Inet4Address address) {
        return byIdentifier.entrySet().stream()
                .filter(entry -> entry.getValue().stream()
                        .anyMatch(held -> held.address().equals(address)))
                .map(Map.Entry::getKey)
                .findFirst();
    }
}
