package io.fastdp.fixed.reserved;

import com.google.common.net.InetAddresses;
import io.fastdp.fixed.gossip.AddressUse;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Ipv4;
import io.fastdp.ipam.address.Span;
import io.fastdp.mesh.gossip.GossipData;
import java.io.IOException;
import java.net.Inet4Address;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes and releases reservations for the operator and for launcher pods. Failures have a message for the operator. Thread-safe; never blocks. */
public final class Reservations {
    private static final Logger LOG = LoggerFactory.getLogger(Reservations.class);

    private final ReservationTable table;
    private final Consumer<GossipData> broadcast;
    private final Range range;
    private final boolean canRoute;

    /** What is known about the fixed range. */
    public interface Range {
        Cidr network();

        /** The parts that nobody can have, such as the addresses of Services. */
        List<Span> unusable();

        /** The uses by containers on all nodes. Fails while some are not known yet. */
        List<AddressUse> containers() throws IOException;
    }

    public Reservations(ReservationTable table, Consumer<GossipData> broadcast, Range range, boolean canRoute) {
        this.canRoute = canRoute;
        this.table = table;
        this.broadcast = broadcast;
        this.range = range;
    }

    /** Reserves an address. It may be one that was claimed under the same name. */
    public synchronized void reserve(String given, Inet4Address address) throws IOException {
        String name = given.toLowerCase(Locale.ROOT);
        String text = address.getHostAddress();
        var wanted = new ReservedAddress(address, name);
        if (!ReservedAddress.isValidName(name)) {
            throw new IOException("a guest's name must be one word of at most 63 letters, digits, - and _");
        }
        if (wanted.isGateway()) {
            requireGateway();
        }
        if (table.at(address).equals(Optional.of(wanted))) {
            return;
        }
        if (!range.network().contains(address)) {
            throw new IOException(
                    text + " is not within the fixed range " + range.network() + ": choose an address of that range");
        }
        if (range.unusable().stream().anyMatch(each -> each.contains(Ipv4.toLong(address)))) {
            throw new IOException(
                    text
                            + " belongs to a Service range, or is the first or last address of the subnet: choose another address");
        }
        Optional<AddressUse> other = uses(table.at(address).stream())
                .filter(each ->
                        each.address().equals(address) && !each.identifier().equals(given))
                .findFirst();
        if (other.isPresent()) {
            throw new IOException(text + " is held by " + other.get().holder() + ": choose another address");
        }
        broadcast.accept(table.set(address, name));
        LOG.info("Reserved {} on all nodes for {}", text, wanted.toHolder());
    }

    /** Releases one address, or all addresses of a name. */
    public synchronized void release(String nameOrAddress) throws IOException {
        List<Inet4Address> addresses = new ArrayList<>(table.addressesOf(nameOrAddress.toLowerCase(Locale.ROOT)));
        if (InetAddresses.isInetAddress(nameOrAddress)
                && InetAddresses.forString(nameOrAddress) instanceof Inet4Address address) {
            addresses.add(address);
        }
        List<ReservedAddress> found =
                addresses.stream().flatMap(each -> table.at(each).stream()).toList();
        if (found.isEmpty()) {
            throw new IOException("there is no such reservation: 'fastdp ip list' shows them");
        }
        for (ReservedAddress each : found) {
            broadcast.accept(table.set(each.address(), ""));
            LOG.info("Released {} of {}", each.address().getHostAddress(), each.toHolder());
        }
    }

    /**
     * Returns the shared gateway. If there is none, it reserves the highest free address of the range, apart from the last one.
     *
     * @param isWanted whether a pod may ask for an address later. Such an address is taken only if there is no other
     */
    public synchronized Inet4Address gateway(LongPredicate isWanted) throws IOException {
        requireGateway();
        if (table.gateways().isEmpty()) {
            Span all = Span.of(range.network());
            Set<Long> used = uses(table.all().stream())
                    .map(each -> Ipv4.toLong(each.address()))
                    .collect(Collectors.toSet());
            List<Span> unusable = range.unusable();
            Supplier<LongStream> free = () -> LongStream.iterate(all.end() - 2, all::contains, each -> each - 1)
                    .filter(each -> !used.contains(each) && unusable.stream().noneMatch(span -> span.contains(each)));
            long chosen = LongStream.concat(free.get().filter(isWanted.negate()), free.get())
                    .findFirst()
                    .orElseThrow(() -> new IOException(
                            "the fixed range " + range.network() + " has no free address for a gateway: enlarge it"));
            reserve(ReservedAddress.GATEWAY, Ipv4.ofLong(chosen));
        }
        return table.gateways().getLast();
    }

    private void requireGateway() throws IOException {
        if (!canRoute) {
            throw new IOException("a shared gateway needs a primary network with a Linux bridge");
        }
    }

    private Stream<AddressUse> uses(Stream<ReservedAddress> reserved) throws IOException {
        return Stream.concat(reserved.map(each -> each.toHolder().use()), range.containers().stream());
    }
}
