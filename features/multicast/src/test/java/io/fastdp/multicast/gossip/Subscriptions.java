package io.fastdp.multicast.gossip;

import com.google.common.collect.ImmutableMap;
import com.google.common.net.InetAddresses;
import io.fastdp.multicast.group.Group;
import io.fastdp.multicast.group.Subscription;
import java.util.Optional;
import java.util.stream.IntStream;

/** Makes subscriptions for tests. Group n has the address 239.1.0.0 plus n. */
final class Subscriptions {
    private Subscriptions() {}

    static Group group(int number) {
        return new Group(InetAddresses.fromInteger(0xef01_0000 + number));
    }

    static Subscription to(int... groups) {
        return new Subscription(
                IntStream.of(groups).boxed().collect(ImmutableMap.toImmutableMap(Subscriptions::group, each -> 1)),
                Optional.empty());
    }

    static Subscription toRange(int first, int count) {
        return to(IntStream.range(first, first + count).toArray());
    }
}
