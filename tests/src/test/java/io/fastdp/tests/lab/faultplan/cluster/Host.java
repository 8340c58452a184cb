package io.fastdp.tests.lab.faultplan.cluster;

import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.PasswordFiles;
import io.fastdp.tests.lab.faults.HostChange;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;

/** A machine that can be switched off. Its disk and settings last, and each boot gives it a new {@link Node}. */
public final class Host {
    private static final int CARD_MEGABITS = 50;

    private final FaultCluster cluster;
    private final int number;
    private final AgentProcess agent;
    private final PasswordFiles passwords;
    private final Set<Feature> features = EnumSet.noneOf(Feature.class);
    private Path program = Environment.program();
    private Node node;
    private Optional<HostChange> change = Optional.empty();
    private Optional<Path> snapshot = Optional.empty();
    private boolean hasSecondAddress;
    private boolean on;
    private int boots;
    private int disks;

    Host(FaultCluster cluster, int number, Set<Feature> features) {
        this.cluster = cluster;
        this.number = number;
        this.features.addAll(features);
        this.node = cluster.lab().node(number);
        this.passwords = PasswordFiles.create(cluster.lab().directory("password" + number), "the first password");
        this.agent = new AgentProcess(cluster, this);
    }

    /** Returns the network namespace of the latest boot. It exists only while the host is on. */
    public Node node() {
        return node;
    }

    FaultCluster cluster() {
        return cluster;
    }

    public boolean isolates(String slot) {
        return has(Feature.ISOLATE_SUBNETS) && slot.compareTo("d") >= 0;
    }

    public PasswordFiles passwords() {
        return passwords;
    }

    public AgentProcess agent() {
        return agent;
    }

    public boolean isOn() {
        return on;
    }

    String mac() {
        return "02:00:00:00:01:%02x".formatted(number);
    }

    void boot() {
        node = cluster.lab().node(number);
        on = true;
        boots++;
        shell("ip link set eth0 address %s && echo %s >%s/boot_id".formatted(mac(), UUID.randomUUID(), runDirectory()))
                .orFail();
        node.enableForwarding();
        cluster.underlay().plugIn(this);
        if (features.contains(Feature.ESP_OFFLOAD)) {
            cluster.lab().enableGro(node);
            cluster.lab().shape(node, CARD_MEGABITS, "fq_codel");
        }
        if (features.contains(Feature.EBPF)) {
            // The cache has other rules on a host without br_netfilter.
            shell(
                            "modprobe -q br_netfilter; for tables in iptables ip6tables; do sysctl -qw net.bridge.bridge-nf-call-$tables=%d; done"
                                    .formatted(number == 2 ? 0 : 1))
                    .orFail();
        }
        if (has(Feature.PASSWORD)) {
            cluster.wire().attach(this);
        }
        if (!cluster.kernel().nftables()) {
            cluster.wire().onUnguarded(this);
        }
    }

    /** Cuts the power, so that no peer sees a connection close. The host's containers die. */
    public void powerOff() {
        if (on) {
            cluster.traffic().allowLoss(this);
            cluster.probes().stop(this);
            Lab.ip("link set %s nomaster", node.underlayPort());
            agent.kill();
            cluster.containers().on(this).forEach(cluster.containers()::kill);
            cluster.wire().detach(this);
            change = Optional.empty();
            hasSecondAddress = false;
            cluster.lab().unplug(node);
            cluster.lab().remove(node);
            on = false;
        }
    }

    /** Replaces the host's change of its NAT rules, addresses or routes. A reboot ends it. */
    public void change(HostChange next) {
        undoChange(any -> true);
        cluster.traffic().allowLoss(this);
        cluster.probes().stop(this); // A NAT rule may lead the probes to another host.
        next.make(node);
        change = Optional.of(next);
        hasSecondAddress = true;
    }

    /** Undoes the host's change if it is of such a kind. */
    public void undoChange(Predicate<HostChange> kind) {
        if (change.filter(kind).isPresent()) {
            cluster.traffic().allowLoss(this);
            change.get().undo(node);
            change = Optional.empty();
        }
    }

    boolean isChanged() {
        return change.isPresent();
    }

    public boolean hasSecondAddress() {
        return hasSecondAddress;
    }

    /** Returns the directory that stands for {@code /run/fastdp}, which a reboot empties. */
    Path runDirectory() {
        return cluster.lab().directory(this + "-run" + boots);
    }

    public Path cniSocket() {
        return runDirectory().resolve("cni.sock");
    }

    public Path disk() {
        return cluster.lab().directory(this + "-disk" + disks);
    }

    public String dbPrefixFlag() {
        return "--db-prefix=" + disk().resolve("weave");
    }

    /** Copies the disk of a running agent. A file may be replaced meanwhile, so the copy is repeated until it succeeds. */
    public void takeSnapshot() {
        Path copy = cluster.lab().directory(this + "-snapshot");
        Lab.shell("until rm -rf %1$s && cp -a %2$s %1$s; do :; done".formatted(copy, disk()))
                .orFail();
        snapshot = Optional.of(copy);
    }

    public boolean hasSnapshot() {
        return snapshot.isPresent();
    }

    public void restoreSnapshot() {
        replaceDisk();
        Lab.shell("cp -a %s/. %s".formatted(snapshot.orElseThrow(), disk())).orFail();
    }

    /** Gives the next agent an empty disk. */
    public void replaceDisk() {
        disks++;
        cluster.containers().on(this).forEach(Container::forgetName);
    }

    public boolean has(Feature feature) {
        return features.contains(feature);
    }

    /** Changes a flag of the next agent. */
    public void toggle(Feature feature) {
        if (feature.changesDataPath()) {
            cluster.traffic().allowLoss(this);
        }
        if (!features.remove(feature)) {
            features.add(feature);
        }
    }

    /** Chooses the program of the next agent. */
    public void install(Path next) {
        program = next;
    }

    public Path program() {
        return program;
    }

    /** Whether the program under test is installed, and not the latest release. */
    public boolean isCurrent() {
        return program.equals(Environment.program());
    }

    public boolean hasOnlySleeve() {
        return has(Feature.NO_FASTDP)
                || (has(Feature.PASSWORD) && !cluster.kernel().esp());
    }

    public CommandResult shell(String line) {
        return node.run("sh", "-c", line);
    }

    /** Returns the MTU of a device, or 0 if the device is missing. */
    public int mtu(String device) {
        return Lab.routing(
                node.name(),
                route -> route.links().get(device).map(link -> link.mtu()).orElse(0));
    }

    /** Returns the IPv4 addresses on the bridge. */
    public List<String> bridgeAddresses() {
        return Lab.routing(node.name(), route -> {
            var bridge = route.links().get("weave");
            if (bridge.isEmpty()) {
                return List.of();
            }
            return route.addresses().of(bridge.get().index()).stream()
                    .map(each -> each.prefix().address())
                    .filter(Inet4Address.class::isInstance)
                    .map(InetAddress::getHostAddress)
                    .toList();
        });
    }

    @Override
    public String toString() {
        return node.name();
    }
}
