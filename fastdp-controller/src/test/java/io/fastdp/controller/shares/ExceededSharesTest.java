package io.fastdp.controller.shares;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.base.log.Problem;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.LinkIndex;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ExceededSharesTest {
    private static final Attachment WEB = new Attachment(
            "vethwepl1",
            new LinkIndex(7),
            MacAddress.of(2),
            Set.of(IpPrefix.parse("10.32.0.2/12")),
            Optional.empty(),
            Optional.of("web"),
            Optional.empty(),
            Optional.empty());

    private Duration now = Duration.ZERO;
    private List<Attachment> containers = List.of(WEB);
    private final ExceededShares shares = new ExceededShares(() -> now, container -> Optional.empty());

    @BeforeEach
    void follow() {
        shares.follow(() -> containers);
    }

    @Test
    void containerIsNamedByItsAddressOrPortUntilItIsDetached() {
        shares.record(InetAddresses.forString("10.32.0.2"), SharedResource.DNS_QUERIES);
        shares.record(WEB.hostIndex(), SharedResource.MAC_ADDRESSES);
        assertThat(shares.problems())
                .map(Problem::text)
                .hasSize(2)
                .allMatch(text -> text.startsWith("container web (port vethwepl1) "));

        containers = List.of();

        assertThat(shares.problems()).isEmpty();
    }

    @Test
    void problemEndsSomeTimeAfterTheLastRefusal() {
        shares.record(InetAddresses.forString("192.0.2.9"), SharedResource.HTTP_CONNECTIONS);
        now = now.plusMinutes(1);
        shares.record(InetAddresses.forString("192.0.2.9"), SharedResource.HTTP_CONNECTIONS);

        now = ExceededShares.RETENTION;
        assertThat(shares.problems())
                .map(Problem::text)
                .singleElement()
                .asString()
                .startsWith("the client 192.0.2.9 holds");

        now = now.plusMinutes(1);
        assertThat(shares.problems()).isEmpty();
    }

    @Test
    void onlyAFewOffendersAreNamed() {
        IntStream.range(0, 100)
                .forEach(client -> shares.record(InetAddresses.fromInteger(client), SharedResource.DNS_QUERIES));

        assertThat(shares.problems()).hasSize(ExceededShares.MAX_NAMED);
    }
}
