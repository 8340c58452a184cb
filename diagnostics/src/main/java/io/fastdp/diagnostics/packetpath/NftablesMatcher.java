package io.fastdp.diagnostics.packetpath;

import io.fastdp.diagnostics.packetpath.ChainTraversal.Action;
import io.fastdp.diagnostics.packetpath.ChainTraversal.Decide;
import io.fastdp.diagnostics.packetpath.ChainTraversal.Evaluation;
import io.fastdp.diagnostics.packetpath.ChainTraversal.Goto;
import io.fastdp.diagnostics.packetpath.ChainTraversal.Jump;
import io.fastdp.diagnostics.packetpath.ChainTraversal.Return;
import io.fastdp.diagnostics.packetpath.NftRegisters.Value;
import io.fastdp.netlink.AttributeReader;
import io.fastdp.netlink.nft.NftElement;
import io.fastdp.netlink.nft.NftExpression;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.NftVerdict;
import io.fastdp.netlink.nft.Ruleset;
import io.fastdp.netlink.nft.Ruleset.Chain;
import io.fastdp.netlink.nft.Ruleset.Rule;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Evaluates the nftables rules of one table against a packet, for {@link ChainTraversal}, by interpreting their kernel
 * expressions. An unknown packet field or an unsupported expression yields {@link RuleMatchResult#MAYBE}. Confined to one thread.
 */
final class NftablesMatcher implements ChainTraversal.Matcher<Chain, Rule> {
    private static final int MAX_DEPTH = 16; // NFT_JUMP_STACK_SIZE
    /** Limits how many verdicts of a map are followed if the key is unknown. */
    private static final int MAX_MAP_VERDICTS = 32;

    private static final int MARK = 3;
    private static final int TARGET_NAME = 1;

    private final Map<String, Chain> chains;
    private final SetReader sets;
    private final NftPacketFields packet;
    private Value mark;
    private boolean translates;

    /** Reads a set of the table; returns empty if it cannot be read. */
    interface SetReader {
        Optional<SetContent> read(String set);
    }

    /**
     * A set with its elements.
     *
     * @param fields the length in bytes of each field of a key, padded to whole registers
     */
    record SetContent(List<Integer> fields, List<NftElement> elements) {}

    /** @param mark the packet's mark when it enters the table */
    NftablesMatcher(Map<String, Chain> chains, SetReader sets, NftPacketFields packet, Value mark) {
        this.chains = chains;
        this.sets = sets;
        this.packet = packet;
        this.mark = mark;
    }

    /** Returns the packet's mark after the rules that have been evaluated. */
    Value mark() {
        return mark;
    }

    /** Returns whether any rule that has been evaluated may translate an address of the packet. */
    boolean mayTranslate() {
        return translates;
    }

    @Override
    public List<Rule> rules(Chain chain) {
        return chain.rules();
    }

    @Override
    public boolean hasDropPolicy(Chain chain) {
        return chain.entry().filter(Ruleset.Entry::drops).isPresent();
    }

    @Override
    public int maxDepth() {
        return MAX_DEPTH;
    }

    @Override
    public Evaluation<Chain> evaluate(Rule rule) {
        Interpreter interpreter = new Interpreter();
        RuleMatchResult match = interpreter.run(rule);
        List<NftVerdict> verdicts = interpreter.verdicts;
        List<Action<Chain>> actions =
                verdicts.stream().flatMap(verdict -> action(verdict).stream()).toList();
        return new Evaluation<>(
                match, actions, verdicts.isEmpty() || actions.size() < verdicts.size() || interpreter.mayContinue);
    }

    /** Returns empty for a verdict after which the next rule is evaluated. */
    private Optional<Action<Chain>> action(NftVerdict verdict) {
        if (verdict.equals(NftVerdict.ACCEPT)) {
            return Optional.of(new Decide<>(Verdict.ACCEPTED));
        }
        if (verdict.equals(NftVerdict.DROP)) {
            return Optional.of(new Decide<>(Verdict.REFUSED));
        }
        if (verdict.equals(NftVerdict.RETURN)) {
            return Optional.of(new Return<>());
        }
        boolean isGoto = verdict.equals(NftVerdict.goTo(verdict.chain()));
        return Optional.ofNullable(chains.get(verdict.chain()))
                .map(next -> isGoto ? new Goto<>(next) : new Jump<>(next));
    }

    /** Runs the expressions of one rule. */
    private final class Interpreter {
        private final NftRegisters registers = new NftRegisters();
        private final List<NftVerdict> verdicts = new ArrayList<>();
        /** Whether the packet may reach the next rule despite the verdicts. */
        private boolean mayContinue;

        private RuleMatchResult match = RuleMatchResult.YES;

        RuleMatchResult run(Rule rule) {
            for (NftExpression each : rule.expressions()) {
                RuleMatchResult one = expression(each);
                if (one == RuleMatchResult.NO) {
                    return RuleMatchResult.NO;
                }
                match = match.and(one);
                if (!verdicts.isEmpty()) {
                    return match;
                }
            }
            return match;
        }

        private RuleMatchResult expression(NftExpression each) {
            return switch (each.name()) {
                case "counter", "log", "last", "notrack", "dup", "flow_offload" -> RuleMatchResult.YES;
                // With a source register, the object comes from a map, which may lack the key.
                case "objref" -> number(each, 3).isPresent() ? RuleMatchResult.MAYBE : RuleMatchResult.YES;
                case "cmp" -> compare(each);
                case "range" -> range(each);
                case "lookup" -> lookup(each);
                case "match" -> IptablesMatcher.matchExpression(each, packet.packet());
                default -> execute(each) ? RuleMatchResult.YES : RuleMatchResult.MAYBE;
            };
        }

        /** Runs an expression that is no condition. Returns whether its effect is known. */
        private boolean execute(NftExpression each) {
            switch (each.name()) {
                case "meta" -> meta(each);
                case "ct" -> number(each, 1).ifPresent(to -> registers.put(to, packet.connection(number(each, 2, -1))));
                case "payload" -> number(each, 1).ifPresent(to -> registers.put(to, payload(each)));
                case "fib" -> {
                    boolean isType = number(each, 2, 0) == 3;
                    int flags = number(each, 3, 0);
                    registers.put(
                            number(each, 1, 1),
                            isType ? packet.addressType((flags & 1) != 0) : Value.unknown(Integer.BYTES));
                }
                case "immediate" -> immediate(each);
                case "bitwise" -> bitwise(each);
                case "byteorder" -> byteorder(each);
                case "reject" -> verdicts.add(NftVerdict.DROP);
                case "nat", "masq", "redir", "tproxy" -> translate();
                case "queue", "fwd" -> {
                    // A user-space program decides, or the packet goes to another device.
                    verdicts.add(NftVerdict.DROP);
                    mayContinue = true;
                    return false;
                }
                case "target" -> target(each);
                default -> {
                    registers.invalidate(); // rate limits, random numbers, sockets, header options
                    return false;
                }
            }
            return true;
        }

        private void translate() {
            translates = true;
            verdicts.add(NftVerdict.ACCEPT);
        }

        private void meta(NftExpression each) {
            int key = number(each, 2, -1);
            Optional<Integer> source = number(each, 3);
            if (source.isEmpty()) {
                registers.put(number(each, 1, 1), key == MARK ? mark : packet.meta(key));
            } else if (key == MARK) {
                mark = match == RuleMatchResult.YES
                        ? registers.get(source.get(), Integer.BYTES)
                        : Value.unknown(Integer.BYTES);
            }
        }

        private Value payload(NftExpression each) {
            return packet.payload(number(each, 2, -1), number(each, 3, 0), number(each, 4, 1));
        }

        private void immediate(NftExpression each) {
            Optional<NftVerdict> verdict = new NftRule(List.of(each), "").verdict();
            if (verdict.isEmpty()) {
                registers.put(number(each, 1, 1), Value.of(data(each, 2)));
            } else if (!verdict.get().equals(NftVerdict.CONTINUE)) {
                verdicts.add(verdict.get());
            }
        }

        private void bitwise(NftExpression each) {
            int length = number(each, 3, Integer.BYTES);
            Value value = registers.get(number(each, 1, 1), length);
            byte[] mask = Arrays.copyOf(data(each, 4), length);
            byte[] turned = Arrays.copyOf(data(each, 5), length);
            if (number(each, 6, 0) != 0) {
                value = Value.unknown(length); // shifts, and operations on two registers
            }
            for (int i = 0; i < length; i++) {
                value.octets[i] = (byte) ((value.octets[i] & mask[i]) ^ turned[i]);
                value.known[i] |= mask[i] == 0 && number(each, 6, 0) == 0;
            }
            registers.put(number(each, 2, 1), value);
        }

        private void byteorder(NftExpression each) {
            int length = number(each, 4, Integer.BYTES);
            int size = number(each, 5, Integer.BYTES);
            Value value = registers.get(number(each, 1, 1), length);
            Value turned = Value.unknown(length);
            for (int i = 0; i < length; i++) {
                int from = i / size * size + size - 1 - i % size;
                turned.octets[i] = from < length ? value.octets[from] : 0;
                turned.known[i] = from < length && value.known[from];
            }
            registers.put(number(each, 2, 1), turned);
        }

        private RuleMatchResult compare(NftExpression each) {
            byte[] wanted = data(each, 3);
            return compare(registers.get(number(each, 1, 1), wanted.length), wanted, number(each, 2, 0));
        }

        private static RuleMatchResult compare(Value value, byte[] wanted, int operation) {
            int difference = 0;
            for (int i = 0; i < wanted.length && difference == 0; i++) {
                if (value.known[i]) {
                    difference = Byte.toUnsignedInt(value.octets[i]) - Byte.toUnsignedInt(wanted[i]);
                } else if (operation > 1) {
                    return RuleMatchResult.MAYBE;
                }
            }
            if (difference == 0 && !value.isKnown()) {
                return RuleMatchResult.MAYBE;
            }
            boolean matches = switch (operation) {
                case 0 -> difference == 0;
                case 1 -> difference != 0;
                case 2 -> difference < 0;
                case 3 -> difference <= 0;
                case 4 -> difference > 0;
                default -> difference >= 0;
            };
            return RuleMatchResult.of(matches);
        }

        private RuleMatchResult range(NftExpression each) {
            byte[] first = data(each, 3);
            Value value = registers.get(number(each, 1, 1), first.length);
            RuleMatchResult inside = compare(value, first, 5).and(compare(value, data(each, 4), 3));
            return number(each, 2, 0) == 0 ? inside : inside.not();
        }

        private RuleMatchResult lookup(NftExpression each) {
            Optional<SetContent> set = string(each, 1).flatMap(sets::read);
            Optional<Integer> to = number(each, 3);
            boolean isVerdict = to.isPresent() && to.get() == 0;
            if (set.isEmpty()) {
                mayContinue = true;
                registers.invalidate();
                return RuleMatchResult.MAYBE;
            }
            RuleMatchResult found = RuleMatchResult.NO;
            for (NftElement element : set.get().elements()) {
                RuleMatchResult one = holds(element, set.get().fields(), number(each, 2, 1));
                if (one == RuleMatchResult.NO || (isVerdict && verdicts.size() > MAX_MAP_VERDICTS)) {
                    continue;
                }
                found = found == RuleMatchResult.YES ? found : one;
                if (isVerdict) {
                    element.verdict()
                            .filter(verdict -> !verdicts.contains(verdict))
                            .ifPresent(verdicts::add);
                }
                if (one == RuleMatchResult.YES) {
                    break;
                }
            }
            if (to.isPresent() && !isVerdict) {
                registers.put(to.get(), Value.unknown(Integer.BYTES * 4));
            }
            return number(each, 5, 0) == 0 ? found : found.not();
        }

        /** Returns whether a key matches a set element, which has a range for each field. */
        private RuleMatchResult holds(NftElement element, List<Integer> fields, int register) {
            byte[] first = element.first().octets();
            byte[] last = element.last().octets();
            Value key = registers.get(register, first.length);
            if (element.first().equals(element.last())) {
                return compare(key, first, 0);
            }
            RuleMatchResult all = RuleMatchResult.YES;
            int at = 0;
            for (int length : fields.size() > 1 ? fields : List.of(first.length)) {
                int end = Math.min(first.length, at + length);
                Value part = key.part(at, end - at);
                all = all.and(compare(part, Arrays.copyOfRange(first, at, end), 5));
                all = all.and(compare(part, Arrays.copyOfRange(last, at, end), 3));
                at = end;
            }
            return all;
        }

        /** Evaluates an xtables target, as iptables-nft writes it. */
        private void target(NftExpression each) {
            switch (targetName(each)) {
                case "REJECT" -> verdicts.add(NftVerdict.DROP);
                case "DNAT", "SNAT", "MASQUERADE", "REDIRECT", "NETMAP", "TPROXY" -> translate();
                case "NFQUEUE" -> {
                    verdicts.add(NftVerdict.DROP);
                    mayContinue = true;
                    match = RuleMatchResult.MAYBE;
                }
                case "MARK", "CONNMARK" -> mark = Value.unknown(Integer.BYTES);
                default -> {
                    // the target logs, or changes something that rules rarely match
                }
            }
        }
    }

    /** A 32-bit attribute of an expression. */
    static Optional<Integer> number(NftExpression of, int attribute) {
        AttributeReader from = AttributeReader.of(of.attributes());
        return from.seek(attribute) && from.length() == Integer.BYTES ? Optional.of(from.be32()) : Optional.empty();
    }

    static int number(NftExpression of, int attribute, int ifAbsent) {
        return number(of, attribute).orElse(ifAbsent);
    }

    /** The name of an xtables target, such as {@code DNAT}. */
    static String targetName(NftExpression target) {
        return string(target, TARGET_NAME).orElse("");
    }

    private static Optional<String> string(NftExpression of, int attribute) {
        AttributeReader from = AttributeReader.of(of.attributes());
        return from.seek(attribute) ? Optional.of(from.string()) : Optional.empty();
    }

    /** The value in a nested data attribute of an expression; empty if there is none. */
    static byte[] data(NftExpression of, int attribute) {
        AttributeReader from = AttributeReader.of(of.attributes());
        if (!from.seek(attribute)) {
            return new byte[0];
        }
        AttributeReader value = from.nested();
        return value.seek(1) ? value.bytes() : new byte[0];
    }
}
