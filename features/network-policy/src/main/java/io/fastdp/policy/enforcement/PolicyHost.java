package io.fastdp.policy.enforcement;

import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.IpPrefix;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/** The interfaces through which policy enforcement calls the rest of the agent. Thread-safe; no method blocks. */
public record PolicyHost(
        NetlinkKernel kernel, Containers containers, Network network, Firewall firewall, Metrics metrics) {
    /** The containers on this node's bridge. */
    public interface Containers {
        /**
         * Subscribes to the list of attached containers. The listener gets the whole list on each change, in order.
         *
         * @return completes when the existing containers have been reported
         */
        CompletionStage<Boolean> subscribe(Consumer<List<ContainerBridgePort>> listener);
    }

    /** The pod network and its addresses. */
    public interface Network {
        /** Why frames between containers do not pass the host's packet filter; empty if they can. */
        Optional<String> whyUnfiltered();

        /** The ranges from which only this node allocates pod addresses. An address in them without a pod is blocked. */
        List<IpPrefix> ownNetworks();

        /** The networks in which the pods of all nodes have their addresses, if this agent knows them. */
        List<IpPrefix> podNetworks();

        /**
         * The addresses of other nodes' bridges with the names of their nodes, in a fixed order.
         *
         * @param nodeAt finds a node by its own address. It identifies an absent peer after an upgrade from a release that
         *     did not save the names
         */
        SortedMap<InetAddress, String> bridges(Function<InetAddress, Optional<String>> nodeAt);

        /** Makes the next packet of every connection meet the rules and conntrack, because they have changed. */
        void clearCache();
    }

    /** Controls whether the host's firewall sends traffic to the chains of Weave Net's policy controller. */
    public interface Firewall {
        /** Whether another policy controller has chains or sets here, or has left some. */
        CompletionStage<Boolean> knowsController();

        /**
         * Makes the host's firewall send container traffic to another policy controller's chains, or bypass them. Completes
         * with whether that is in effect.
         */
        CompletionStage<Boolean> hookController(boolean isThere);

        /**
         * Removes the chains and sets of a policy controller that no longer runs. Completes with whether there were any.
         */
        CompletionStage<Boolean> removeLeftovers();
    }

    /** The agent's metrics server. */
    public interface Metrics {
        /**
         * Serves the agent's metrics on one more port, if it serves them on any.
         *
         * @return closes the port
         * @throws IOException if the port cannot be bound; the message is for the operator
         */
        Closeable serveMetrics(int port) throws IOException;
    }
}
