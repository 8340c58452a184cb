package io.fastdp.diagnostics.packetpath;

import com.google.common.net.InetAddresses;
import com.google.common.primitives.Ints;
import io.fastdp.diagnostics.packetpath.ChainTraversal.Decide;
import io.fastdp.diagnostics.packetpath.ChainTraversal.Evaluation;
import io.fastdp.diagnostics.packetpath.ChainTraversal.Goto;
import io.fastdp.diagnostics.packetpath.ChainTraversal.Jump;
import io.fastdp.diagnostics.packetpath.ChainTraversal.Return;
import io.fastdp.firewall.iptables.IptablesSnapshot;
import io.fastdp.netlink.nft.NftExpression;
import io.fastdp.netlink.route.IpPrefix;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Evaluates the iptables rules of one table against a packet, for {@link ChainTraversal}. A chain is given by its name,
 * a rule by its command-line arguments. Unsupported options yield {@link RuleMatchResult#MAYBE}. Confined to one thread.
 */
final class IptablesMatcher implements ChainTraversal.Matcher<String, List<String>> {
    private static final int MAX_DEPTH = 32;
    private static final IptablesSnapshot NO_TABLES = IptablesSnapshot.parse("");

    private static final Set<String> KNOWN_MODULES = Set.of(
            "comment", "tcp", "udp", "icmp", "icmp6", "conntrack", "state", "mark", "addrtype", "physdev", "multiport");

    private final IptablesSnapshot tables;
    private final String table;
    private final SyntheticPacket packet;
    private long mark;
    private boolean masquerades;

    IptablesMatcher(IptablesSnapshot tables, String table, SyntheticPacket packet) {
        this.tables = tables;
        this.table = table;
        this.packet = packet;
    }

    /** Evaluates an xtables {@code match} expression that iptables-nft has put into a rule of nftables. */
    static RuleMatchResult matchExpression(NftExpression expression, SyntheticPacket packet) {
        return new IptablesMatcher(NO_TABLES, "", packet)
                .matches(IptablesSnapshot.decode(expression, packet.version()));
    }

    /** Returns whether any rule that has been evaluated may translate the packet's source address. */
    boolean mayMasquerade() {
        return masquerades;
    }

    @Override
    public List<List<String>> rules(String chain) {
        return tables.rules(table, chain);
    }

    @Override
    public boolean hasDropPolicy(String chain) {
        return tables.hasDropPolicy(table, chain);
    }

    @Override
    public int maxDepth() {
        return MAX_DEPTH;
    }

    @Override
    public Evaluation<String> evaluate(List<String> rule) {
        RuleMatchResult match = matches(rule);
        int at = targetOption(rule);
        if (match == RuleMatchResult.NO || at < 0 || at + 1 >= rule.size()) {
            return Evaluation.nonTerminating(match);
        }
        String target = rule.get(at + 1);
        if (tables.hasChain(table, target)) {
            return Evaluation.of(match, rule.get(at).equals("-g") ? new Goto<>(target) : new Jump<>(target));
        }
        if (target.equals("MARK")) {
            setMark(rule);
        }
        return switch (target) {
            case "RETURN" -> Evaluation.of(match, new Return<>());
            case "ACCEPT" -> Evaluation.of(match, new Decide<>(Verdict.ACCEPTED));
            case "DROP", "REJECT" -> Evaluation.of(match, new Decide<>(Verdict.REFUSED));
            case "DNAT", "REDIRECT" -> Evaluation.of(match, new Decide<>(Verdict.TRANSLATED));
            case "MASQUERADE", "SNAT" -> {
                masquerades = true;
                yield Evaluation.of(match, new Decide<>(Verdict.ACCEPTED));
            }
            default -> Evaluation.nonTerminating(match);
        };
    }

    /** Returns the index of {@code -j} or {@code -g}, or -1 if the rule has no target. */
    private static int targetOption(List<String> rule) {
        for (int i = 0; i < rule.size(); i += rule.get(i).equals("--comment") ? 2 : 1) {
            if (rule.get(i).equals("-j") || rule.get(i).equals("-g")) {
                return i;
            }
        }
        return -1;
    }

    private void setMark(List<String> rule) {
        for (int i = 0; i + 1 < rule.size(); i++) {
            long[] value = masked(rule.get(i + 1));
            switch (rule.get(i)) {
                case "--or-mark" -> mark |= value[0];
                case "--and-mark" -> mark &= value[0];
                case "--xor-mark" -> mark ^= value[0];
                case "--set-xmark" -> mark = (mark & ~value[1]) ^ value[0];
                case "--set-mark" -> mark = (mark & ~value[1]) | value[0];
                default -> {
                    // other arguments do not change the mark
                }
            }
        }
    }

    /** Returns whether the packet meets all conditions of a rule, whatever its target. */
    RuleMatchResult matches(List<String> rule) {
        RuleMatchResult all = RuleMatchResult.YES;
        for (int i = 0; i < rule.size() && all != RuleMatchResult.NO; i++) {
            String word = rule.get(i);
            if (word.equals("-j") || word.equals("-g")) {
                break;
            }
            boolean negated = i > 0 && rule.get(i - 1).equals("!");
            String value = i + 1 < rule.size() ? rule.get(i + 1) : "";
            RuleMatchResult match = word.startsWith("-") ? condition(word, value) : RuleMatchResult.YES;
            all = all.and(negated ? match.not() : match);
            i += word.startsWith("-") && !word.equals("--physdev-is-bridged") ? 1 : 0;
        }
        return all;
    }

    private RuleMatchResult condition(String option, String value) {
        return switch (option) {
            case "-m" -> KNOWN_MODULES.contains(value) ? RuleMatchResult.YES : RuleMatchResult.MAYBE;
            case "-s" -> RuleMatchResult.of(contains(value, packet.source()));
            case "-d" -> RuleMatchResult.of(contains(value, packet.destination()));
            case "-i" -> RuleMatchResult.of(device(value, packet.in()));
            case "-o" -> RuleMatchResult.of(device(value, packet.out()));
            case "-p" -> RuleMatchResult.of(value.equals("all") || number(value) == packet.protocol());
            case "--dport", "--dports" ->
                packet.port() == SyntheticPacket.ANY_PORT || packet.isReply()
                        ? RuleMatchResult.MAYBE
                        : RuleMatchResult.of(packet.port() != 0 && ports(value, packet.port()));
            case "--ctstate", "--state" -> RuleMatchResult.of(hasState(List.of(value.split(",", -1))));
            case "--mark" -> RuleMatchResult.of((mark & masked(value)[1]) == masked(value)[0]);
            case "--dst-type" -> local(value, packet.destination());
            case "--src-type" -> local(value, packet.source());
            case "--physdev-is-bridged" -> RuleMatchResult.of(packet.bridged());
            case "--comment" -> RuleMatchResult.YES;
            default -> RuleMatchResult.MAYBE;
        };
    }

    private boolean hasState(List<String> states) {
        return states.contains(packet.isReply() ? "ESTABLISHED" : "NEW")
                || (packet.isTranslated() && states.contains("DNAT"));
    }

    private RuleMatchResult local(String type, InetAddress address) {
        return type.equals("LOCAL")
                ? RuleMatchResult.of(packet.localAddresses().contains(address))
                : RuleMatchResult.MAYBE;
    }

    private static boolean contains(String network, InetAddress address) {
        String[] parts = network.split("/", -1);
        try {
            InetAddress first = InetAddresses.forString(parts[0]);
            int length = parts.length > 1
                    ? Integer.parseInt(parts[1])
                    : IpPrefix.host(first).length();
            return new IpPrefix(first, length).contains(address);
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private static boolean device(String name, String device) {
        return name.endsWith("+") ? device.startsWith(name.substring(0, name.length() - 1)) : name.equals(device);
    }

    private static int number(String protocol) {
        return switch (protocol) {
            case "tcp" -> 6;
            case "udp" -> 17;
            case "icmp", "ipv6-icmp", "icmpv6" -> 1;
            default -> Optional.ofNullable(Ints.tryParse(protocol)).orElse(-1);
        };
    }

    private static boolean ports(String list, int port) {
        for (String part : list.split(",", -1)) {
            String[] ends = part.split(":", -1);
            Integer first = Ints.tryParse(ends[0]);
            Integer last = Ints.tryParse(ends[ends.length - 1]);
            if (first != null && last != null && first <= port && port <= last) {
                return true;
            }
        }
        return false;
    }

    /** Parses {@code value[/mask]} into its two numbers. */
    private static long[] masked(String text) {
        String[] parts = text.split("/", -1);
        try {
            long value = Long.decode(parts[0]);
            return new long[] {value, parts.length > 1 ? Long.decode(parts[1]) : 0xffff_ffffL};
        } catch (NumberFormatException e) {
            return new long[] {0, 0};
        }
    }
}
