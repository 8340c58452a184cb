package io.fastdp.agent.cli.datapath;

import io.fastdp.controller.datapath.openvswitch.TunnelVports;
import io.fastdp.feature.cli.Arguments;
import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.Console;
import io.fastdp.feature.cli.Option;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.odp.Datapath;
import io.fastdp.odp.OdpClient;
import io.fastdp.odp.Vport;
import io.fastdp.odp.VportSpec;
import java.io.IOException;
import java.util.List;

/** {@code fastdp datapath vport list|add|delete}: manages the vports of an openvswitch datapath. Not thread-safe. */
record VportSubcommands(OdpClient odp, TunnelVports tunnels, Console console) {
    /** Port id 0: misses are dropped. */
    static final List<Integer> NO_RECEIVER = List.of(0);

    int run(List<String> arguments) throws UsageException, IOException {
        Arguments read = Command.DATAPATH.parse("vport", arguments);
        List<String> words = read.words();
        String action = words.isEmpty() ? "" : words.get(0);
        if (words.size() == 2 && action.equals("list")) {
            return list(DatapathSubcommands.named(odp, words.get(1)));
        }
        if (words.size() == 3 && action.equals("add")) {
            return add(DatapathSubcommands.named(odp, words.get(1)), spec(words.get(2), read));
        }
        if (words.size() == 3 && action.equals("delete")) {
            return delete(DatapathSubcommands.named(odp, words.get(1)), words.get(2));
        }
        throw read.misuse();
    }

    private int list(Datapath datapath) throws IOException {
        for (Vport vport : odp.vports().list(datapath.index())) {
            Vport.Stats stats = vport.stats();
            console.out()
                    .println("port " + vport.number().value() + ": " + DatapathSubcommands.describe(tunnels, vport)
                            + "\n    RX packets:" + stats.rxPackets() + " bytes:" + stats.rxBytes() + " errors:"
                            + stats.rxErrors() + " dropped:" + stats.rxDropped()
                            + "\n    TX packets:" + stats.txPackets() + " bytes:" + stats.txBytes() + " errors:"
                            + stats.txErrors() + " dropped:" + stats.txDropped());
        }
        return Console.OK;
    }

    private int add(Datapath datapath, VportSpec spec) throws IOException {
        Vport made = spec instanceof VportSpec.Vxlan vxlan
                ? tunnels.create(datapath.index(), vxlan, NO_RECEIVER)
                : odp.vports().create(datapath.index(), spec, NO_RECEIVER);
        console.out().println("port " + made.number().value() + ": " + DatapathSubcommands.describe(tunnels, made));
        return Console.OK;
    }

    private int delete(Datapath datapath, String device) throws IOException {
        for (Vport vport : odp.vports().list(datapath.index())) {
            if (vport.name().equals(device)) {
                tunnels.delete(vport);
                return Console.OK;
            }
        }
        throw new IOException("datapath \"" + datapath.name() + "\" has no vport \"" + device
                + "\": 'fastdp datapath show " + datapath.name() + "' lists them");
    }

    private static VportSpec spec(String name, Arguments read) throws UsageException, IOException {
        String type = read.value(Option.VPORT_TYPE);
        return switch (type) {
            case "netdev" -> new VportSpec.Netdev(name);
            case "internal" -> new VportSpec.Internal(name);
            case "vxlan" -> vxlan(name, read.value(Option.UDP_PORT));
            default -> throw read.misuse();
        };
    }

    private static VportSpec vxlan(String name, String udpPort) throws IOException {
        try {
            return new VportSpec.Vxlan(name, Integer.parseInt(udpPort));
        } catch (NumberFormatException e) {
            throw new IOException("\"" + udpPort + "\" is not a UDP port", e);
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
