package io.fastdp.feature.flag;

import com.google.common.base.Splitter;
import com.google.common.net.InetAddresses;
import io.fastdp.ipam.AllocatorConfig;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.route.IpPrefix;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads the values of launch flags. A method that parses a value throws the message for the operator if it is invalid. */
public interface FlagReader {
    /** The highest value of {@code --port}. VXLAN uses the next port. */
    int MAX_PORT = 65_534;

    /** The value from the command line, or else from the environment, or else the default. */
    String text(Flag flag);

    /** Whether the command line has the flag. */
    boolean isGiven(Flag flag);

    /** Whether the switch with this name, which another feature may own, exists and is on. */
    boolean isOn(String flagName);

    /** The value of a flag of the kind {@link Flag.Kind#DURATION}. */
    Duration duration(Flag flag);

    default Optional<String> nonBlank(Flag flag) {
        return Optional.of(text(flag)).filter(value -> !value.isBlank());
    }

    default boolean on(Flag flag) {
        return Boolean.parseBoolean(text(flag));
    }

    default int number(Flag flag) {
        return Integer.parseInt(text(flag));
    }

    default int bounded(Flag flag, int min, int max) throws FlagException {
        int value = number(flag);
        if (value < min || value > max) {
            throw FlagException.fatal(flag.dashed() + " must be in range [" + min + "," + max + "], not " + value);
        }
        return value;
    }

    default Cidr cidr(Flag flag) throws FlagException {
        return cidr("Unable to parse " + flag.dashed() + ": ", text(flag).strip());
    }

    /** A network from which addresses can be allocated; empty if the value is blank. */
    default Optional<Cidr> subnet(Flag flag) throws FlagException {
        Optional<String> text = nonBlank(flag);
        if (text.isEmpty()) {
            return Optional.empty();
        }
        Cidr cidr = cidr("Unable to parse " + flag.dashed() + ": ", text.get());
        try {
            AllocatorConfig.requireSubnet(cidr);
        } catch (IllegalArgumentException e) {
            throw FlagException.fatal(String.valueOf(e.getMessage()));
        }
        return Optional.of(cidr);
    }

    default List<IpPrefix> trustedSubnets() throws FlagException {
        return prefixes("Unable to parse trusted subnets: ", items(LaunchFlag.TRUSTED_SUBNETS));
    }

    /** A list of IPv4 and IPv6 networks. An address without a prefix length stands for that one host. */
    default List<IpPrefix> prefixes(Flag flag) throws FlagException {
        List<String> networks = items(flag).stream()
                .map(text -> InetAddresses.isInetAddress(text) ? text + (text.contains(":") ? "/128" : "/32") : text)
                .toList();
        return prefixes("Unable to parse " + flag.dashed() + ": ", networks);
    }

    private List<String> items(Flag flag) {
        return Splitter.on(',').trimResults().omitEmptyStrings().splitToList(text(flag));
    }

    private static List<IpPrefix> prefixes(String fault, List<String> networks) throws FlagException {
        List<IpPrefix> subnets = new ArrayList<>();
        for (String text : networks) {
            IpPrefix subnet =
                    text.contains(":") ? ipv6(fault, text) : cidr(fault, text).prefix();
            subnets.add(subnet.subnet());
        }
        return subnets;
    }

    private static Cidr cidr(String prefix, String text) throws FlagException {
        try {
            return Cidr.parse(text);
        } catch (IllegalArgumentException e) {
            throw FlagException.fatal(prefix + e.getMessage());
        }
    }

    /** Parses an IPv6 network. An error message begins with {@code prefix}. */
    static IpPrefix ipv6(String prefix, String text) throws FlagException {
        String fault = prefix + "invalid CIDR address: " + text + ", should be like fd00:32::/64";
        try {
            return Optional.of(IpPrefix.parse(text))
                    .filter(IpPrefix::isIpv6)
                    .orElseThrow(() -> FlagException.fatal(fault));
        } catch (IllegalArgumentException e) {
            throw FlagException.fatal(fault);
        }
    }
}
