package io.fastdp.policy.kernel;

import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftChange;
import io.fastdp.netlink.nft.NftElement;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.PacketField;
import io.fastdp.netlink.nft.TableChanges;
import io.fastdp.policy.table.Change;
import io.fastdp.policy.table.Digest;
import io.fastdp.policy.table.Field;
import io.fastdp.policy.table.Match;
import io.fastdp.policy.table.Rule;
import io.fastdp.policy.table.RuleAction;
import io.fastdp.policy.table.SetSpec;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Encodes changes and rules for the kernel. Immutable. */
final class ChangeEncoder {
    private static final int ETHER_IPV4 = 0x0800;
    private static final int ETHER_IPV6 = 0x86dd;

    /** Octets of a logged packet: the headers of IPv6 and TCP with options. */
    private static final int SNAP_LENGTH = 128;

    private static final int LOGS_A_SECOND = 100;
    private static final int LOG_BURST = 100;
    private static final int COMMENT = 16;

    private final boolean canReset;

    /** @param canReset whether the kernel can answer with resets of TCP */
    ChangeEncoder(boolean canReset) {
        this.canReset = canReset;
    }

    List<NftChange> encode(List<Change> changes) {
        List<NftChange> encoded = new ArrayList<>();
        // Most rules occur in several chains.
        Map<NftFamily, Map<Rule, NftRule>> rules = new EnumMap<>(NftFamily.class);
        for (Change change : changes) {
            TableChanges table = new TableChanges(change.table());
            if (change instanceof Change.AddTable) {
                encoded.add(table.addTable());
            } else if (change instanceof Change.DeleteTable) {
                encoded.add(table.deleteTable());
            } else if (change instanceof Change.AddCounter add) {
                encoded.add(table.addCounter(add.counter()));
            } else if (change instanceof Change.DeleteCounter delete) {
                encoded.add(table.deleteCounter(delete.counter()));
            } else if (change instanceof Change.AddSet add) {
                encoded.add(table.addSet(add.set()));
            } else if (change instanceof Change.DeleteSet delete) {
                encoded.add(table.deleteSet(delete.set()));
            } else if (change instanceof Change.AddElements add) {
                encoded.add(table.addElements(add.set().set(), elements(add.set())));
            } else if (change instanceof Change.DeleteElements delete) {
                encoded.add(table.deleteElements(delete.set().set(), elements(delete.set())));
            } else if (change instanceof Change.AddChain add) {
                encoded.add(table.addChain(add.chain()));
            } else if (change instanceof Change.DeleteChain delete) {
                encoded.add(table.deleteChain(delete.chain()));
            } else if (change instanceof Change.DeleteRules delete) {
                encoded.add(table.flushChain(delete.chain()));
            } else if (change instanceof Change.AddRules add) {
                NftFamily family = change.table().family();
                Map<Rule, NftRule> known = rules.computeIfAbsent(family, each -> new HashMap<>());
                for (Rule rule : add.chain().rules()) {
                    encoded.add(table.appendRule(
                            add.chain().name(), known.computeIfAbsent(rule, each -> encode(family, each))));
                }
            }
        }
        return encoded;
    }

    private static List<NftElement> elements(SetSpec set) {
        List<NftElement> elements = new ArrayList<>();
        for (int i = 0; i < set.keys().size(); i++) {
            if (set.set().ranges()) {
                elements.add(NftElement.range(set.range(i).first(), set.range(i).last()));
            } else {
                NftElement element = NftElement.of(set.keys().get(i));
                elements.add(set.set().verdicts() ? element.to(set.verdicts().get(i)) : element);
            }
        }
        return elements;
    }

    /** A comment that identifies the rule when it is read back. */
    static String comment(Rule rule) {
        return Digest.of(List.of(rule.toString())).substring(0, COMMENT);
    }

    NftRule encode(NftFamily family, Rule rule) {
        NftRule.Builder builder = NftRule.builder().comment(comment(rule));
        requireVersion(family, rule, builder);
        for (Match match : rule.matches()) {
            add(match, builder);
        }
        RuleAction action = rule.action();
        if (action instanceof RuleAction.Decide decide) {
            return builder.verdict(decide.verdict());
        }
        if (action instanceof RuleAction.Dispatch dispatch) {
            return builder.verdictFrom(dispatch.map(), fields(dispatch.key()));
        }
        if (action instanceof RuleAction.Log log) {
            return builder.limit(LOGS_A_SECOND, LOG_BURST)
                    .log(log.group(), SNAP_LENGTH, log.reason())
                    .goOn();
        }
        if (action instanceof RuleAction.Reset reset) {
            return canReset ? builder.resetTcp(reset.destination() == Field.IPV4_DESTINATION) : builder.drop();
        }
        if (action instanceof RuleAction.Label label) {
            return builder.serviceBits(RuleAction.LABEL, label.set()).goOn();
        }
        return builder.count(((RuleAction.Count) action).counter()).goOn();
    }

    /** Adds a match on the IP version if the rule reads addresses, whose offsets depend on it. */
    private static void requireVersion(NftFamily family, Rule rule, NftRule.Builder builder) {
        List<Field> all = new ArrayList<>();
        for (Match match : rule.matches()) {
            if (match instanceof Match.In in) {
                all.addAll(in.key());
            } else if (match instanceof Match.Bits bits) {
                all.add(bits.field());
            }
        }
        if (rule.action() instanceof RuleAction.Dispatch dispatch) {
            all.addAll(dispatch.key());
        } else if (rule.action() instanceof RuleAction.Reset reset) {
            all.add(reset.destination());
        }
        boolean ipv4 = all.contains(Field.IPV4_SOURCE)
                || all.contains(Field.IPV4_DESTINATION)
                || all.contains(Field.IPV4_SERVICE);
        boolean ipv6 = all.contains(Field.IPV6_SOURCE) || all.contains(Field.IPV6_DESTINATION);
        if (!ipv4 && !ipv6) {
            return;
        }
        if (family == NftFamily.BRIDGE) {
            builder.equal(PacketField.ETHER_TYPE, FieldValue.be16(ipv4 ? ETHER_IPV4 : ETHER_IPV6), true);
        } else {
            builder.equal(PacketField.IP_VERSION, ipv4 ? PacketField.IPV4 : PacketField.IPV6, true);
        }
    }

    private static void add(Match match, NftRule.Builder builder) {
        if (match instanceof Match.In in) {
            builder.in(in.set(), true, fields(in.key()));
        } else if (match instanceof Match.Between between) {
            Field field = between.field();
            FieldValue first = field.value(between.first());
            if (between.first() == between.last()) {
                builder.equal(field.field(), first, true);
            } else {
                builder.between(field.field(), first, field.value(between.last()), true);
            }
        } else if (match instanceof Match.Bits bits) {
            builder.anyBit(bits.field().field(), bits.field().value(bits.mask()), bits.any());
        } else {
            throw new IllegalArgumentException("unknown case: " + match);
        }
    }

    private static PacketField[] fields(List<Field> fields) {
        return fields.stream().map(Field::field).toArray(PacketField[]::new);
    }
}
