package io.fastdp.diagnostics.packetpath;

import io.fastdp.firewall.iptables.IptablesSnapshot;
import io.fastdp.netlink.IpAddresses;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.nft.NftExpression;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.Ruleset;
import io.fastdp.netlink.route.IpPrefix;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the value of kube-proxy's {@code --cluster-cidr} in the kernel's rules. Stateless.
 *
 * <p>In each mode, kube-proxy marks a packet to a Service for masquerading if its source is not in that network. The
 * rule is in the chain that all Services share, or in the chain of each Service.
 */
final class KubeProxyClusterCidr {
    private static final String IPTABLES_MARK = "KUBE-MARK-MASQ";
    private static final String IPTABLES_SERVICE = "KUBE-SVC-";
    private static final Set<String> MARK_CHAINS = Set.of(IPTABLES_MARK, "mark-for-masquerade");

    /** Attributes and values of {@code linux/netfilter/nf_tables.h}. */
    private static final int PAYLOAD_BASE = 2;

    private static final int PAYLOAD_OFFSET = 3;
    private static final int NETWORK_HEADER = 1;
    private static final int BITWISE_MASK = 4;
    private static final int CMP_OP = 2;
    private static final int CMP_DATA = 3;
    private static final int NOT_EQUAL = 1;

    private KubeProxyClusterCidr() {}

    /** Searches the tables of kube-proxy's nftables mode and of iptables-nft. */
    static Optional<IpPrefix> in(Ruleset rules, IpVersion version) {
        return rules.chains().values().stream()
                .flatMap(table -> table.values().stream())
                .filter(chain -> chain.table().family() == NftFamily.of(version))
                .filter(chain -> isOfServices(chain.name()))
                .flatMap(chain -> chain.rules().stream())
                .flatMap(rule -> exemptSource(rule.expressions(), version).stream())
                .findFirst();
    }

    private static boolean isOfServices(String chain) {
        return chain.equals(IptablesSnapshot.KUBE_SERVICES)
                || chain.startsWith(IPTABLES_SERVICE)
                || chain.startsWith("service");
    }

    private static Optional<IpPrefix> exemptSource(List<NftExpression> rule, IpVersion version) {
        if (new NftRule(rule, "")
                .verdict()
                .filter(it -> MARK_CHAINS.contains(it.chain()))
                .isEmpty()) {
            return Optional.empty();
        }
        boolean isSource = false;
        Optional<byte[]> mask = Optional.empty();
        for (NftExpression each : rule) {
            if (each.name().equals("bitwise")) {
                mask = Optional.of(NftablesMatcher.data(each, BITWISE_MASK));
            } else if (isSource && each.name().equals("cmp") && has(each, CMP_OP, NOT_EQUAL)) {
                // A prefix of whole octets is compared without a mask.
                byte[] value = NftablesMatcher.data(each, CMP_DATA);
                int length =
                        mask.map(bits -> new BigInteger(1, bits).bitCount()).orElse(value.length * Byte.SIZE);
                return Optional.of(
                        new IpPrefix(IpAddresses.exact(Arrays.copyOf(value, version.addressLength())), length));
            } else {
                isSource = each.name().equals("payload")
                        && has(each, PAYLOAD_BASE, NETWORK_HEADER)
                        && has(each, PAYLOAD_OFFSET, version.sourceOffset());
                mask = Optional.empty();
            }
        }
        return Optional.empty();
    }

    private static boolean has(NftExpression expression, int attribute, int value) {
        return NftablesMatcher.number(expression, attribute).equals(Optional.of(value));
    }

    /** Searches a listing of iptables. */
    static Optional<IpPrefix> in(IptablesSnapshot tables) {
        List<List<String>> shared = tables.rules("nat", IptablesSnapshot.KUBE_SERVICES);
        Stream<List<String>> ofServices = shared.stream()
                .map(KubeProxyClusterCidr::target)
                .filter(chain -> chain.startsWith(IPTABLES_SERVICE))
                .flatMap(chain -> tables.rules("nat", chain).stream());
        return Stream.concat(shared.stream(), ofServices)
                .filter(rule -> target(rule).equals(IPTABLES_MARK))
                .flatMap(rule -> after(rule, List.of("!", "-s")).stream())
                .filter(network -> network.matches("[0-9a-f:.]+/\\d+"))
                .map(IpPrefix::parse)
                .findFirst();
    }

    private static String target(List<String> rule) {
        return after(rule, List.of("-j")).orElse("");
    }

    private static Optional<String> after(List<String> rule, List<String> words) {
        int at = Collections.indexOfSubList(rule, words);
        return at < 0
                ? Optional.empty()
                : rule.stream().skip((long) at + words.size()).findFirst();
    }
}
