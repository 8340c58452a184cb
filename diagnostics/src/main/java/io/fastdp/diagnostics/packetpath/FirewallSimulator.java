package io.fastdp.diagnostics.packetpath;

import io.fastdp.diagnostics.packetpath.ChainTraversal.Outcome;
import io.fastdp.diagnostics.packetpath.NftRegisters.Value;
import io.fastdp.diagnostics.packetpath.NftablesMatcher.SetContent;
import io.fastdp.firewall.iptables.IptablesSnapshot;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.Ruleset;
import io.fastdp.netlink.nft.Ruleset.Chain;
import io.fastdp.netlink.nft.Ruleset.Rule;
import io.fastdp.netlink.nft.TableName;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.netlink.route.RouteQuestion;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Predicts whether the host's firewall drops a packet, and which rule does. It evaluates all nftables tables in the
 * kernel (including those of iptables-nft), iptables-legacy and tc filters. Network policies are left out, since they
 * are explained separately. Sets and tc filters are read on demand. Confined to one thread.
 */
public final class FirewallSimulator {
    /**
     * The name prefix of the agent's tables that are skipped: those for network policies, for the bridge's split
     * horizon and for direct routing .
     */
    private static final String OWN = "fastdp-";

    private static final String SERVICES = IptablesSnapshot.KUBE_SERVICES;

    /** The ingress hook of the inet family. That of the netdev family has the number 0. */
    private static final int INET_INGRESS = 5;

    /** {@code NF_IP_PRI_NAT_DST}: where conntrack gives the reply to a masqueraded packet its real destination. */
    private static final int DESTINATION_NAT = -100;

    private final NetlinkKernel kernel;
    private final IpVersion version;
    private final IptablesEvaluator iptables;
    private final IptablesEvaluator legacy;
    private final Ruleset rules;
    private final Map<String, Integer> devices;
    private final Map<String, Optional<SetContent>> sets = new HashMap<>();

    private FirewallSimulator(
            NetlinkKernel kernel,
            IpVersion version,
            IptablesEvaluator iptables,
            IptablesEvaluator legacy,
            Ruleset rules,
            Map<String, Integer> devices) {
        this.kernel = kernel;
        this.version = version;
        this.iptables = iptables;
        this.legacy = legacy;
        this.rules = rules;
        this.devices = devices;
    }

    /** The netfilter hooks. */
    public enum Hook {
        /** Sees packets as they arrive on a device, before any other hook. */
        INGRESS(0),
        PREROUTING(0),
        INPUT(1),
        FORWARD(2),
        OUTPUT(3),
        POSTROUTING(4),
        /** Sees packets as they leave through a device. */
        EGRESS(1),
        /** The bridge hooks see bridged frames. Their input and output devices are bridge ports. */
        BRIDGE_PREROUTING(0),
        BRIDGE_FORWARD(2),
        BRIDGE_POSTROUTING(4);

        private final int number;

        Hook(int number) {
            this.number = number;
        }
    }

    /**
     * A rule or chain policy that drops or rejects a packet.
     *
     * @param key identifies the rule for {@link #packets}
     * @param isCertain whether the packet is certain to be refused
     */
    public record Refusal(String key, FirewallRuleDescription name, boolean isCertain) {
        /** Converts this to the form in which routing faults are reported. */
        HostFault toFault(String bridge) {
            return new HostFault(name.program(), "refuses packets (" + name.text() + ")", toDo(bridge));
        }

        public String toDo(String deviceOrAddress) {
            return "change that rule, or insert one before it, to accept traffic from and to " + deviceOrAddress;
        }
    }

    /** Reads the host's current rules for one IP version. Blocks on iptables. */
    public static FirewallSimulator read(NetlinkKernel kernel, IpVersion version) throws IOException {
        return read(kernel, version, Optional.empty());
    }

    /** Like {@link #read}, but also lists the rules of iptables-nft, which are needed to resolve services. */
    public static FirewallSimulator readWithServices(NetlinkKernel kernel, IpVersion version) throws IOException {
        return read(kernel, version, IptablesSnapshot.readNft(version));
    }

    private static FirewallSimulator read(NetlinkKernel kernel, IpVersion version, Optional<IptablesSnapshot> nft)
            throws IOException {
        Optional<IptablesSnapshot> legacy = IptablesSnapshot.readLegacy(version);
        Map<String, Integer> devices = new HashMap<>();
        try (RouteNetlink route = RouteNetlink.open(kernel)) {
            for (Link link : route.links().list()) {
                devices.put(link.name(), link.index().value());
            }
        }
        return new FirewallSimulator(
                kernel,
                version,
                new IptablesEvaluator(
                        Stream.concat(legacy.stream(), nft.stream()).toList()),
                new IptablesEvaluator(legacy.stream().toList()),
                Ruleset.read(kernel),
                devices);
    }

    /** Returns these rules if they are of this IP version, and otherwise reads those of the other. */
    public FirewallSimulator forVersion(IpVersion wanted) throws IOException {
        return wanted == version ? this : read(kernel, wanted);
    }

    /** Uses the rules in the output of {@code iptables-save}. */
    public static FirewallSimulator of(NetlinkKernel kernel, String listing) {
        IptablesEvaluator rules = IptablesEvaluator.of(listing);
        return new FirewallSimulator(kernel, IpVersion.IPV4, rules, rules, Ruleset.empty(), Map.of());
    }

    /** Returns an evaluator for the iptables rules that were listed. */
    public IptablesEvaluator iptables() {
        return iptables;
    }

    /** Whether any table of nftables, or the table nat or filter of iptables, has a chain of this name. */
    public boolean hasChain(String name) {
        return iptables.hasChain(name) || rules.chains().values().stream().anyMatch(table -> table.containsKey(name));
    }

    /** Whether kube-proxy has rules here. */
    public boolean hasServices() {
        return hasChain(SERVICES)
                || rules.chains().keySet().stream()
                        .anyMatch(table -> table.name().equals("kube-proxy"));
    }

    /** Returns the network outside of which kube-proxy masquerades the clients of Services, if its rules name one. */
    public Optional<IpPrefix> clusterCidr() {
        return KubeProxyClusterCidr.in(rules, version).or(legacy::clusterCidr);
    }

    /** Returns the packet counter of a rule, or empty if there is no such rule or it has no counter. */
    public Optional<Long> packets(String key) {
        return rules.chains().values().stream()
                .flatMap(table -> table.values().stream())
                .filter(chain -> key.startsWith(place(chain)))
                .flatMap(chain -> chain.rules().stream()
                        .filter(rule -> key.equals(place(chain) + rule.handle()))
                        .flatMap(rule -> rule.packets().stream()))
                .findFirst()
                .or(() -> iptables.packets(key));
    }

    private static String place(Chain chain) {
        return chain.table() + " " + chain.name() + " ";
    }

    /** Returns the rule that is certain to refuse a forwarded packet, at any hook from ingress to egress. */
    public Optional<Refusal> ofForwarded(SyntheticPacket packet) {
        return traversal().ofForwarded(packet);
    }

    /**
     * Returns the rule that is certain to refuse the reply from another network to a container. If the connection may be
     * masqueraded, rules before NAT, such as those of the raw table, see this host's address as the destination.
     */
    public Optional<Refusal> ofExternalReply(SyntheticPacket reply) {
        Optional<InetAddress> host = mayMasquerade(reply.request()) ? sourceTowards(reply.source()) : Optional.empty();
        return new Traversal(host.map(reply::toHost)).ofForwarded(reply);
    }

    private boolean mayMasquerade(SyntheticPacket packet) {
        for (Chain chain : chains(Hook.POSTROUTING, packet)) {
            NftablesMatcher matcher = matcher(chain, packet, NftPacketFields.host(0));
            ChainTraversal.outcomes(matcher, chain);
            if (matcher.mayTranslate()) {
                return true;
            }
        }
        return legacy.mayMasquerade(packet);
    }

    /** Returns the NAT rule that changes a packet which this host sends, unless an uncertain rule takes it first. */
    public Optional<FirewallRuleDescription> natRule(SyntheticPacket packet) {
        for (Hook hook : List.of(Hook.OUTPUT, Hook.POSTROUTING)) {
            for (Chain chain : chains(hook, packet)) {
                NftablesMatcher matcher = matcher(chain, packet, NftPacketFields.host(0));
                Optional<FirewallRuleDescription> found = ChainTraversal.lastOutcome(matcher, chain)
                        .filter(end -> end.rule().stream().anyMatch(rule -> NatTargets.changes(rule, packet)))
                        .map(end -> FirewallRuleDescription.of(end.chain(), end.rule()));
                if (found.isPresent()) {
                    return found;
                }
            }
            Optional<String> ofLegacy = legacy.natRule(hook.name(), packet);
            if (ofLegacy.isPresent()) {
                return ofLegacy.map(FirewallRuleDescription::ofIptables);
            }
        }
        return Optional.empty();
    }

    private Optional<InetAddress> sourceTowards(InetAddress destination) {
        try (RouteNetlink route = RouteNetlink.open(kernel)) {
            return route.routes().ask(RouteQuestion.to(destination)).source();
        } catch (NetlinkException e) {
            return Optional.empty();
        }
    }

    private NftablesMatcher matcher(Chain chain, SyntheticPacket packet, Value mark) {
        Map<String, Chain> chains = rules.chains().getOrDefault(chain.table(), Map.of());
        return new NftablesMatcher(chains, set -> set(chain.table(), set), new NftPacketFields(packet, devices), mark);
    }

    /** Returns the rule that is certain to refuse a packet at one of these hooks. */
    public Optional<Refusal> refusal(SyntheticPacket packet, Hook... hooks) {
        return traversal().certainRefusal(packet, hooks);
    }

    /** Starts to follow one packet from hook to hook. */
    public Traversal traversal() {
        return new Traversal(Optional.empty());
    }

    /**
     * Follows one packet through the hooks. It carries the packet's mark, which a rule may set and a later hook may
     * match.
     */
    public final class Traversal {
        /** The packet as it arrives, if conntrack then translates its destination. */
        private final Optional<SyntheticPacket> beforeNat;

        private Value mark = NftPacketFields.host(0);

        private Traversal(Optional<SyntheticPacket> beforeNat) {
            this.beforeNat = beforeNat;
        }

        /** Returns the rule that is certain to refuse a forwarded packet, at any hook from ingress to egress. */
        public Optional<Refusal> ofForwarded(SyntheticPacket packet) {
            return certainRefusal(packet, Hook.INGRESS, Hook.PREROUTING, Hook.FORWARD, Hook.POSTROUTING, Hook.EGRESS);
        }

        private Optional<Refusal> certainRefusal(SyntheticPacket packet, Hook... hooks) {
            for (Hook hook : hooks) {
                Optional<Refusal> refusal = refusal(hook, packet).filter(Refusal::isCertain);
                if (refusal.isPresent()) {
                    return refusal;
                }
            }
            return Optional.empty();
        }

        /**
         * Returns the first rule that is certain to refuse the packet at a hook, or else the first that may refuse it.
         */
        public Optional<Refusal> refusal(Hook hook, SyntheticPacket packet) {
            List<Refusal> found = new ArrayList<>(ofTrafficControl(hook, packet));
            for (Chain chain : chains(hook, packet)) {
                boolean early = hook == Hook.INGRESS
                        || (hook == Hook.PREROUTING
                                && chain.entry().orElseThrow().priority() < DESTINATION_NAT);
                SyntheticPacket seen = early ? beforeNat.orElse(packet) : packet;
                NftablesMatcher matcher = matcher(chain, seen, mark);
                List<Outcome<Chain, Rule>> outcomes = ChainTraversal.outcomes(matcher, chain);
                mark = matcher.mark();
                List<Outcome<Chain, Rule>> refusing = outcomes.stream()
                        .filter(outcome -> outcome.verdict() == Verdict.REFUSED)
                        .toList();
                if (!refusing.isEmpty()) {
                    found.add(named(refusing.get(0), refusing.size() == outcomes.size()));
                }
            }
            // In the prerouting hook, all tables of iptables that can refuse a packet come before NAT.
            found.addAll(ofLegacy(hook, hook == Hook.PREROUTING ? beforeNat.orElse(packet) : packet));
            return found.stream()
                    .filter(Refusal::isCertain)
                    .findFirst()
                    .or(() -> found.stream().findFirst());
        }
    }

    private static Refusal named(Outcome<Chain, Rule> end, boolean isSure) {
        String rule = end.rule().map(found -> Long.toString(found.handle())).orElse("policy");
        return new Refusal(place(end.chain()) + rule, FirewallRuleDescription.of(end.chain(), end.rule()), isSure);
    }

    private List<Chain> chains(Hook hook, SyntheticPacket packet) {
        Set<NftFamily> ip = Set.of(NftFamily.INET, NftFamily.of(packet.version()));
        Stream<Chain> found = switch (hook) {
            case INGRESS ->
                Stream.concat(
                        ofDevice(rules.at(Set.of(NftFamily.NETDEV), hook.number), packet.in()),
                        ofDevice(rules.at(Set.of(NftFamily.INET), INET_INGRESS), packet.in()));
            case EGRESS -> ofDevice(rules.at(Set.of(NftFamily.NETDEV), hook.number), packet.out());
            case BRIDGE_PREROUTING, BRIDGE_FORWARD, BRIDGE_POSTROUTING ->
                rules.at(Set.of(NftFamily.BRIDGE), hook.number).stream();
            default -> rules.at(ip, hook.number).stream();
        };
        return found.filter(chain -> !chain.table().name().startsWith(OWN))
                .filter(chain ->
                        !packet.isReply() || !chain.entry().orElseThrow().isNat())
                .toList();
    }

    private static Stream<Chain> ofDevice(List<Chain> chains, String device) {
        return chains.stream()
                .filter(chain -> chain.entry().orElseThrow().devices().contains(device));
    }

    private List<Refusal> ofTrafficControl(Hook hook, SyntheticPacket packet) {
        String device = hook == Hook.INGRESS ? packet.in() : hook == Hook.EGRESS ? packet.out() : "";
        if (!devices.containsKey(device)) {
            return List.of();
        }
        try (RouteNetlink route = RouteNetlink.open(kernel)) {
            String place = "tc filter show dev " + device + (hook == Hook.INGRESS ? " ingress" : " egress");
            return route.links().droppingFilters(new LinkIndex(devices.get(device)), hook == Hook.INGRESS).stream()
                    .map(filter -> new Refusal(
                            place,
                            new FirewallRuleDescription(
                                    FirewallRuleDescription.TRAFFIC_CONTROL,
                                    "'" + place + "'",
                                    filter.kind() + " drop"),
                            filter.dropsAll()))
                    .toList();
        } catch (NetlinkException e) {
            return List.of(); // the device was deleted
        }
    }

    private List<Refusal> ofLegacy(Hook hook, SyntheticPacket packet) {
        List<Refusal> found = new ArrayList<>();
        for (String table : IptablesEvaluator.FILTERING_TABLES) {
            List<IptablesEvaluator.Result> ends = legacy.evaluate(table, hook.name(), packet);
            ends.stream()
                    .filter(end -> end.verdict() == Verdict.REFUSED)
                    .findFirst()
                    .map(end ->
                            new Refusal(end.rule(), FirewallRuleDescription.ofIptables(end.rule()), ends.size() == 1))
                    .ifPresent(found::add);
        }
        return found;
    }

    private Optional<SetContent> set(TableName table, String name) {
        return sets.computeIfAbsent(table + " " + name, key -> {
            try (NftNetlink nft = NftNetlink.open(kernel)) {
                for (NftSet set : nft.sets(table)) {
                    boolean isClear = set.key().size() < 2 || !set.key().contains(FieldType.OTHER);
                    if (set.name().equals(name) && isClear) {
                        List<Integer> fields = set.key().stream()
                                .map(type -> (type.length() + 3) / 4 * 4)
                                .toList();
                        return Optional.of(new SetContent(fields, nft.elements(table, set)));
                    }
                }
                return Optional.empty();
            } catch (NetlinkException e) {
                return Optional.empty(); // the set's content is then unknown
            }
        });
    }
}
