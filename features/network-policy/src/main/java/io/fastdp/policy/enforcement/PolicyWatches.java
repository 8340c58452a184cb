package io.fastdp.policy.enforcement;

import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.firewall.ExternalPolicyMode;
import io.fastdp.kubernetes.objects.NodeObject;
import io.fastdp.kubernetes.objects.ObjectMeta;
import io.fastdp.kubernetes.objects.PodObject;
import io.fastdp.kubernetes.watch.ClusterObject;
import io.fastdp.kubernetes.watch.ClusterWatch;
import io.fastdp.kubernetes.watch.ObjectName;
import io.fastdp.kubernetes.watch.WatchListener;
import io.fastdp.kubernetes.watch.WatchedResource;
import io.fastdp.policy.ClusterPolicySources;
import io.fastdp.policy.PolicyState.Kind;
import io.fastdp.policy.model.AddressParser;
import io.fastdp.policy.model.ClusterPolicy;
import io.fastdp.policy.model.ClusterPolicyReader;
import io.fastdp.policy.model.Namespace;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.model.NetworkPolicy;
import io.fastdp.policy.model.Pod;
import io.fastdp.policy.model.PodAndNamespaceReader;
import io.fastdp.policy.model.PolicyReader;
import java.net.InetAddress;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Watches both kinds of policies, and the objects that they depend on. Each object is parsed once, on the watch thread,
 * and the result is delivered to the {@link PolicyEnforcer} on its own thread.
 */
final class PolicyWatches {
    private final ClusterWatch watch;
    private final TaskQueue inbox;
    private final PolicyEnforcer enforcer;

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
        watch.watch(WatchedResource.networkPolicies(fields(Kind.NETWORK_POLICY)), new Objects(Kind.NETWORK_POLICY));
        watch.watch(
                WatchedResource.custom(
                        "clusternetworkpolicies",
                        ClusterPolicy.GROUP,
                        ClusterPolicy.VERSIONS,
                        fields(Kind.CLUSTER_POLICY)),
                new ClusterPolicyFallback(
                        saved,
                        new Objects(Kind.CLUSTER_POLICY),
                        why -> inbox.put(() -> enforcer.watches().clusterPoliciesForbidden(why))));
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

    /** Parses an object, and returns the call that passes the result to an enforcer. */
    static Consumer<PolicyEnforcer> parse(Kind kind, ClusterObject object) {
        String uid = object.uid();
        return switch (kind) {
            case NAMESPACE -> {
                Namespace namespace = PodAndNamespaceReader.namespace(ObjectMeta.of(JsonField.root(object.fields())));
                yield to -> to.put(namespace);
            }
            case POD -> {
                PodObject bound = object.as(PodObject.class);
                Pod pod = PodAndNamespaceReader.pod(bound);
                boolean runsController =
                        !bound.hasTerminated() && bound.containerNames().contains(ExternalPolicyMode.CONTROLLER);
                yield to -> to.put(pod, runsController);
            }
            case NETWORK_POLICY -> {
                NetworkPolicy policy = PolicyReader.read(object.fields());
                yield to -> to.put(policy, uid);
            }
            case CLUSTER_POLICY -> {
                ClusterPolicy policy = ClusterPolicyReader.read(object.fields());
                String source = ClusterPolicySources.line(object);
                yield to -> to.put(policy, uid, source);
            }
        };
    }

    private final class Objects implements WatchListener {
        private final Kind kind;

        Objects(Kind kind) {
            this.kind = kind;
        }

        @Override
        public void added(ClusterObject object) {
            Consumer<PolicyEnforcer> change = parse(kind, object);
            inbox.put(() -> change.accept(enforcer));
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
            inbox.put(() -> enforcer.unreadable(kind, name(name), why));
        }

        @Override
        public void disconnected(Instant since, String why) {
            inbox.put(() -> enforcer.watches().failed(kind, why));
        }

        @Override
        public void reconnected() {
            inbox.put(() -> enforcer.watches().recovered(kind));
        }

        private static NamespacedName name(ObjectName name) {
            return new NamespacedName(name.namespace(), name.name());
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
                inbox.put(() -> enforcer.names().setDnsService(all));
            }
        }

        @Override
        public void disconnected(Instant since, String why) {
            inbox.put(() -> enforcer.names().dnsServiceFailed(why));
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
            inbox.put(enforcer.watches()::nodesListed);
        }

        @Override
        public void disconnected(Instant since, String why) {
            inbox.put(() -> enforcer.watches().nodesFailed(why));
        }

        @Override
        public void reconnected() {
            inbox.put(enforcer.watches()::nodesRecovered);
        }
    }
}
