package io.fastdp.policy.enforcement;

import io.fastdp.base.json.JsonRecord;
import io.fastdp.kubernetes.objects.NodeObject;
import io.fastdp.kubernetes.watch.ClusterObject;
import io.fastdp.kubernetes.watch.ClusterWatch;
import io.fastdp.kubernetes.watch.ObjectName;
import io.fastdp.kubernetes.watch.WatchListener;
import io.fastdp.kubernetes.watch.WatchedResource;
import io.fastdp.policy.ClusterPolicySources;
import io.fastdp.policy.PolicyState.Kind;
import io.fastdp.policy.model.AddressParser;
import io.fastdp.policy.model.ClusterPolicy;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.model.PodAndNamespaceReader;
import java.net.InetAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Watches both kinds of policies, and the objects that they depend on, on the API server, and delivers the events to the {@link
 * PolicyEnforcer} on its thread.
 */
final class PolicyWatches {
    private final ClusterWatch watch;
    private final TaskQueue inbox;
    private final PolicyEnforcer enforcer;
    /** Both kinds, which the enforcer sees as one. */
    private final List<Policies> policies = new ArrayList<>();

    private boolean watchesPods;
    private boolean watchesDnsService;

    PolicyWatches(ClusterWatch watch, TaskQueue inbox, PolicyEnforcer enforcer) {
        this.watch = watch;
        this.inbox = inbox;
        this.enforcer = enforcer;
    }

    /**
     * Starts to watch policies. If there are none, no other objects are needed.
     *
     * @param saved the result of {@link InheritedRules#lastKnown}
     */
    void watchPolicies(Optional<ClusterPolicySources> saved) {
        Policies namespaced = new Policies();
        Policies cluster = new Policies();
        policies.addAll(List.of(namespaced, cluster));
        watch.watch(WatchedResource.networkPolicies(fields(Kind.POLICY)), namespaced);
        watch.watch(
                WatchedResource.custom(
                        "clusternetworkpolicies", ClusterPolicy.GROUP, ClusterPolicy.VERSIONS, fields(Kind.POLICY)),
                new ClusterPolicyFallback(
                        saved, cluster, why -> inbox.put(() -> enforcer.clusterPoliciesForbidden(why))));
    }

    /** Starts to watch the Service of the cluster's DNS servers, unless it is watched already. */
    void watchDnsService() {
        if (!watchesDnsService) {
            watchesDnsService = true;
            watch.watch(WatchedResource.dnsServices("spec.clusterIPs"), new DnsServices());
        }
    }

    /** Starts to watch all objects that policies depend on, unless they are watched already. */
    void watchPods() {
        if (watchesPods) {
            return;
        }
        watchesPods = true;
        watch.watch(WatchedResource.namespaces(fields(Kind.NAMESPACE)), new Objects(Kind.NAMESPACE));
        // The containers' names show whether Weave Net's policy controller runs on this node.
        watch.watch(WatchedResource.pods(fields(Kind.POD, "spec.containers.name")), new Objects(Kind.POD));
        watch.watch(WatchedResource.nodes("metadata.labels", "status.addresses"), new Nodes());
    }

    private static String[] fields(Kind kind, String... more) {
        return Stream.concat(kind.fields().stream(), Stream.of(more)).toArray(String[]::new);
    }

    private class Objects implements WatchListener {
        private final Kind kind;

        Objects(Kind kind) {
            this.kind = kind;
        }

        @Override
        public void added(ClusterObject object) {
            inbox.put(() -> enforcer.changed(kind, name(object.name()), object));
        }

        @Override
        public void deleted(ObjectName name) {
            inbox.put(() -> enforcer.deleted(kind, name(name)));
        }

        @Override
        public void listed() {
            inbox.put(() -> enforcer.listed(kind));
        }

        @Override
        public void skipped(ObjectName name, String why) {
            if (kind == Kind.POLICY) {
                inbox.put(() -> enforcer.unreadable(name(name), why));
            }
        }

        @Override
        public void disconnected(Instant since, String why) {
            inbox.put(() -> enforcer.away(kind, why));
        }

        @Override
        public void reconnected() {
            inbox.put(() -> enforcer.away(kind, ""));
        }

        private static NamespacedName name(ObjectName name) {
            return new NamespacedName(name.namespace(), name.name());
        }
    }

    private final class Policies extends Objects {
        private boolean isListed;
        private String outage = "";

        Policies() {
            super(Kind.POLICY);
        }

        @Override
        public void listed() {
            boolean isFirst = !isListed;
            isListed = true;
            if (isFirst && policies.stream().allMatch(each -> each.isListed)) {
                super.listed();
            }
        }

        @Override
        public void disconnected(Instant since, String why) {
            outage = why;
            String first = policies.stream()
                    .map(each -> each.outage)
                    .filter(each -> !each.isEmpty())
                    .findFirst()
                    .orElse("");
            super.disconnected(since, first);
        }

        @Override
        public void reconnected() {
            disconnected(Instant.EPOCH, "");
        }
    }

    private final class DnsServices implements WatchListener {
        private record Service(Spec spec) implements JsonRecord {}

        private record Spec(List<String> clusterIPs) implements JsonRecord {}

        private final Map<ObjectName, List<String>> services = new HashMap<>();
        private boolean isListed;

        @Override
        public void added(ClusterObject service) {
            services.put(service.name(), service.as(Service.class).spec().clusterIPs());
            report();
        }

        @Override
        public void deleted(ObjectName service) {
            services.remove(service);
            report();
        }

        @Override
        public void listed() {
            isListed = true;
            report();
        }

        private void report() {
            if (isListed) {
                Set<InetAddress> all = services.values().stream()
                        .flatMap(List::stream)
                        .flatMap(each -> AddressParser.address(each).stream())
                        .collect(Collectors.toSet());
                inbox.put(() -> enforcer.updateNames(names -> names.setDnsService(all)));
            }
        }

        @Override
        public void disconnected(Instant since, String why) {
            inbox.put(() -> enforcer.updateNames(names -> names.dnsServiceFailed(why)));
        }

        @Override
        public void reconnected() {
            report();
        }
    }

    private final class Nodes implements WatchListener {
        @Override
        public void added(ClusterObject node) {
            NodeObject object = node.as(NodeObject.class);
            Map<String, String> labels = PodAndNamespaceReader.labels(object.metadata());
            List<NodeObject.Address> addresses = object.status().addresses();
            List<InetAddress> all = parse(addresses.stream());
            List<InetAddress> internal =
                    parse(addresses.stream().filter(each -> each.type().equals("InternalIP")));
            inbox.put(() -> enforcer.node(node.name().name(), labels, all, internal));
        }

        @Override
        public void deleted(ObjectName node) {
            inbox.put(() -> enforcer.node(node.name(), Map.of(), List.of(), List.of()));
        }

        private static List<InetAddress> parse(Stream<NodeObject.Address> addresses) {
            return addresses
                    .flatMap(each -> AddressParser.address(each.address()).stream())
                    .toList();
        }

        @Override
        public void listed() {
            inbox.put(enforcer::nodesListed);
        }

        @Override
        public void disconnected(Instant since, String why) {
            inbox.put(() -> enforcer.nodesAway(why));
        }

        @Override
        public void reconnected() {
            inbox.put(() -> enforcer.nodesAway(""));
        }
    }
}
