package io.fastdp.guard.owner;

import com.google.common.net.InetAddresses;
import io.fastdp.netlink.MacAddress;
import java.util.stream.Stream;

/** Builds addresses from text. */
public final class TestAddresses {
    private TestAddresses() {}

    public static Address address(String text) {
        return InetAddresses.isInetAddress(text)
                ? Address.of(InetAddresses.forString(text))
                : Address.of(MacAddress.parse(text));
    }

    public static RankedAddresses ranked(long rank, String... addresses) {
        return RankedAddresses.of(
                Stream.of(addresses).map(TestAddresses::address).toList(), rank);
    }
}
