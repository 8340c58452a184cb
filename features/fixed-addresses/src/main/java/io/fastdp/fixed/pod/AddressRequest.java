package io.fastdp.fixed.pod;

import io.fastdp.base.text.Plural;
import io.fastdp.controller.attach.PodRef;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Ipv4;
import io.fastdp.ipam.address.Span;
import io.fastdp.ipam.address.Spans;
import java.net.Inet4Address;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/**
 * The addresses of which one interface of a pod wants one. Immutable.
 *
 * @param spans in the order of preference; never empty
 * @param guest present if the pod is a launcher
 */
public record AddressRequest(PodRef pod, String interfaceName, List<Span> spans, Optional<PodApi.Guest> guest) {
    /** The annotation applies to this interface only. */
    public static final String PRIMARY_INTERFACE = "eth0";

    private static final Pattern MISSPELT = Pattern.compile("(?i)fastdp\\.io/(fixed-)?ips?(-?address(es)?)?");

    /**
     * Finds what a pod asks for, by its annotation or through CNI.
     *
     * @param requested the address that the CNI call names
     * @return empty if the pod asks for no address of the fixed range
     */
    public static Optional<AddressRequest> of(
            PodApi.Pod pod, String interfaceName, Optional<Inet4Address> requested, Cidr range) throws Refusal {
        List<Span> annotated = interfaceName.equals(PRIMARY_INTERFACE) ? annotated(pod) : List.of();
        List<Span> named =
                requested.map(Ipv4::toLong).map(Span::ofAddress).stream().toList();
        if (annotated.isEmpty()) {
            return requested
                    .filter(range::contains)
                    .map(any -> new AddressRequest(pod.ref(), interfaceName, named, pod.guest()));
        }
        for (Span each : annotated) {
            if (!Span.of(range).contains(each)) {
                throw invalid(AddressList.format(each) + " is not within the fixed range " + range
                        + ": choose addresses of that range");
            }
        }
        if (!named.isEmpty() && annotated.stream().noneMatch(each -> each.contains(named.get(0)))) {
            throw invalid("the CNI configuration gives this pod " + AddressList.format(named.get(0))
                    + " instead: remove one of the two");
        }
        return Optional.of(
                new AddressRequest(pod.ref(), interfaceName, named.isEmpty() ? annotated : named, pod.guest()));
    }

    private static List<Span> annotated(PodApi.Pod pod) throws Refusal {
        String text = pod.annotations().getOrDefault(PodApi.ADDRESS, "");
        for (String key : pod.annotations().keySet()) {
            if (text.isBlank()
                    && !key.equals(PodApi.ADDRESS)
                    && MISSPELT.matcher(key).matches()) {
                throw new Refusal(
                        Refusal.Reason.INVALID, "the annotation " + key + " does not exist: write " + PodApi.ADDRESS);
            }
        }
        try {
            List<Span> all = AddressList.ofPod(text);
            return all.isEmpty() || pod.ordinal().isEmpty()
                    ? all
                    : List.of(at(all, pod.ordinal().getAsInt()));
        } catch (IllegalArgumentException e) {
            throw invalid(String.valueOf(e.getMessage()));
        }
    }

    private static Span at(List<Span> all, int ordinal) throws Refusal {
        long before = 0;
        for (Span each : all) {
            if (ordinal < before + each.size()) {
                return Span.ofAddress(each.start() + ordinal - before);
            }
            before += each.size();
        }
        throw invalid("the list has " + Plural.of(before, "address", "addresses") + ", but replica " + ordinal
                + " needs at least " + (ordinal + 1L)
                + ": add addresses to the StatefulSet's template, and delete this pod. Entries are counted from 0, even with"
                + " spec.ordinals.start");
    }

    private static Refusal invalid(String problem) {
        return new Refusal(Refusal.Reason.INVALID, "annotation " + PodApi.ADDRESS + ": " + problem);
    }

    /** Refuses the request unless the namespace's annotation allows all its addresses. */
    public void requireAllowed(String annotation) throws Refusal {
        String namespace = pod.namespace();
        List<Span> forbidden;
        try {
            forbidden = Spans.subtract(Spans.join(spans), AddressList.ofNamespace(annotation));
        } catch (IllegalArgumentException e) {
            throw new Refusal(
                    Refusal.Reason.NOT_ALLOWED,
                    "annotation " + PodApi.ALLOWED + " of namespace " + namespace + ": " + e.getMessage());
        }
        if (!forbidden.isEmpty()) {
            throw new Refusal(
                    Refusal.Reason.NOT_ALLOWED,
                    "namespace " + namespace + " may not use " + AddressList.format(forbidden.get(0))
                            + ": an administrator must add that to the namespace's annotation " + PodApi.ALLOWED);
        }
    }

    /** Returns the request without addresses that no pod can have, such as those of Services. */
    public AddressRequest without(List<Span> reserved) throws Refusal {
        List<Span> left = spans.stream()
                .flatMap(each -> Spans.subtract(List.of(each), reserved).stream())
                .toList();
        if (left.isEmpty()) {
            throw new Refusal(
                    Refusal.Reason.INVALID,
                    AddressList.format(spans.get(0))
                            + " belongs to a Service range, or is the first or last address of the subnet: choose another address");
        }
        return new AddressRequest(pod, interfaceName, left, guest);
    }

    /** Whether both pods are launchers of one virtual machine. */
    boolean sharesWith(PodApi.Pod other) {
        return guest.isPresent()
                && other.ref().namespace().equals(pod.namespace())
                && other.guest().map(PodApi.Guest::uid).equals(guest.map(PodApi.Guest::uid));
    }

    public boolean contains(long address) {
        return spans.stream().anyMatch(each -> each.contains(address));
    }

    LongStream addresses() {
        return spans.stream().flatMapToLong(each -> LongStream.range(each.start(), each.end()));
    }
}
