package io.fastdp.controller.datapath.openvswitch;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.odp.DatapathFeature;
import io.fastdp.odp.DatapathIndex;
import io.fastdp.odp.OdpClient;
import io.fastdp.odp.UpcallSocket;
import io.fastdp.odp.Vport;
import io.fastdp.odp.VportNumber;
import java.io.Closeable;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Registers a netlink socket of the agent as the receiver of an openvswitch datapath's misses; this is called claiming the
 * datapath. Upcalls wait in the socket until they are read, so the datapath is claimed before its first vport exists.
 * Heartbeats have a second socket, which their flows name, so that a flood of misses cannot displace them (ADR 9). Only one
 * thread at a time may claim; the other methods are thread-safe.
 */
public final class UpcallRegistration implements UpcallReceiver, Closeable {
    /** Without dispatch by CPU, under which the kernel would ignore the socket that a flow names. */
    static final ImmutableSet<DatapathFeature> FEATURES =
            Sets.immutableEnumSet(DatapathFeature.UNALIGNED, DatapathFeature.VPORT_PIDS);

    private final NetlinkKernel kernel;
    private volatile @Nullable UpcallSocket misses;
    private volatile @Nullable UpcallSocket heartbeats;

    /** Opens nothing before the first claim, since openvswitch may be missing until then. */
    public UpcallRegistration(NetlinkKernel kernel) {
        this.kernel = kernel;
    }

    UpcallSocket misses() {
        return Objects.requireNonNull(misses, "no datapath has been claimed");
    }

    UpcallSocket heartbeats() {
        return Objects.requireNonNull(heartbeats, "no datapath has been claimed");
    }

    @Override
    public List<Integer> receivers() {
        return List.of(misses().portId());
    }

    @Override
    public void claim(OdpClient odp, DatapathIndex datapath) throws NetlinkException {
        if (misses == null) {
            misses = UpcallSocket.open(kernel);
        }
        if (heartbeats == null) {
            heartbeats = UpcallSocket.open(kernel);
        }
        for (Vport vport : odp.vports().list(datapath)) {
            claim(odp, datapath, vport.number());
        }
        odp.datapaths().setFeatures(datapath, FEATURES, List.of());
    }

    void claim(OdpClient odp, DatapathIndex datapath, VportNumber vport) throws NetlinkException {
        odp.vports().setUpcallPortIds(datapath, vport, receivers());
    }

    @Override
    public void close() {
        Stream.of(misses, heartbeats).filter(Objects::nonNull).forEach(UpcallSocket::close);
    }
}
