package io.fastdp.controller.names;

import com.google.common.net.InetAddresses;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.config.NameOptions;
import io.fastdp.ipam.address.Cidr;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.dns.DefaultDnsPtrRecord;
import io.netty.handler.codec.dns.DefaultDnsRawRecord;
import io.netty.handler.codec.dns.DnsQuestion;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponseCode;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Answers the questions that the table decides. Confined to one thread. */
final class Resolver {
    private static final Pattern REVERSE = Pattern.compile("(\\d+)\\.(\\d+)\\.(\\d+)\\.(\\d+)\\.in-addr\\.arpa\\.");

    private static final Pattern REVERSE_IPV6 = Pattern.compile("((?:[0-9a-f]\\.){32})ip6\\.arpa\\.");

    private final NameTable table;
    private final NameOptions options;
    private final Function<Inet4Address, Set<InetAddress>> twins;

    /** @param twins the addresses of both families that stand for a registered one */
    Resolver(NameTable table, NameOptions options, Function<Inet4Address, Set<InetAddress>> twins) {
        this.twins = twins;
        this.table = table;
        this.options = options;
    }

    /**
     * Empty if other servers are to be asked.
     *
     * @param size octets that the answer may have
     */
    Optional<byte[]> answer(Question question, int size) {
        if (question.asked().isEmpty() || question.asked().get().dnsClass() != DnsRecord.CLASS_IN) {
            return Optional.empty();
        }
        DnsQuestion asked = question.asked().get();
        String name = DomainNames.folded(asked.name());
        boolean isOurs = DomainNames.isIn(name, options.domain());
        if (asked.type().equals(DnsRecordType.PTR) && !isOurs) {
            return reverse(name)
                    .map(found -> question.answer(
                            DnsResponseCode.NOERROR,
                            List.of(new DefaultDnsPtrRecord(asked.name(), DnsRecord.CLASS_IN, options.ttl(), found)),
                            size));
        }
        if (!isOurs && name.indexOf('.') < name.length() - 1) {
            return Optional.empty();
        }
        List<Inet4Address> addresses = new ArrayList<>(table.addresses(DomainNames.qualified(name, options.domain())));
        if (addresses.isEmpty() && !name.equals(options.domain())) {
            // A short name may be one of the host's own network.
            return isOurs ? Optional.of(question.answer(DnsResponseCode.NXDOMAIN, List.of(), size)) : Optional.empty();
        }
        Collections.shuffle(addresses, ThreadLocalRandom.current());
        List<DnsRecord> records = addresses.stream()
                .flatMap(address -> twins.apply(address).stream())
                .filter(address ->
                        asked.type().equals(type(address)) || asked.type().equals(DnsRecordType.ANY))
                .<DnsRecord>map(address -> new DefaultDnsRawRecord(
                        asked.name(), type(address), options.ttl(), Unpooled.wrappedBuffer(address.getAddress())))
                .toList();
        return Optional.of(question.answer(DnsResponseCode.NOERROR, records, size));
    }

    private static DnsRecordType type(InetAddress address) {
        return address instanceof Inet4Address ? DnsRecordType.A : DnsRecordType.AAAA;
    }

    private Optional<String> reverse(String name) {
        Matcher digits = REVERSE_IPV6.matcher(name);
        if (digits.matches()) {
            String hex = new StringBuilder(digits.group(1).replace(".", ""))
                    .reverse()
                    .toString();
            InetAddress address = InetAddresses.forString(hex.replaceAll("(.{4})(?=.)", "$1:"));
            return Optional.of(Ipv6Range.ipv4Of(address))
                    .filter(ipv4 -> twins.apply(ipv4).contains(address))
                    .flatMap(table::nameOf);
        }
        Matcher octets = REVERSE.matcher(name);
        return Optional.of(octets)
                .filter(Matcher::matches)
                .map(matched -> matched.replaceFirst("$4.$3.$2.$1"))
                .filter(InetAddresses::isInetAddress)
                .flatMap(address -> table.nameOf(Cidr.parseAddress(address)));
    }
}
