package io.fastdp.policy.enforcement;

import io.fastdp.kubernetes.objects.NodeObject;
import io.fastdp.kubernetes.watch.ClusterObject;
import io.fastdp.kubernetes.watch.ClusterWatch;
import io.fastdp.kubernetes.watch.ObjectName;
import io.fastdp.kubernetes.watch.WatchListener;
import io.fastdp.kubernetes.watch.WatchedResource;
import io.fastdp.policy.PolicyState.Kind;
import io.fastdp.policy.model.AddressParser;
import io.fastdp.policy.model.NamespacedName;
import java.net.InetAddress;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * Watches network policies, pods, namespaces and nodes on the API server, and delivers the events to the {@link
 * PolicyEnforcer} on its thread.
 */
final class PolicyWatches {
    private final ClusterWatch watch;
    private final TaskQueue inbox;
    private final PolicyEnforcer enforcer;
    private boolean watchesPods;

    PolicyWatches(ClusterWatch watch, TaskQueue inbox, PolicyEnforcer enforcer) {
        this.watch = watch;
        this.inbox = inbox;
        this.enforcer = enforcer;
    }

    /** Starts to watch policies. If there are none, no other objects are needed. */
    void watchPolicies() {
        watch.watch(WatchedResource.networkPolicies(fields(Kind.POLICY)), new Objects(Kind.POLICY));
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
        watch.watch(WatchedResource.nodes("status.addresses"), new Nodes());
    }

    private static String[] fields(Kind kind, String... more) {
        return Stream.concat(kind.fields().stream(), Stream.of(more)).toArray(String[]::new);
    }

    private final class Objects implements WatchListener {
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

    private final class Nodes implements WatchListener {
        @Override
        public void added(ClusterObject node) {
            List<NodeObject.Address> addresses =
                    node.as(NodeObject.class).status().addresses();
            List<InetAddress> all = parse(addresses.stream());
            List<InetAddress> internal =
                    parse(addresses.stream().filter(each -> each.type().equals("InternalIP")));
            inbox.put(() -> enforcer.node(node.name().name(), all, internal));
        }

        @Override
        public void deleted(ObjectName node) {
            inbox.put(() -> enforcer.node(node.name(), List.of(), List.of()));
        }

        private static List<InetAddress> parse(Stream<NodeObject.Address> addresses) {
            return addresses
                    .flatMap(each -> AddressParser.address(each.address()).stream())
                    .toList();
        }

        @Override
        public void listed() {
            inbox.put(enforcer::nodesAnswered);
        }

        @Override
        public void disconnected(Instant since, String why) {
            inbox.put(enforcer::nodesAnswered);
        }
    }
}
