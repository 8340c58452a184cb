package io.fastdp.diagnostics.trace;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.netlink.IpProtocols;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class IpvsServicesTest {
    /** As Linux 6.1 lists them. */
    private static final List<String> TABLE = """
            IP Virtual Server version 1.2.1 (size=4096)
            Prot LocalAddress:Port Scheduler Flags
              -> RemoteAddress:Port Forward Weight ActiveConn InActConn
            TCP  0A600001:0050 rr
              -> 0A200003:1F90      Masq    1      0          0
              -> 0A200002:1F90      Masq    1      0          0
            UDP  0A600001:0050 rr
              -> 0A200004:1F90      Masq    1      0          0
            TCP  0A600002:0050 rr
            TCP  [fd00:0096:0000:0000:0000:0000:0000:0001]:0050 rr
              -> [fd00:0032:0000:0000:0000:0000:0000:0002]:1F90      Masq    1      0          0
            """.lines().toList();

    private static Optional<List<InetSocketAddress>> backends(String service, int protocol, int port) {
        return IpvsServices.backends(
                TABLE,
                new TracedConnection(
                        InetAddresses.forString("10.32.0.1"), InetAddresses.forString(service), protocol, port));
    }

    @Test
    void serviceLeadsToItsServersOfThatProtocol() {
        assertThat(backends("10.96.0.1", IpProtocols.TCP, 80))
                .contains(List.of(new InetSocketAddress("10.32.0.3", 8080), new InetSocketAddress("10.32.0.2", 8080)));
        assertThat(backends("10.96.0.1", IpProtocols.UDP, 80))
                .contains(List.of(new InetSocketAddress("10.32.0.4", 8080)));
    }

    @Test
    void serviceOfIpv6HasServersOfIpv6() {
        TracedConnection question = new TracedConnection(
                InetAddresses.forString("fd00:32::1"), InetAddresses.forString("fd00:96::1"), IpProtocols.TCP, 80);

        assertThat(IpvsServices.backends(TABLE, question)).contains(List.of(new InetSocketAddress("fd00:32::2", 8080)));
    }

    @Test
    void otherPortIsNoService() {
        assertThat(backends("10.96.0.1", IpProtocols.TCP, 81)).isEmpty();
    }

    @Test
    void serviceMayHaveNoServers() {
        assertThat(backends("10.96.0.2", IpProtocols.TCP, 80)).contains(List.of());
    }
}
