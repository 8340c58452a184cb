package io.fastdp.netlink.conntrack;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.Recording;
import io.fastdp.netlink.TestNamespace;
import io.fastdp.netlink.testing.ScriptedKernel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A session with the connection tracking of Linux 7.3, byte for byte. */
class ConntrackGoldenTest {
    private static final ConnectionTuple TUPLE =
            new ConnectionTuple(TestNamespace.IPV4, TestNamespace.IPV4, 17, 1000, 53);

    /** There is one connection, from port 1000 to port 53. */
    static void session(NetlinkKernel kernel) throws IOException {
        try (ConntrackNetlink conntrack = ConntrackNetlink.open(kernel)) {
            List<TrackedConnection> found = new ArrayList<>();
            conntrack.forEach(ConnectionFilter.ALL.withReply(TuplePattern.ANY.from(TestNamespace.IPV4)), found::add);

            assertThat(found).hasSize(1);
            TrackedConnection connection = found.get(0);
            assertThat(connection.original()).isEqualTo(TUPLE);
            assertThat(connection.reply())
                    .isEqualTo(new ConnectionTuple(TestNamespace.IPV4, TestNamespace.IPV4, 17, 53, 1000));
            assertThat(connection.has(TrackedConnection.SEEN_REPLY)).isFalse();
            assertThat(conntrack.delete(connection)).isTrue();
            assertThat(conntrack.delete(connection)).isFalse();
        }
    }

    @Test
    void requestsAndAnswersEqualTheRecordedOnes() throws IOException {
        ScriptedKernel kernel = Recording.of("conntrack-session").replay();

        session(kernel);

        kernel.assertFinished();
    }

    @Test
    void damagedMessagesAreDecodedOrRefused() throws IOException {
        Recording.of("conntrack-session")
                .damage(message -> assertThat(
                                ConntrackCodec.read(message.payload()).toString())
                        .isNotEmpty());
    }
}
