package io.fastdp.odp;

import static io.fastdp.netlink.MessageFlags.NLM_F_ECHO;
import static io.fastdp.odp.uapi.OvsUapi.*;

import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.generic.GenericNetlink;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Creates, lists, configures and deletes the Open vSwitch datapaths of a network namespace (family
 * {@code ovs_datapath}). Thread-safe.
 */
public final class Datapaths {
    /** A bit without a feature in any kernel. */
    private static final int NO_FEATURE = 1 << 31;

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
        return setFeatures(dp, "set features " + features, DatapathFeature.word(features), perCpuPortIds);
    }

    private Datapath setFeatures(DatapathIndex dp, String what, int word, List<Integer> perCpuPortIds)
            throws NetlinkException {
        String operation = what + " of datapath " + dp;
        var request = OvsRequests.datapath(OVS_CMD_SET, NLM_F_ECHO, dp, attributes -> {
            attributes.u32(OVS_DP_ATTR_USER_FEATURES, word);
            if (!perCpuPortIds.isEmpty()) {
                OvsRequests.putPortIds(attributes, OVS_DP_ATTR_PER_CPU_PIDS, perCpuPortIds);
            }
        });
        return OvsRequests.one(operation, netlink.request(operation, request), DatapathCodec::read);
    }

    /**
     * Chooses the best way of spreading upcalls over sockets that the kernel offers, and sets it: by CPU, else by flow over
     * the ids of a vport, else a single socket. Then name the receivers of each vport, too:
     * {@code vports.setUpcallPortIds(dp, port, dispatch.forVport(portIds))}; a datapath that dispatches by CPU ignores them,
     * but they are right should the kernel or another program switch back.
     *
     * @param portIds of the sockets; best one for each CPU
     */
    public UpcallDispatch dispatchUpcalls(DatapathIndex dp, List<Integer> portIds) throws NetlinkException {
        Set<DatapathFeature> perVport = EnumSet.of(DatapathFeature.UNALIGNED, DatapathFeature.VPORT_PIDS);
        Set<DatapathFeature> perCpu = EnumSet.copyOf(perVport);
        perCpu.add(DatapathFeature.DISPATCH_UPCALL_PER_CPU);
        if (refusesUnknownFeatures(dp) && tryFeatures(dp, perCpu, portIds)) {
            return UpcallDispatch.PER_CPU;
        }
        if (tryFeatures(dp, perVport, List.of())) {
            return UpcallDispatch.PER_VPORT;
        }
        setFeatures(dp, Set.of(), List.of());
        return UpcallDispatch.SINGLE;
    }

    /** Linux up to 5.3 does not refuse unknown features: it answers as if it had every feature requested. */
    private boolean refusesUnknownFeatures(DatapathIndex dp) throws NetlinkException {
        try {
            setFeatures(dp, "probe features", NO_FEATURE, List.of());
            return false;
        } catch (NetlinkException e) {
            if (e.is(Errno.EOPNOTSUPP)) {
                return true;
            }
            throw e;
        }
    }

    private boolean tryFeatures(DatapathIndex dp, Set<DatapathFeature> features, List<Integer> portIds)
            throws NetlinkException {
        return NetlinkCalls.ifPresent(
                        () -> setFeatures(dp, features, portIds).features().containsAll(features), Errno.EOPNOTSUPP)
                .orElse(false);
    }

    /**
     * Deletes a datapath with its vports and flows. Devices that were added to it continue to exist.
     *
     * @return whether it was there
     */
    public boolean delete(DatapathIndex dp) throws NetlinkException {
        String operation = "delete datapath " + dp;
        var request = OvsRequests.datapath(OVS_CMD_DEL, 0, dp, attributes -> {});
        return NetlinkCalls.ifPresent(() -> netlink.request(operation, request), Errno.ENODEV)
                .isPresent();
    }
}
