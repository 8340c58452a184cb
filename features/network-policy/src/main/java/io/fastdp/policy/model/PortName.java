package io.fastdp.policy.model;

/** A named port in a NetworkPolicy rule, whose number each pod defines for itself. Immutable. */
public record PortName(Protocol protocol, String name) implements Comparable<PortName> {
    @Override
    public int compareTo(PortName other) {
        int first = protocol.compareTo(other.protocol);
        return first != 0 ? first : name.compareTo(other.name);
    }

    @Override
    public String toString() {
        return protocol + " " + name;
    }
}
