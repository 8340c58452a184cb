package io.fastdp.diagnostics.trace;

import static io.fastdp.netlink.HeaderLengths.ETHERNET_HEADER;
import static io.fastdp.netlink.HeaderLengths.UDP_HEADER;
import static io.fastdp.netlink.HeaderLengths.VXLAN_HEADER;

import com.google.common.primitives.Ints;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.packet.SocketFilter;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Builds a classic BPF socket filter from groups of conditions on a packet's bytes. The filter accepts a packet if all
 * conditions of at least one group hold. Not thread-safe.
 */
final class SocketFilterBuilder {

    /** The header length of unencrypted sleeve, in bytes. */
    static final int SLEEVE_HEADER = 6 + 14;

    /**
     * Returns the possible offsets from the outer to the inner IP header: without encapsulation, in VXLAN and in
     * sleeve.
     *
     * @param outer the IP versions that the underlay uses
     */
    static List<Integer> innerOffsets(Collection<IpVersion> outer) {
        List<Integer> offsets = new ArrayList<>(List.of(0));
        for (IpVersion version : outer) {
            int headers = version.headerLength() + UDP_HEADER + ETHERNET_HEADER;
            offsets.addAll(List.of(headers + VXLAN_HEADER, headers + SLEEVE_HEADER));
        }
        return offsets;
    }

    private final List<List<Condition>> groups = new ArrayList<>();

    /**
     * Requires a value at an offset of the packet.
     *
     * @param octets the value's size: 1, 2 or 4
     * @param offset relative to the start of the IP header
     */
    record Condition(int octets, int offset, int value) {}

    static Condition octet(int offset, int value) {
        return new Condition(1, offset, value);
    }

    static Condition half(int offset, int value) {
        return new Condition(2, offset, value);
    }

    static Condition word(int offset, int value) {
        return new Condition(4, offset, value);
    }

    /** Returns the conditions that require an address at an offset. */
    static List<Condition> is(int offset, InetAddress address) {
        byte[] octets = address.getAddress();
        List<Condition> words = new ArrayList<>();
        for (int i = 0; i < octets.length; i += Integer.BYTES) {
            words.add(word(offset + i, Ints.fromBytes(octets[i], octets[i + 1], octets[i + 2], octets[i + 3])));
        }
        return words;
    }

    static List<Condition> and(List<Condition> some, Condition... more) {
        return Stream.concat(some.stream(), Stream.of(more)).toList();
    }

    void any(Condition... all) {
        any(List.of(all));
    }

    void any(List<Condition> all) {
        groups.add(List.copyOf(all));
    }

    SocketFilter build() {
        // A load beyond the end of a packet rejects it, so groups with small offsets come first.
        groups.sort(Comparator.comparingInt(all -> all.stream()
                .mapToInt(each -> each.offset() + each.octets())
                .max()
                .orElse(0)));
        SocketFilter.Writer program = new SocketFilter.Writer().drop();
        for (List<Condition> all : groups.reversed()) {
            int next = program.here();
            program.accept();
            for (Condition each : all.reversed()) {
                switch (each.octets()) {
                    case 1 -> program.requireIpOctet(each.offset(), each.value(), next);
                    case 2 -> program.requireIpHalf(each.offset(), each.value(), next);
                    default -> program.requireIpWord(each.offset(), each.value(), next);
                }
            }
        }
        return program.done();
    }
}
