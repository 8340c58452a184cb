package io.fastdp.policy;

import io.fastdp.base.collect.PackedKeyMap;
import io.fastdp.policy.model.NamespacedName;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The pods that list each IP address. Nearly every address has only one, which is stored without a list. Not thread-safe. */
final class AddressClaims {
    private final Map<InetAddress, NamespacedName> single = PackedKeyMap.ofAddresses();
    private final Map<InetAddress, List<NamespacedName>> contested = new HashMap<>();

    /** Returns the pods in the order in which they were set. */
    List<NamespacedName> of(InetAddress address) {
        NamespacedName only = single.get(address);
        return only != null ? List.of(only) : contested.getOrDefault(address, List.of());
    }

    void set(InetAddress address, List<NamespacedName> pods) {
        single.remove(address);
        contested.remove(address);
        if (pods.size() == 1) {
            single.put(address, pods.get(0));
        } else if (!pods.isEmpty()) {
            contested.put(address, List.copyOf(pods));
        }
    }
}
