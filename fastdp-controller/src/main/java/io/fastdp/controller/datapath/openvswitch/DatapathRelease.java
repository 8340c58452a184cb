package io.fastdp.controller.datapath.openvswitch;

import io.fastdp.netlink.NetlinkException;
import io.fastdp.odp.DatapathIndex;
import io.fastdp.odp.Flow;
import io.fastdp.odp.FlowFailure;
import io.fastdp.odp.FlowKey;
import io.fastdp.odp.OdpClient;
import io.fastdp.odp.Ufid;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * On shutdown, leaves the openvswitch datapath in a state that both Weave Net's router and the next agent can take
 * over. Weave Net's router has two limitations:
 *
 * <ul>
 *   <li>It exits on flows that match an EtherType: with {@code flow key type 6 has non-zero mask without a value} if
 *       the flow is for frames that have none, such as heartbeats, and with {@code invalid argument} when it deletes
 *       one for a specific type. So these flows are deleted.
 *   <li>It cannot delete flows that have a unique flow id (UFID). So all other flows stay, but without their UFID.
 * </ul>
 *
 * <p>The kernel continues to forward by the remaining flows. Only heartbeats and frames between vendor-assigned MAC
 * addresses need the deleted ones.
 *
 * @param odp an openvswitch client that stays open until {@link #close} is called
 * @param datapath the datapath to release
 */
public record DatapathRelease(OdpClient odp, DatapathIndex datapath) implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DatapathRelease.class);

    @Override
    public void close() throws NetlinkException {
        // Another program may just have turned on dispatch by CPU, under which that router would receive no misses.
        odp.datapaths().setFeatures(datapath, UpcallRegistration.FEATURES, List.of());
        List<Ufid> unreadable = new ArrayList<>();
        List<Flow> others = new ArrayList<>();
        for (Flow flow : odp.flows().dump(datapath)) {
            Optional<Ufid> ufid = flow.ufid();
            if (ufid.isPresent() && flow.match().key(FlowKey.EtherType.class).isPresent()) {
                unreadable.add(ufid.get());
            } else if (ufid.isPresent()) {
                others.add(flow);
            }
        }
        odp.flows().delete(datapath, unreadable);
        for (FlowFailure failure : odp.flows().identify(datapath, others, flow -> Optional.empty())) {
            LOG.warn(
                    "Flow {} is missing until the next start: {}",
                    others.get(failure.index()),
                    failure.error().getMessage());
        }
    }
}
