package io.fastdp.agent.cli.datapath;

import io.fastdp.base.concurrent.MonotonicTime;
import io.fastdp.feature.cli.Console;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.odp.Datapath;
import io.fastdp.odp.DatapathFeature;
import io.fastdp.odp.Flow;
import io.fastdp.odp.FlowMatch;
import io.fastdp.odp.FlowText;
import io.fastdp.odp.OdpClient;
import io.fastdp.odp.OdpEvent;
import io.fastdp.odp.OdpEvents;
import io.fastdp.odp.Upcall;
import io.fastdp.odp.UpcallSocket;
import io.fastdp.odp.Vport;
import java.io.IOException;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * {@code fastdp datapath monitor}: prints the flow changes, vport changes and upcalls of an openvswitch datapath until
 * it is interrupted. If an agent receives the datapath's upcalls, the monitor only counts them. If no process receives
 * them, the monitor registers for them and prints them. Not thread-safe.
 */
final class DatapathMonitor {
    private static final Duration TICK = Duration.ofMillis(500);
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss.SSS");

    private final NetlinkKernel kernel;
    private final OdpClient odp;
    private final Console console;
    private FlowText text = FlowText.brief();
    private Map<FlowMatch, Flow> flows = new HashMap<>();
    private Datapath.Stats stats = Datapath.Stats.NONE;

    DatapathMonitor(NetlinkKernel kernel, OdpClient odp, Console console) {
        this.kernel = kernel;
        this.odp = odp;
        this.console = console;
    }

    int run(String name) throws IOException {
        Datapath datapath = DatapathSubcommands.named(odp, name);
        try (OdpEvents events = OdpEvents.open(kernel)) {
            Optional<UpcallSocket> upcalls = listen(datapath);
            start(datapath, upcalls.isPresent());
            try {
                watch(events, datapath, upcalls);
            } finally {
                if (upcalls.isPresent()) {
                    receivers(datapath, VportSubcommands.NO_RECEIVER);
                    upcalls.get().close();
                }
            }
        }
        return Console.OK;
    }

    private void start(Datapath datapath, boolean receives) throws IOException {
        stats = datapath.stats();
        flows = dump(datapath);
        text = FlowText.brief().withPortNames(DatapathSubcommands.portNames(odp, datapath));
        print("watching " + datapath.name() + ": " + flows.size() + " flows; "
                + (receives
                        ? "no agent receives its upcalls, so they are shown here"
                        : "its upcalls are received elsewhere, so they are counted here"));
    }

    private void watch(OdpEvents events, Datapath datapath, Optional<UpcallSocket> upcalls) throws IOException {
        boolean present = true;
        while (present && !Thread.currentThread().isInterrupted()) {
            for (OdpEvent event : events.receive(TICK)) {
                print(describe(event));
            }
            if (upcalls.isPresent()) {
                upcalls.get().receive(Duration.ZERO).forEach(this::upcall);
            }
            Optional<Datapath> now = odp.datapaths().get(datapath.index());
            if (now.isPresent()) {
                counters(now.get());
                changes(dump(now.get()));
            }
            present = now.isPresent();
        }
    }

    /** Takes the upcalls only where no vport and no CPU has a receiver. */
    private Optional<UpcallSocket> listen(Datapath datapath) throws IOException {
        boolean received = datapath.features().contains(DatapathFeature.DISPATCH_UPCALL_PER_CPU)
                || odp.vports().list(datapath.index()).stream()
                        .anyMatch(vport -> vport.upcallPortIds().stream().anyMatch(id -> id != 0));
        if (received) {
            return Optional.empty();
        }
        UpcallSocket socket = UpcallSocket.open(kernel);
        receivers(datapath, List.of(socket.portId()));
        return Optional.of(socket);
    }

    private void receivers(Datapath datapath, List<Integer> portIds) throws IOException {
        if (odp.datapaths().get(datapath.index()).isEmpty()) {
            return; // deleted while it was watched
        }
        for (Vport vport : odp.vports().list(datapath.index())) {
            odp.vports().setUpcallPortIds(datapath.index(), vport.number(), portIds);
        }
    }

    private Map<FlowMatch, Flow> dump(Datapath datapath) throws IOException {
        Map<FlowMatch, Flow> found = new HashMap<>();
        odp.flows().dump(datapath.index()).forEach(flow -> found.put(flow.match(), flow));
        return found;
    }

    private void counters(Datapath datapath) {
        Datapath.Stats now = datapath.stats();
        long missed = now.missed() - stats.missed();
        long lost = now.lost() - stats.lost();
        if (missed != 0 || lost != 0) {
            print("upcalls: " + missed + " missed, " + lost + " lost, " + (now.hits() - stats.hits()) + " hits");
        }
        stats = now;
    }

    private void changes(Map<FlowMatch, Flow> now) {
        for (Flow flow : now.values()) {
            Flow before = flows.get(flow.match());
            if (before == null) {
                print("flow + " + format(flow));
            } else if (!before.actions().equals(flow.actions())) {
                print("flow = " + format(flow));
            }
        }
        for (Flow flow : flows.values()) {
            if (!now.containsKey(flow.match())) {
                print("flow - " + format(flow));
            }
        }
        flows = now;
    }

    private String format(Flow flow) {
        return text.at(MonotonicTime.now()).format(flow);
    }

    private void upcall(Upcall upcall) {
        String type = upcall.type().name().toLowerCase(Locale.ROOT);
        print("upcall " + type + ", " + upcall.packet().remaining() + " bytes: " + text.format(upcall.key()));
    }

    private void print(String line) {
        String time = LocalTime.now(ZoneId.systemDefault()).format(TIME);

        console.out().println(time + " " + line);
        console.out().flush();
    }

    private static String describe(OdpEvent event) {
        return switch (event) {
            case OdpEvent.DatapathChanged it -> "datapath = " + it.datapath().name() + by(it.requester());
            case OdpEvent.DatapathDeleted it -> "datapath - " + it.datapath().name() + by(it.requester());
            case OdpEvent.VportChanged it -> "vport = " + describe(it.vport()) + by(it.requester());
            case OdpEvent.VportDeleted it -> "vport - " + describe(it.vport()) + by(it.requester());
            case OdpEvent.EventsLost _ -> "some events were lost";
        };
    }

    private static String describe(Vport vport) {
        return vport.number().value() + ": " + DatapathSubcommands.describe(vport);
    }

    private static String by(int requester) {
        return requester == 0 ? " (by the kernel)" : " (by port id " + Integer.toUnsignedString(requester) + ")";
    }
}
