package io.fastdp.ipam;

import io.fastdp.ipam.AllocatorEvent.Allocate;
import io.fastdp.ipam.AllocatorReply.Addresses;
import io.fastdp.ipam.AllocatorReply.Failed;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Ipv4;
import io.fastdp.ipam.address.Span;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Handles requests to the IP address allocator for any free address of a subnet. Each request names an identifier, such
 * as a container id, which gets the address that it already has in the subnet, or else the lowest free one. If none is
 * free, this peer requests address space from other peers.
 */
final class AllocationRequestHandler {
    private final AllocatorConfig config;
    private final AddressLedger ledger;
    private final AllocatorOutbox outbox;
    private final SpaceExchange exchange;
    private final ElectionDriver election;
    private final Subnet byDefault;

    /** A requested subnet, and the reason if it cannot be allocated from. */
    private record Subnet(Cidr cidr, Span all, Span hosts, Optional<String> refusal) {}

    /** The log line of an allocation, formatted only if it is written. */
    private record Allocated(Cidr address, String identifier, Cidr subnet) implements Supplier<String> {
        @Override
        public String get() {
            return "Allocated " + address + " for " + identifier + " in " + subnet;
        }
    }

    AllocationRequestHandler(
            AllocatorConfig config,
            AddressLedger ledger,
            AllocatorOutbox outbox,
            SpaceExchange exchange,
            ElectionDriver election) {
        this.config = config;
        this.ledger = ledger;
        this.outbox = outbox;
        this.exchange = exchange;
        this.election = election;
        this.byDefault = subnet(config.defaultSubnet());
    }

    /** The addresses of a subnet without the first and the last. */
    Span hosts(Optional<Cidr> asked) {
        return subnet(asked).hosts();
    }

    private Subnet subnet(Optional<Cidr> asked) {
        return asked.isPresent() ? subnet(asked.get()) : byDefault;
    }

    private Subnet subnet(Cidr cidr) {
        Span all = Span.of(cidr);
        boolean tiny = all.size() < AllocatorConfig.MIN_SUBNET_SIZE;
        return new Subnet(cidr, all, tiny ? all : new Span(all.start() + 1, all.end() - 1), refusal(cidr));
    }

    /**
     * The host must reach the whole subnet, so a host address with a longer prefix does not satisfy the request. Neither
     * does an excluded one: the host gets its replacement before it releases the old address.
     */
    private boolean serves(Cidr address, String identifier, Cidr subnet) {
        return !identifier.equals(AddressAssignments.HOST)
                || (address.prefixLength() <= subnet.prefixLength()
                        && ledger.exclusionsIn(Span.ofAddress(Ipv4.toLong(address.address())))
                                .isEmpty());
    }

    /** Makes one attempt and returns whether the request was answered. */
    boolean attempt(Allocate wanted, Instant now) {
        Subnet subnet = subnet(wanted.subnet());
        List<Cidr> has = ledger.assignments().addressesOf(wanted.identifier(), subnet.all()).stream()
                .filter(address -> serves(address, wanted.identifier(), subnet.cidr()))
                .toList();
        if (!has.isEmpty()) {
            outbox.reply(wanted.request(), new Addresses(has.subList(0, 1)));
            return true;
        }
        if (subnet.refusal().isPresent()) {
            outbox.reply(wanted.request(), new Failed(subnet.refusal().get()));
            return true;
        }
        if (ledger.usable(subnet.hosts()).isEmpty()) {
            List<Cidr> services = ledger.exclusionsIn(subnet.hosts());
            String reason = services.isEmpty()
                    ? "in the fixed range " + ledger.fixedRange().orElseThrow()
                            + "; name one address, or choose another subnet"
                    : "reserved for Services by " + services + "; choose another subnet";
            outbox.reply(wanted.request(), new Failed("all addresses of " + subnet.cidr() + " are " + reason));
            return true;
        }
        if (ledger.ring().isEmpty()) {
            election.need();
            return false;
        }
        if (ledger.isPaused()) {
            return false;
        }
        int prefixLength = subnet.cidr().prefixLength();
        Optional<Cidr> found =
                ledger.allocate(subnet.hosts(), wanted.identifier(), wanted.container(), prefixLength, now);
        if (found.isEmpty()) {
            exchange.ask(subnet.all(), now);
            return false;
        }
        outbox.debug(new Allocated(found.get(), wanted.identifier(), subnet.cidr()));
        outbox.reply(wanted.request(), new Addresses(List.of(found.get()), true));
        return true;
    }

    private Optional<String> refusal(Cidr subnet) {
        if (!subnet.overlaps(config.range())) {
            return Optional.of("range " + subnet + " out of bounds: " + config.range());
        }
        try {
            AllocatorConfig.requireSubnet(subnet);
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }
}
