package io.fastdp.netlink.route;

/**
 * Index of a network interface; valid inside one network namespace and only while the interface exists, because the
 * kernel may reuse it. Immutable.
 *
 * @param value positive, or 0 for {@link #NONE}
 */
public record LinkIndex(int value) implements Comparable<LinkIndex> {
    /** The kernel's value for "no interface", for example as the master of a free port. */
    public static final LinkIndex NONE = new LinkIndex(0);

    public LinkIndex {
        if (value < 0) {
            throw new IllegalArgumentException("interface index " + value + " is negative");
        }
    }

    @Override
    public int compareTo(LinkIndex other) {
        return Integer.compare(value, other.value);
    }

    /** The generated methods call method handles, which are slow in a JVM that uses only its quick compiler. */
    @Override
    public boolean equals(Object other) {
        return other instanceof LinkIndex that && value == that.value;
    }

    @Override
    public int hashCode() {
        return value;
    }

    @Override
    public String toString() {
        return Integer.toString(value);
    }
}
