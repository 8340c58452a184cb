package io.fastdp.fixed.feature;

import io.fastdp.base.file.AgentFile;
import io.fastdp.base.file.DeferredWriter;
import io.fastdp.base.file.StateFile;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.config.NetworkRole;
import io.fastdp.feature.FeatureContext;
import io.fastdp.feature.Node;
import io.fastdp.fixed.reserved.ReservationTable;
import io.fastdp.fixed.reserved.ReservedAddress;
import io.fastdp.fixed.reserved.SharedGateway;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.mesh.gossip.GossipChannel;
import io.fastdp.netlink.MacAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;

/**
 * Connects the reservations of the fixed range to the mesh, the disk, the DNS server and the kernel.
 *
 * @param gateway empty if this node cannot be a gateway
 */
record ReservationAssembly(ReservationTable table, GossipChannel channel, Optional<SharedGateway> gateway) {
    static final String GATEWAY = "the shared gateway";
    private static final Duration AUDIT_INTERVAL = Duration.ofSeconds(1);

    /** Call this before the agent programs the kernel. */
    static ReservationAssembly open(Cidr range, FeatureContext context, Node node) {
        LaunchConfig config = context.config();
        var table = new ReservationTable(range, InstantSource.system());
        var file = new StateFile(AgentFile.RESERVATIONS.path(config.identity().dbPrefix()));
        table.follow(address -> node.host()
                .names()
                .ifPresent(names -> names.reserve(
                        address,
                        table.at(address).filter(each -> !each.isGateway()).map(ReservedAddress::name))));
        file.read(table::merge);
        DeferredWriter writer = context.parts()
                .add(DeferredWriter.of(
                        file,
                        "fastdp-reserved",
                        context.problems(),
                        "reserved addresses would be lost if all nodes restarted",
                        table.writerOf(file)));
        table.follow(any -> writer.saveWithin(Duration.ZERO));
        context.problems().watch(table.overflow());
        var host = new SharedGateway.Host(
                config.datapath().bridge(),
                MacAddress.of(context.self().value()),
                config.ipam().ipv6(),
                node.programmer()::answerFor);
        Optional<SharedGateway> gateway = Optional.empty();
        if (config.role() == NetworkRole.PRIMARY
                && node.host().bridge().routerPort().isPresent()) {
            gateway = Optional.of(context.parts().add(new SharedGateway(context.kernel(), host, table)));
        }
        gateway.ifPresent(it -> node.scheduler().every(AUDIT_INTERVAL, GATEWAY, it::reconcile));
        return new ReservationAssembly(table, node.network().mesh().channel(ReservationTable.CHANNEL, table), gateway);
    }
}
