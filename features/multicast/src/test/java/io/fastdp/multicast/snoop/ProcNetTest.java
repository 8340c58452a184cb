package io.fastdp.multicast.snoop;

import static com.google.common.net.InetAddresses.forString;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.netlink.route.LinkIndex;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tables are those of a little-endian machine. */
class ProcNetTest {
    @TempDir
    Path directory;

    @Test
    void ipv4GroupBelongsToTheInterfaceAboveIt() throws IOException {
        Files.writeString(directory.resolve("igmp"), """
                Idx\tDevice    : Count Querier\tGroup    Users Timer\tReporter
                1\tlo        :     1      V3
                \t\t\t\t010000E0     1 0:00000000\t\t0
                7\ta-long-device:     2      V2
                \t\t\t\t030201EF     1 0:00000000\t\t1
                \t\t\t\t010000E0     1 0:00000000\t\t0
                """);
        ProcNet tables = new ProcNet(directory);

        assertThat(tables.joinedOn(forString("239.1.2.3"))).containsExactly("a-long-device");
        assertThat(tables.joinedOn(forString("224.0.0.1"))).containsExactly("lo", "a-long-device");
        assertThat(tables.joinedOn(forString("239.3.2.1"))).isEmpty();
        assertThat(tables.groups(new LinkIndex(7), true))
                .containsExactly(forString("239.1.2.3"), forString("224.0.0.1"));
    }

    @Test
    void ipv6GroupIsFoundOnItsInterface() throws IOException {
        Files.writeString(directory.resolve("igmp6"), """
                2    eth0            ff020000000000000000000000000001     1 0000000C 0
                3    net1            ff050000000000000000000000070002     1 00000004 0
                """);

        assertThat(new ProcNet(directory).joinedOn(forString("ff05::7:2"))).containsExactly("net1");
    }

    @Test
    void onlyTheLocalPortOfASocketCounts() throws IOException {
        Files.writeString(directory.resolve("udp"), """
                   sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode
                 1234: 00000000:C350 0100200A:0035 01 00000000:00000000 00:00000000 00000000     0        0 4711
                """);
        ProcNet tables = new ProcNet(directory);

        assertThat(tables.hasUdpPort(50_000)).isTrue();
        assertThat(tables.hasUdpPort(53)).isFalse();
    }

    @Test
    void kernelWithoutIpv6HasNoMembersButMissingTablesAreAnError() throws IOException {
        assertThat(new ProcNet(directory).joinedOn(forString("ff05::1"))).isEmpty();
        assertThatThrownBy(() -> new ProcNet(directory.resolve("none")).joinedOn(forString("ff05::1")))
                .isInstanceOf(IOException.class);
    }
}
