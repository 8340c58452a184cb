package io.fastdp.odp;

import static io.fastdp.netlink.MessageFlags.NLM_F_ECHO;
import static io.fastdp.odp.uapi.OvsUapi.*;

import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.generic.GenericNetlink;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Creates, lists, configures and deletes the Open vSwitch datapaths of a network namespace (family
 * {@code ovs_datapath}). Thread-safe.
 */
public final class Datapaths {

    private final GenericNetlink netlink;

    Datapaths(GenericNetlink netlink) {
        this.netlink = netlink;
    }

    /**
     * Makes a datapath and its local port, a device of the same name. Misses on that port are dropped until
     * {@link Vports#setUpcallPortIds} names a receiver.
     *
     * @throws NetlinkException EEXIST if there is any device of that name; EOPNOTSUPP for a feature the kernel lacks
     */
    public Datapath create(String name, Set<DatapathFeature> features) throws NetlinkException {
        String operation = "create datapath " + name;
        var request = OvsRequests.datapath(
                OVS_CMD_NEW,
                NLM_F_ECHO,
                DatapathIndex.NONE,
                attributes -> attributes
                        .string(OVS_DP_ATTR_NAME, name)
                        .u32(OVS_DP_ATTR_UPCALL_PID, 0)
                        .u32(OVS_DP_ATTR_USER_FEATURES, DatapathFeature.word(features)));
        return OvsRequests.one(operation, netlink.request(operation, request), DatapathCodec::read);
    }

    /** The datapath of this name, if there is one. */
    public Optional<Datapath> get(String name) throws NetlinkException {
        String operation = "get datapath " + name;
        var request = OvsRequests.datapath(
                OVS_CMD_GET, 0, DatapathIndex.NONE, attributes -> attributes.string(OVS_DP_ATTR_NAME, name));
        return NetlinkCalls.ifPresent(
                () -> OvsRequests.one(operation, netlink.query(operation, request), DatapathCodec::read), Errno.ENODEV);
    }

    /** The datapath with this index, if there is one. */
    public Optional<Datapath> get(DatapathIndex dp) throws NetlinkException {
        String operation = "get datapath " + dp;
        var request = OvsRequests.datapath(OVS_CMD_GET, 0, dp, attributes -> {});
        return NetlinkCalls.ifPresent(
                () -> OvsRequests.one(operation, netlink.query(operation, request), DatapathCodec::read), Errno.ENODEV);
    }

    /** All datapaths of the network namespace. */
    public List<Datapath> list() throws NetlinkException {
        String operation = "list datapaths";
        var request = OvsRequests.datapath(OVS_CMD_GET, 0, DatapathIndex.NONE, attributes -> {});
        return OvsRequests.decode(operation, netlink.dump(operation, request), DatapathCodec::read);
    }

    /**
     * Sets all features and per-CPU port ids at once: the kernel clears those that are not given.
     *
     * @param perCpuPortIds port ids by CPU; only with {@link DatapathFeature#DISPATCH_UPCALL_PER_CPU}, else empty
     * @return the datapath as it is now; very old kernels silently ignore features that they do not know
     * @throws NetlinkException EOPNOTSUPP for a feature the kernel lacks; ENODEV
     */
    public Datapath setFeatures(DatapathIndex dp, Set<DatapathFeature> features, List<Integer> perCpuPortIds)
            throws NetlinkException {
        String operation = "set features " + features + " of datapath " + dp;
        var request = OvsRequests.datapath(OVS_CMD_SET, NLM_F_ECHO, dp, attributes -> {
            attributes.u32(OVS_DP_ATTR_USER_FEATURES, DatapathFeature.word(features));
            if (!perCpuPortIds.isEmpty()) {
                OvsRequests.putPortIds(attributes, OVS_DP_ATTR_PER_CPU_PIDS, perCpuPortIds);
            }
        });
        return OvsRequests.one(operation, netlink.request(operation, request), DatapathCodec::read);
    }

    /**
     * Deletes a datapath with its vports and flows. Devices that were added to it continue to exist.
     *
     * @return whether it was there
     */
    public boolean delete(DatapathIndex dp) throws NetlinkException {
        String operation = "delete datapath " + dp;
        var request = OvsRequests.datapath(OVS_CMD_DEL, 0, dp, attributes -> {});
        return NetlinkCalls.attempt(() -> netlink.request(operation, request), Errno.ENODEV);
    }
}
