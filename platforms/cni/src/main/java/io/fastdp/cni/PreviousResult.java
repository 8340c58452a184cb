package io.fastdp.cni;

import com.google.common.collect.Iterables;
import io.fastdp.base.json.JsonField;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The field {@code prevResult}. For an ADD, it is the result of the earlier plugins of the chain, and for a CHECK that of the
 * whole chain. It stays JSON, so that members which fastdp does not know are passed on too. Immutable.
 */
record PreviousResult(JsonField json) {
    static final PreviousResult NONE = new PreviousResult(JsonField.root(Map.of()));

    /** Throws {@link IllegalArgumentException} if the field is no valid result. */
    static PreviousResult of(JsonField json) {
        var _ = CniResult.read(json);
        return new PreviousResult(json);
    }

    /** Returns the result without the addresses of other plugins' interfaces. */
    CniResult ofInterface(String name) {
        CniResult all = CniResult.read(json);
        int index = Iterables.indexOf(
                all.interfaces(),
                each -> each.name().equals(name) && !each.sandbox().isEmpty());
        List<JsonField> ips = NetworkConfig.elements(json.get("ips"));
        List<Object> own = ips.stream()
                .filter(ip -> ip.get("interface").isInt() && ip.get("interface").intValue() == index)
                .map(JsonField::value)
                .toList();
        boolean areAssigned = index >= 0 && (!own.isEmpty() || ips.stream().allMatch(ip -> ip.has("interface")));
        return areAssigned ? CniResult.read(json.with("ips", own)) : all;
    }

    int interfaceCount() {
        return NetworkConfig.elements(json.get("interfaces")).size();
    }

    /** Returns the elements of one of the result's lists, and then the given ones. */
    List<Object> extend(String list, List<?> added) {
        return Stream.<Object>concat(
                        NetworkConfig.elements(json.get(list)).stream().map(JsonField::value), added.stream())
                .toList();
    }
}
