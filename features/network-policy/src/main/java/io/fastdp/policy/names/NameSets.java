package io.fastdp.policy.names;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.policy.model.DomainName;
import io.fastdp.policy.table.ContentHash;
import io.fastdp.policy.table.PackedKeys;
import io.fastdp.policy.table.SetSpec;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The nftables sets with the addresses of one pattern of {@code domainNames}, one for each IP family. An address stays
 * until it has been removed as often as it was added. Not thread-safe.
 */
public final class NameSets {
    /** The prefix of the names of all such sets. A restarted agent adopts their elements by name. */
    public static final String PREFIX = "names";

    private final Multiset<InetAddress> addresses = HashMultiset.create();
    private final Map<IpVersion, SetSpec> specs = new EnumMap<>(IpVersion.class);
    private final Map<InetAddress, Boolean> changes = new HashMap<>();

    NameSets(DomainName pattern) {
        for (IpVersion family : IpVersion.values()) {
            specs.put(family, SetSpec.of(nameOf(pattern, family), List.of(), FieldType.address(family)));
        }
    }

    public static String nameOf(DomainName pattern, IpVersion family) {
        return PREFIX + family.number() + "-" + ContentHash.of(List.of(pattern.pattern()));
    }

    void add(InetAddress address) {
        if (addresses.add(address, 1) == 0) {
            changes.put(address, true);
        }
    }

    void remove(InetAddress address) {
        if (addresses.remove(address, 1) == 1) {
            changes.put(address, false);
        }
    }

    boolean contains(InetAddress address) {
        return addresses.contains(address);
    }

    int size() {
        return addresses.elementSet().size();
    }

    /** The set as of the last {@link #applyChanges}. */
    SetSpec spec(IpVersion family) {
        return requireNonNull(specs.get(family));
    }

    /** Returns the sets that have changed since the last call. */
    List<SetSpec> applyChanges() {
        List<SetSpec> changed = new ArrayList<>();
        specs.replaceAll((family, spec) -> {
            Map<FieldValue, Boolean> ofFamily = new HashMap<>();
            changes.forEach((address, isAdded) -> {
                if (IpVersion.of(address) == family) {
                    ofFamily.put(FieldValue.address(address), isAdded);
                }
            });
            PackedKeys keys = spec.keys().with(ofFamily);
            if (keys.equals(spec.keys())) {
                return spec;
            }
            changed.add(spec.with(keys));
            return changed.getLast();
        });
        changes.clear();
        return changed;
    }
}
