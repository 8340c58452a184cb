package io.fastdp.ipam;

import io.fastdp.ipam.AllocatorEvent.Allocate;
import io.fastdp.ipam.AllocatorReply.Addresses;
import io.fastdp.ipam.AllocatorReply.Failed;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Span;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Gives an identifier an address in a subnet: the one it has, or the lowest free one, or asks others for space. */
final class Allocations {
    private final AllocatorConfig config;
    private final Ledger ledger;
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

    Allocations(
            AllocatorConfig config,
            Ledger ledger,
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

    /** This host must reach all of a subnet, which its address of a smaller one does not. */
    private static boolean serves(Cidr address, String identifier, Cidr subnet) {
        return !identifier.equals(Holdings.HOST) || address.prefixLength() <= subnet.prefixLength();
    }

    /** One attempt; returns whether it was the last, because there is an answer. */
    boolean attempt(Allocate wanted, Instant now) {
        Subnet subnet = subnet(wanted.subnet());
        List<Cidr> has = ledger.holdings().addressesOf(wanted.identifier(), subnet.all()).stream()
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
        if (ledger.ring().isEmpty()) {
            election.need();
            return false;
        }
        if (!ledger.rivals().isEmpty()) {
            return false;
        }
        int prefixLength = subnet.cidr().prefixLength();
        Optional<Cidr> found = ledger.allocate(subnet.hosts(), wanted.identifier(), wanted.container(), prefixLength);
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
