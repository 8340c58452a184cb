package io.fastdp.controller.forwarding.plan;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.netlink.AttributeWriter;
import io.fastdp.odp.Action;
import io.fastdp.odp.FlowKey;
import io.fastdp.odp.FlowMatch;
import io.fastdp.odp.TunnelKey;
import io.fastdp.odp.VportNumber;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A broadcast to as many peers over IPv6 as VXLAN allows. */
class LongBroadcastTest {
    private static final FlowMatch MATCH =
            FlowMatch.builder().inPort(new VportNumber(1)).anyEthernet().build();

    @Test
    void chainSendsEachCopyOnceAndEveryFlowFitsIntoAnAttribute() {
        List<Action> copies = new ArrayList<>();
        for (int peer = 1; peer < 4096; peer++) {
            copies.add(new Action.SetTunnel(TunnelKey.builder()
                    .id(peer)
                    .src(InetAddresses.forString("fd00::ffff"))
                    .dst(InetAddresses.forString("fd00::" + Integer.toHexString(peer)))
                    .ttl(64)
                    .csum()
                    .build()));
            copies.add(new Action.Output(new VportNumber(2)));
        }
        FlowPlan.Builder builder = new FlowPlan.Builder();

        builder.add(MATCH, copies, FlowPlan.Purpose.BROADCAST);

        FlowPlan plan = new FlowPlan(builder.build());
        List<Action> executed = new ArrayList<>();
        follow(plan, 0, executed);
        assertThat(executed).isEqualTo(copies);
        assertThat(MatchBits.overlaps(plan)).isEmpty();
    }

    private static void follow(FlowPlan plan, int id, List<Action> executed) {
        List<Action> actions = plan.flow(MATCH.withExact(new FlowKey.RecircId(id)))
                .orElseThrow()
                .actions();
        AttributeWriter writer = new AttributeWriter();
        writer.nest(1, nest -> actions.forEach(each -> each.writeTo(nest)));
        assertThat(writer.toByteBuffer().remaining()).isLessThan(1 << 16);
        for (Action each : actions) {
            if (each instanceof Action.Recirc next) {
                follow(plan, next.id(), executed);
            } else {
                executed.add(each);
            }
        }
    }
}
