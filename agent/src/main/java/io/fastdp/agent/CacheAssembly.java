package io.fastdp.agent;

import io.fastdp.base.concurrent.Closer;
import io.fastdp.controller.attach.AttachedContainers;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.config.NetworkRole;
import io.fastdp.controller.device.BridgeType;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.ebpf.CacheRemoval;
import io.fastdp.ebpf.CacheStatus;
import io.fastdp.ebpf.CacheTraffic;
import io.fastdp.ebpf.ConnectionCache;
import io.fastdp.netlink.NetlinkKernel;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the {@link ConnectionCache} to the rest of the agent. Without {@code --ebpf}, it only winds down what an
 * earlier agent has left. Thread-safe.
 */
final class CacheAssembly {
    private static final Logger LOG = LoggerFactory.getLogger(CacheAssembly.class);

    private final LaunchConfig config;
    private final NetlinkKernel kernel;
    private final ConnectionCache cache;
    private volatile boolean wasUsed;

    CacheAssembly(LaunchConfig config, NetlinkKernel kernel) {
        this.config = config;
        this.kernel = kernel;
        this.cache = new ConnectionCache(kernel);
    }

    /** Call this before the agent changes the kernel. */
    void stopPredecessor() {
        try {
            wasUsed = config.role() == NetworkRole.PRIMARY && CacheRemoval.turnOff(kernel);
        } catch (IOException e) {
            wasUsed = true;
            LOG.warn("Unable to turn an earlier agent's eBPF cache off; it ends with its lease: {}", e.getMessage());
        }
    }

    /** Call this before the agent programs the kernel or attaches containers. */
    void start(ForwardingComponents forwarder, AttachedContainers attached, Closer parts) {
        if (config.datapath().ebpf()) {
            cache.listed(attached.lastPublished());
            attached.follow(cache);
            forwarder.programmer().onChange(cache::clear);
            boolean hasBridge = forwarder.dataPath().devices().type() != BridgeType.FASTDP;
            parts.add(cache)
                    .start(new ConnectionCache.Network(
                            Optional.of(config.datapath().bridge()).filter(name -> hasBridge),
                            config.mesh().vxlanPort(),
                            config.ipam()
                                    .range()
                                    .filter(range -> config.datapath().directRouting())
                                    .map(range -> range.network().prefix()),
                            () -> cleartextPeers(forwarder.loop().state())));
        } else if (wasUsed) {
            parts.add(cache).retire();
        }
    }

    private Set<InetAddress> cleartextPeers(ForwardingState state) {
        return state.links().connections().values().stream()
                .filter(connection -> !connection.isEncrypted())
                .map(connection -> connection.link().remote())
                .collect(Collectors.toSet());
    }

    /** Makes the next packet of every connection take the ordinary path. */
    void clear() {
        cache.clear();
    }

    CacheTraffic traffic() {
        return cache.status().traffic();
    }

    /** Returns empty without the flag. */
    Optional<CacheStatus> status() {
        return config.datapath().ebpf() ? Optional.of(cache.status()) : Optional.empty();
    }
}
