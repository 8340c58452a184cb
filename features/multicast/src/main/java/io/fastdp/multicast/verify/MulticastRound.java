package io.fastdp.multicast.verify;

import io.fastdp.base.text.Abridged;
import io.fastdp.diagnostics.verify.VerifyExtension;
import io.fastdp.multicast.verify.MulticastRpc.Received;
import io.fastdp.multicast.verify.MulticastRpc.Sent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Judges one round of the multicast test of {@code fastdp verify}, in which every node has sent a few datagrams to a
 * group. A subscriber must have received each datagram once. Another node must have received none from a sender whose
 * filter spares it. Immutable.
 *
 * @param deliveries one for each sender and other node that both have responded, and between which unicast works
 */
record MulticastRound(List<Delivery> deliveries) {
    /** The most nodes that a fault names. */
    private static final int MAX_NAMES = 5;

    /**
     * What one node has received from another.
     *
     * @param isSubscriber whether the receiver had joined the group
     */
    record Delivery(
            VerifyExtension.Node from, Sent sent, VerifyExtension.Node to, boolean isSubscriber, Received received) {
        private Optional<Fault> fault() {
            if (!sent.error().isEmpty()) {
                return Optional.of(Fault.NOT_SENT);
            }
            if (!isSubscriber) {
                boolean isUnwanted = received.copies() > 0 && sent.withheld().contains(to.peer());
                return isUnwanted ? Optional.of(Fault.NOT_SPARED) : Optional.empty();
            }
            if (received.distinct() < MulticastEndpoint.DATAGRAMS) {
                return Optional.of(received.distinct() == 0 ? Fault.LOST : Fault.PARTLY_LOST);
            }
            return received.copies() > received.distinct() ? Optional.of(Fault.DUPLICATED) : Optional.empty();
        }
    }

    private enum Fault {
        NOT_SENT,
        LOST,
        PARTLY_LOST,
        DUPLICATED,
        NOT_SPARED
    }

    private record Kind(Fault fault, VerifyExtension.Node from) {}

    /** Combines two rounds, so that a fault of both is reported once. */
    MulticastRound and(MulticastRound other) {
        return new MulticastRound(
                Stream.concat(deliveries.stream(), other.deliveries.stream()).toList());
    }

    /** Returns one line for each sender and kind of fault, worst first. */
    List<String> faults() {
        Map<Kind, List<Delivery>> found = new LinkedHashMap<>();
        deliveries.forEach(delivery -> delivery.fault()
                .ifPresent(fault -> found.computeIfAbsent(new Kind(fault, delivery.from()), kind -> new ArrayList<>())
                        .add(delivery)));
        return found.entrySet().stream()
                .sorted(Comparator.comparing(entry -> entry.getKey().fault()))
                .map(entry -> text(entry.getKey().fault(), entry.getValue()))
                .toList();
    }

    private static String text(Fault fault, List<Delivery> alike) {
        String from = "multicast from " + alike.get(0).from().name();
        String to = names(alike.stream()
                .map(Delivery::to)
                .distinct()
                .map(VerifyExtension.Node::name)
                .toList());
        Sent sent = alike.get(0).sent();
        return switch (fault) {
            case NOT_SENT -> from + " cannot be sent: " + sent.error();
            case LOST -> from + " does not arrive at " + to;
            case PARTLY_LOST -> "some " + from + " is lost on the way to " + to;
            case DUPLICATED -> from + " arrives more than once at " + to;
            case NOT_SPARED ->
                from + " arrives at " + to + " in spite of snooping, although no container there has joined the group"
                        + (sent.kernelError().isEmpty() ? "" : ": " + sent.kernelError());
        };
    }

    static String names(List<String> nodes) {
        return Abridged.join(nodes, MAX_NAMES);
    }

    /** How many paths lead from a sender to a subscriber. */
    long toSubscribers() {
        return deliveries.stream().filter(Delivery::isSubscriber).count();
    }

    /** How many paths lead from a sender to a node that has not joined. */
    long toOthers() {
        return deliveries.size() - toSubscribers();
    }

    /** How many of those carried no copy. A relay gets the copies for the subscribers behind it. */
    long spared() {
        return deliveries.stream()
                .filter(each -> !each.isSubscriber() && each.sent().error().isEmpty())
                .filter(each -> each.received().copies() == 0)
                .count();
    }
}
