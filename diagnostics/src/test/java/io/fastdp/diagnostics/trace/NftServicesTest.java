package io.fastdp.diagnostics.trace;

import static com.google.common.net.InetAddresses.forString;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.IpProtocols;
import io.fastdp.netlink.testing.FakeRouteKernel;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class NftServicesTest {
    private static final TracedConnection TO_SERVICE =
            new TracedConnection(forString("10.32.0.2"), forString("10.96.0.1"), IpProtocols.TCP, 443);

    @Test
    void kernelWithoutNftablesHasNoServices() throws IOException {
        assertThat(NftServices.backends(new FakeRouteKernel(), TO_SERVICE, false))
                .isEmpty();
    }
}
