package io.fastdp.diagnostics.drops;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.diagnostics.loss.Loss;
import io.fastdp.diagnostics.loss.LossCause;
import io.fastdp.diagnostics.rpc.RpcFormats;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DropFormatterTest {
    private static DropReport report(LossCause cause, String detail, long packets, boolean nodeWide) {
        return new DropReport(
                List.of(DropReport.Drop.counted(new Loss(cause, "db", detail, List.of(), packets, nodeWide))),
                true,
                true,
                List.of());
    }

    private static List<String> lines(DropReport report) {
        return new DropFormatter(report, InetAddresses::toAddrString).lines();
    }

    @Test
    void periodsAreAddedAndTheContainersOwnLossComesFirst() {
        DropReport own = report(LossCause.NO_ROUTE, "", 2, false);

        assertThat(lines(
                        report(LossCause.CONNTRACK_FULL, "", 90, true).plus(own).plus(own)))
                .map(line -> line.substring(0, line.indexOf(':')))
                .containsExactly("4 packets", "90 packets of any container");
    }

    @Test
    void commentOfARuleStaysText() {
        assertThat(lines(report(LossCause.FIREWALL_RULE, "PLACE $1 \u001b[2J", 1, false))
                        .get(0))
                .contains("PLACE $1 ")
                .doesNotContain("\u001b");
    }

    @Test
    void unwatchedEndMakesSilenceInconclusive() {
        DropReport report = new DropReport(List.of(), true, true, List.of()).plus(DropReport.missing("db"));

        assertThat(report.isConclusive()).isFalse();
        assertThat(lines(report))
                .containsExactly("No drop was seen, but a part of the path could not be watched.", "not seen: db");
    }

    @Test
    void causeOfALaterReleaseIsNotHidden() {
        DropReport read = RpcFormats.transmit(
                DropsRpcHandler.KIND, Map.of("drops", List.of(Map.of("cause", "new", "place", "db", "packets", 3))));

        assertThat(lines(read).get(0))
                .startsWith("3 packets: db drops packets for a reason that this version does not know");
    }
}
