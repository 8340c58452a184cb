package io.fastdp.dns;

import com.google.common.base.Splitter;
import com.google.common.net.InetAddresses;
import io.fastdp.base.text.DomainNames;
import io.fastdp.controller.config.DnsOptions;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.ipam.address.Cidr;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.dns.DefaultDnsPtrRecord;
import io.netty.handler.codec.dns.DefaultDnsRawRecord;
import io.netty.handler.codec.dns.DnsQuestion;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponseCode;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Builds authoritative DNS responses (A, AAAA, PTR, SOA and negative ones) from the table of container names. Confined
 * to one thread. The path of a query avoids streams, which the agent's JIT compiler does not optimise (ADR 16).
 */
record AuthoritativeResolver(NameTable table, DnsOptions options, ContainerAddressIndex containerAddresses) {
    private static final Pattern REVERSE = Pattern.compile("(\\d+)\\.(\\d+)\\.(\\d+)\\.(\\d+)\\.in-addr\\.arpa\\.");

    private static final Pattern REVERSE_IPV6 = Pattern.compile("((?:[0-9a-f]\\.){32})ip6\\.arpa\\.");

    private static final Set<DnsRecordType> ADDRESS_TYPES =
            Set.of(DnsRecordType.A, DnsRecordType.AAAA, DnsRecordType.ANY);

    /**
     * Serial, refresh, retry and expiry of the SOA record. They concern secondary servers, which the zone does not
     * have.
     */
    private static final List<Integer> SOA_NUMBERS = List.of(1, 3600, 600, 86_400);

    private static Optional<DnsQuestion> internetQuestion(DnsQuery query) {
        return query.question().filter(asked -> asked.dnsClass() == DnsRecord.CLASS_IN);
    }

    /** Whether the name is in the domain or has a single label. Any other name may be a public one. */
    boolean isInDomainOrShort(DnsQuery query) {
        return internetQuestion(query).filter(this::isInDomainOrShort).isPresent();
    }

    private boolean isInDomainOrShort(DnsQuestion asked) {
        String name = DomainNames.canonical(asked.name());
        return DomainNames.isIn(name, options.domain())
                || (name.length() > 1 && name.indexOf('.') == name.length() - 1);
    }

    boolean dependsOnClient(DnsQuery query) {
        return isRegistered(query)
                || (containerAddresses.hasIsolatedNetworks()
                        && internetQuestion(query)
                                .flatMap(asked -> reverse(DomainNames.canonical(asked.name())))
                                .isPresent());
    }

    /** Whether the table has addresses for the name. */
    boolean isRegistered(DnsQuery query) {
        return internetQuestion(query)
                .filter(asked -> !entries(asked).isEmpty())
                .isPresent();
    }

    /**
     * Whether the table has no answer to a query that seems to be about a container.
     *
     * @param wasKnown whether an earlier {@link KnownNamesFile} has an entry
     */
    boolean isMissing(DnsQuery query, Predicate<String> wasKnown) {
        return internetQuestion(query)
                .filter(asked -> isMissing(asked, wasKnown))
                .isPresent();
    }

    private boolean isMissing(DnsQuestion asked, Predicate<String> wasKnown) {
        String name = DomainNames.canonical(asked.name());
        if (isInDomainOrShort(asked) || (ADDRESS_TYPES.contains(asked.type()) && wasKnown.test(name))) {
            return entries(asked).isEmpty();
        }
        return asked.type().equals(DnsRecordType.PTR)
                && addressIn(name)
                        .map(address -> Ipv6Range.ipv4Of(address).getHostAddress())
                        .filter(wasKnown)
                        .isPresent()
                && reverse(name).isEmpty();
    }

    /**
     * The entries for a question. A name outside the domain is looked up with the domain appended. That includes names
     * with dots, to which musl appends no search domain under Docker's {@code ndots:0}; their other records, such as
     * MX, are left to the upstream servers.
     */
    private List<NameEntry> entries(DnsQuestion asked) {
        return isInDomainOrShort(asked) || ADDRESS_TYPES.contains(asked.type())
                ? table.entries(DomainNames.qualified(asked.name(), options.domain()))
                : List.of();
    }

    /**
     * The authoritative response; empty if the query is for the upstream servers.
     *
     * @param size the maximum size of the response in bytes
     */
    Optional<byte[]> answer(DnsQuery query, int size, QuerySource client) {
        if (internetQuestion(query).isEmpty()) {
            return Optional.empty();
        }
        DnsQuestion asked = internetQuestion(query).get();
        String name = DomainNames.canonical(asked.name());
        boolean isOurs = DomainNames.isIn(name, options.domain());
        if (asked.type().equals(DnsRecordType.PTR) && !isOurs) {
            return reverse(name)
                    .filter(any -> containerAddresses.isVisibleTo(
                            client, Ipv6Range.ipv4Of(addressIn(name).orElseThrow())))
                    .map(found -> query.answer(
                            List.of(new DefaultDnsPtrRecord(asked.name(), DnsRecord.CLASS_IN, options.ttl(), found)),
                            size));
        }
        boolean isApex = name.equals(options.domain());
        if (isApex && asked.type().equals(DnsRecordType.SOA)) {
            return Optional.of(query.answer(List.of(soa(name)), size));
        }
        List<Inet4Address> addresses = new ArrayList<>(client.usable(entries(asked), this::isOnNetwork));
        addresses.removeIf(each -> !containerAddresses.isVisibleTo(client, each));
        if (addresses.isEmpty() && !isOurs) {
            return Optional.empty();
        }
        Collections.shuffle(addresses, ThreadLocalRandom.current());
        List<DnsRecord> records = addressRecords(asked, addresses);
        if (!records.isEmpty()) {
            return Optional.of(query.answer(records, size));
        }
        // RFC 8020: NXDOMAIN would deny the names below, too.
        boolean exists = isApex || !addresses.isEmpty() || table.hasNamesBelow(name);
        return Optional.of(query.negative(
                exists ? DnsResponseCode.NOERROR : DnsResponseCode.NXDOMAIN,
                soa(isOurs ? options.domain() : name),
                size));
    }

    private List<DnsRecord> addressRecords(DnsQuestion asked, List<Inet4Address> registered) {
        List<DnsRecord> records = new ArrayList<>();
        for (Inet4Address each : registered) {
            for (InetAddress address : containerAddresses.of(each)) {
                if (asked.type().equals(type(address)) || asked.type().equals(DnsRecordType.ANY)) {
                    records.add(new DefaultDnsRawRecord(
                            asked.name(), type(address), options.ttl(), Unpooled.wrappedBuffer(address.getAddress())));
                }
            }
        }
        return records;
    }

    private boolean isOnNetwork(Inet4Address address) {
        return options.range().filter(range -> range.contains(address)).isPresent()
                || containerAddresses.isClaimed(address);
    }

    /** Negative answers are cached as long as positive ones. The mailbox is the root, which stands for none. */
    private DnsRecord soa(String zone) {
        ByteBuf data = Unpooled.buffer();
        for (String label : Splitter.on('.').split(options.domain())) {
            data.writeByte(label.length()).writeCharSequence(label, StandardCharsets.US_ASCII);
        }
        data.writeByte(0);
        SOA_NUMBERS.forEach(data::writeInt);
        return new DefaultDnsRawRecord(zone, DnsRecordType.SOA, options.ttl(), data.writeInt(options.ttl()));
    }

    private static DnsRecordType type(InetAddress address) {
        return address instanceof Inet4Address ? DnsRecordType.A : DnsRecordType.AAAA;
    }

    private Optional<String> reverse(String name) {
        return addressIn(name)
                .filter(address -> address instanceof Inet4Address
                        || containerAddresses.of(Ipv6Range.ipv4Of(address)).contains(address))
                .flatMap(address -> table.nameOf(Ipv6Range.ipv4Of(address)));
    }

    /** The address that the name of a reverse lookup stands for. */
    private static Optional<InetAddress> addressIn(String name) {
        Matcher digits = REVERSE_IPV6.matcher(name);
        if (digits.matches()) {
            String hex = new StringBuilder(digits.group(1).replace(".", ""))
                    .reverse()
                    .toString();
            return Optional.of(InetAddresses.forString(hex.replaceAll("(.{4})(?=.)", "$1:")));
        }
        Matcher octets = REVERSE.matcher(name);
        if (!octets.matches()) {
            return Optional.empty();
        }
        String dotted = octets.replaceFirst("$4.$3.$2.$1");
        return InetAddresses.isInetAddress(dotted) ? Optional.of(Cidr.parseAddress(dotted)) : Optional.empty();
    }
}
