package io.fastdp.agent.cli.datapath;

import io.fastdp.controller.datapath.openvswitch.TunnelVports;
import io.fastdp.feature.cli.Console;
import io.fastdp.odp.Datapath;
import io.fastdp.odp.DatapathFeature;
import io.fastdp.odp.OdpClient;
import io.fastdp.odp.Vport;
import io.fastdp.odp.VportNumber;
import io.fastdp.odp.VportType;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Collectors;

/** {@code fastdp datapath list|show|add|delete}: manages the kernel's openvswitch datapaths. Not thread-safe. */
record DatapathSubcommands(OdpClient odp, TunnelVports tunnels, Console console) {
    int list() throws IOException {
        odp.datapaths().list().forEach(datapath -> console.out().println(datapath.name()));
        return Console.OK;
    }

    int show(List<String> name) throws IOException {
        List<Datapath> shown = name.isEmpty() ? odp.datapaths().list() : List.of(named(odp, name.get(0)));
        for (Datapath datapath : shown) {
            print(datapath);
        }
        return Console.OK;
    }

    int add(String name) throws IOException {
        odp.datapaths().create(name, EnumSet.of(DatapathFeature.UNALIGNED, DatapathFeature.VPORT_PIDS));
        return Console.OK;
    }

    int delete(String name) throws IOException {
        tunnels.deleteDatapath(named(odp, name).index());
        return Console.OK;
    }

    /**
     * Finds a datapath by name.
     *
     * @throws IOException with the line to print if there is none
     */
    static Datapath named(OdpClient odp, String name) throws IOException {
        return odp.datapaths()
                .get(name)
                .orElseThrow(() -> new IOException(
                        "there is no datapath \"" + name + "\": 'fastdp datapath list' shows the existing ones"));
    }

    static Map<VportNumber, String> portNames(OdpClient odp, Datapath datapath) throws IOException {
        return odp.vports().list(datapath.index()).stream()
                .collect(Collectors.toMap(Vport::number, Vport::name, (first, last) -> last));
    }

    /** Prints a datapath in the format of {@code ovs-dpctl show}. */
    private void print(Datapath datapath) throws IOException {
        Datapath.Stats stats = datapath.stats();
        console.out().println("system@" + datapath.name() + ":");
        console.out().println("  lookups: hit:" + stats.hits() + " missed:" + stats.missed() + " lost:" + stats.lost());
        console.out().println("  flows: " + stats.flows());
        console.out()
                .println("  masks: hit:" + stats.maskHits() + " total:" + stats.masks() + " hit/pkt:"
                        + perPacket(stats));
        console.out().println("  upcalls: " + receivers(datapath));
        for (Vport vport : odp.vports().list(datapath.index())) {
            console.out().println("  port " + vport.number().value() + ": " + describe(tunnels, vport));
        }
    }

    private static String perPacket(Datapath.Stats stats) {
        long packets = stats.hits() + stats.missed();
        return packets == 0 ? "0.00" : String.format(Locale.ROOT, "%.2f", (double) stats.maskHits() / packets);
    }

    private static String receivers(Datapath datapath) {
        return datapath.features().contains(DatapathFeature.DISPATCH_UPCALL_PER_CPU)
                ? "by CPU, port ids " + datapath.perCpuPortIds()
                : "by vport";
    }

    /** Shows both forms of a VXLAN vport alike. */
    static String describe(TunnelVports tunnels, Vport vport) throws IOException {
        OptionalInt udpPort = tunnels.udpPort(vport);
        return udpPort.isPresent() ? vport.name() + " (vxlan: dst_port=" + udpPort.getAsInt() + ")" : describe(vport);
    }

    static String describe(Vport vport) {
        if (vport.type() == VportType.NETDEV) {
            return vport.name();
        }
        String type = vport.type().name().toLowerCase(Locale.ROOT);
        return vport.name() + " (" + type
                + (vport.udpPort().isPresent() ? ": dst_port=" + vport.udpPort().getAsInt() : "") + ")";
    }
}
