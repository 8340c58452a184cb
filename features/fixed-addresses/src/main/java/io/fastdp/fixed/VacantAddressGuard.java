package io.fastdp.fixed;

import io.fastdp.base.json.JsonField;
import io.fastdp.controller.attach.AddressOwnership;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.fixed.pod.AddressList;
import io.fastdp.fixed.pod.PodApi;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Span;
import io.fastdp.ipam.address.Spans;
import io.fastdp.kubernetes.api.ApiServerClient;
import io.fastdp.kubernetes.objects.ObjectMeta;
import io.fastdp.kubernetes.watch.ClusterObject;
import io.fastdp.kubernetes.watch.ClusterWatch;
import io.fastdp.kubernetes.watch.ObjectName;
import io.fastdp.kubernetes.watch.WatchListener;
import io.fastdp.kubernetes.watch.WatchedResource;
import io.fastdp.netlink.route.LinkIndex;
import java.io.Closeable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Watches the namespaces' annotations, and tells the source guard which vacant addresses each container may claim. Thread-safe. */
final class VacantAddressGuard implements WatchListener, Closeable {
    private final Cidr range;
    private final AddressOwnership ownership;
    private final Runnable onChange;
    private final ClusterWatch watch;
    private final Map<String, List<Cidr>> allowed = new ConcurrentHashMap<>();
    private volatile boolean isListed;

    VacantAddressGuard(Cidr range, ApiServerClient api, AddressOwnership ownership, Runnable onChange) {
        this.range = range;
        this.ownership = ownership;
        this.onChange = onChange;
        this.watch = new ClusterWatch(api);
        watch.watch(WatchedResource.namespaces("metadata.annotations." + PodApi.ALLOWED.replace(".", "\\.")), this);
    }

    /** Reserves nothing until the namespaces are known, so that a restart does not cut off a permitted floating address. */
    void update(List<Attachment> containers) {
        if (!isListed) {
            return;
        }
        Map<LinkIndex, List<Cidr>> exceptions = new HashMap<>();
        for (Attachment each : containers) {
            List<Cidr> networks = each.isManual()
                    ? List.of(range)
                    : each.pod().map(pod -> allowed.get(pod.namespace())).orElse(List.of());
            if (!networks.isEmpty()) {
                exceptions.put(each.hostIndex(), networks);
            }
        }
        ownership.reserve(range, exceptions);
    }

    @Override
    public void added(ClusterObject namespace) {
        String text =
                ObjectMeta.of(JsonField.root(namespace.fields())).annotations().getOrDefault(PodApi.ALLOWED, "");
        List<Span> spans;
        try {
            spans = Spans.intersect(AddressList.ofNamespace(text), List.of(Span.of(range)));
        } catch (IllegalArgumentException e) {
            spans = List.of(); // a pod that asks for an address gets the error
        }
        allowed.put(
                namespace.name().name(),
                spans.stream().flatMap(each -> each.cidrs().stream()).toList());
        onChange.run();
    }

    @Override
    public void deleted(ObjectName namespace) {
        allowed.remove(namespace.name());
    }

    @Override
    public void listed() {
        isListed = true;
        onChange.run();
    }

    @Override
    public void close() {
        watch.close();
    }
}
