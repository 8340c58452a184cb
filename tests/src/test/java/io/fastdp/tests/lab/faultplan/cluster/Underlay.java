package io.fastdp.tests.lab.faultplan.cluster;

import com.google.common.base.Splitter;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.RunningCommand;
import java.util.ArrayList;
import java.util.List;

/**
 * Drops packets on the lab's switch, unseen by the hosts. It redirects them to a bridge without ports, because that is
 * the one way to filter which all kernels of the lab have.
 */
public final class Underlay {
    private static final String SINK = "sink";

    private final List<Rule> rules = new ArrayList<>();

    /** A selection of packets, as alternative matches of the {@code u32} classifier. */
    public enum Packets {
        ALL(""),
        /** The TCP connections between agents. */
        MESH(ip(6) + " match ip dport 6783 0xffff", ip(6) + " match ip sport 6783 0xffff"),
        /** VXLAN and sleeve. */
        OVERLAYS(ip(17), ip(50)),
        VXLAN(ip(17) + " match ip dport 6784 0xffff", ip(50)),
        DIRECT(
                etherType("0800") + " match ip src " + FaultCluster.RANGE,
                etherType("86dd") + " match ip6 src " + Lab.IPV6_RANGE),
        /** A quarter of the IPv4 packets, chosen by two bits of the header's checksum. */
        SOME(etherType("0800") + " match u8 0 0x05 at 11");

        private final String matches;

        Packets(String... alternatives) {
            matches = String.join("\n", alternatives);
        }

        private static String etherType(String hex) {
            return "match u16 0x" + hex + " 0xffff at -2";
        }

        private static String ip(int protocol) {
            return etherType("0800") + " match ip protocol " + protocol + " 0xff";
        }
    }

    private record Rule(Host from, Host to, Packets packets) {
        void install() {
            for (String match : Splitter.on('\n').split(packets.matches)) {
                tc(
                        "filter add dev %s egress protocol all pref 1 u32 match ether src %s %s action mirred egress redirect dev %s"
                                .formatted(to.node().underlayPort(), from.mac(), match, SINK));
            }
        }
    }

    Underlay() {
        Lab.ip("link add %s up type bridge", SINK);
    }

    /** Prepares the port of a host that has booted. Faults of the network outlast a reboot. */
    void plugIn(Host host) {
        tc("qdisc add dev " + host.node().underlayPort() + " clsact");
        rules.stream().filter(rule -> rule.to() == host).forEach(Rule::install);
    }

    /** Drops packets in one direction until {@link #restore}. */
    public void drop(Host from, Host to, Packets packets) {
        Rule rule = new Rule(from, to, packets);
        rules.add(rule);
        if (to.isOn()) {
            rule.install();
        }
    }

    /** Drops packets in both directions. */
    public void cut(Host one, Host other, Packets packets) {
        drop(one, other, packets);
        drop(other, one, packets);
    }

    public boolean isIntact() {
        return rules.isEmpty();
    }

    public void restore() {
        rules.stream()
                .map(Rule::to)
                .distinct()
                .filter(Host::isOn)
                .forEach(host -> tc("filter del dev " + host.node().underlayPort() + " egress"));
        rules.clear();
    }

    void close() {
        Lab.ip("link del %s", SINK);
    }

    private static void tc(String arguments) {
        RunningCommand.run(Lab.COMMAND_LIMIT, ("tc " + arguments).split(" +")).orFail();
    }
}
