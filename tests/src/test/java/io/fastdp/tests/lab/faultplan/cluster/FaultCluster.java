package io.fastdp.tests.lab.faultplan.cluster;

import io.fastdp.ipam.address.Cidr;
import io.fastdp.tests.lab.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Hosts with real agents on one switch, their containers, and the violations that have been seen among them. */
public final class FaultCluster implements AutoCloseable {
    /** The names by which a plan refers to containers. */
    public static final List<String> SLOTS = List.of("a", "b", "c", "d", "e");

    /** The range is small, so that addresses are reused and nodes must ask each other for more. */
    static final String PREFIX_LENGTH = "/27";

    static final String RANGE = "10.32.0.0" + PREFIX_LENGTH;

    public static final List<String> ADDRESSES =
            IntStream.rangeClosed(1, 30).mapToObj(last -> "10.32.0." + last).toList();

    /** With isolation, the slots d and e are in this subnet. */
    public static final Cidr ISOLATED = Cidr.parse("10.32.0.16/28");

    public static final int MTU = 1500;

    private static final String DROP_COUNTERS =
            "ip -s link; ovs-dpctl show; nft list counters; cd /proc/net; cat xfrm_stat softnet_stat snmp snmp6";

    /** The agents' mount point, which must not stay behind for the lab's next test. */
    private static final Path RUN_DIRECTORY = Path.of("/run/fastdp");

    private final boolean hadRunDirectory = Files.exists(RUN_DIRECTORY);
    private final Lab lab = Lab.open(MTU);
    private final KernelSupport kernel = KernelSupport.probe();
    private final Underlay underlay = new Underlay();
    private final Violations violations = new Violations();
    private final WireTap wire = new WireTap();
    private final List<Host> hosts = new ArrayList<>();
    private final Containers containers = new Containers(this);
    private final BackgroundTraffic traffic = new BackgroundTraffic(this);
    private final PortProbes probes = new PortProbes();
    private final Journal journal;
    private final Stranger stranger;

    /** Creates hosts that are still switched off. */
    public FaultCluster(int size, Set<Feature> features, Journal journal) {
        this.journal = journal;
        for (int number = 1; number <= size; number++) {
            hosts.add(new Host(this, number, features));
        }
        stranger = new Stranger(this);
    }

    /** Returns a host by its number, which starts at 1. */
    public Host host(int number) {
        return hosts.get(number - 1);
    }

    public List<Host> hosts() {
        return List.copyOf(hosts);
    }

    public List<Host> peersOf(Host host) {
        return hosts.stream().filter(each -> each != host).toList();
    }

    /** Returns the addresses that no agent has recorded and no container uses. */
    public Set<String> freeAddresses() throws IOException {
        Set<String> free = new TreeSet<>(ADDRESSES);
        for (Host host : hosts) {
            free.removeAll(host.agent().allocations().keySet());
        }
        containers.all().forEach(container -> free.remove(container.address()));
        return free;
    }

    /** Writes the kernel tables and the agent's report of each host into the journal. */
    public void dump() {
        for (Host host : hosts) {
            String file = host + ".state";
            if (host.isOn()) {
                KernelTables.of(host)
                        .forEach((name, lines) ->
                                journal.append(file, "# " + name + "\n" + String.join("\n", lines) + "\n"));
                journal.append(
                        file, "# drop counters\n" + host.shell(DROP_COUNTERS).output());
            }
            if (host.agent().answers()) {
                Stream.of("/ip", "/report")
                        .forEach(path -> journal.append(file, host.agent().api().http(path) + "\n"));
            }
        }
    }

    public Lab lab() {
        return lab;
    }

    public KernelSupport kernel() {
        return kernel;
    }

    public Underlay underlay() {
        return underlay;
    }

    public Stranger stranger() {
        return stranger;
    }

    public WireTap wire() {
        return wire;
    }

    public PortProbes probes() {
        return probes;
    }

    public Containers containers() {
        return containers;
    }

    public BackgroundTraffic traffic() {
        return traffic;
    }

    public Violations violations() {
        return violations;
    }

    public Journal journal() {
        return journal;
    }

    @Override
    public void close() {
        try (lab) {
            stranger.close();
            traffic.close();
            probes.close();
            wire.close();
            containers.all().forEach(Container::destroy);
            underlay.close();
        }
        if (!hadRunDirectory) {
            Lab.shell("rm -df " + RUN_DIRECTORY).orFail();
        }
    }
}
