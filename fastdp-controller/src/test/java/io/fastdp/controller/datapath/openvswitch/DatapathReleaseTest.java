package io.fastdp.controller.datapath.openvswitch;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.odp.Action;
import io.fastdp.odp.DatapathFeature;
import io.fastdp.odp.DatapathIndex;
import io.fastdp.odp.Flow;
import io.fastdp.odp.FlowMatch;
import io.fastdp.odp.FlowPut;
import io.fastdp.odp.OdpClient;
import io.fastdp.odp.Ufid;
import io.fastdp.odp.VportNumber;
import io.fastdp.odp.testing.FakeOvsKernel;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DatapathReleaseTest {

    @Test
    void flowsStayAsWeaveNetCanDeleteThemAndUpcallsGoByVport() throws Exception {
        try (OdpClient odp = OdpClient.open(new FakeOvsKernel())) {
            DatapathIndex datapath =
                    odp.datapaths().create("datapath", Set.of()).index();
            odp.datapaths().setFeatures(datapath, Set.of(DatapathFeature.DISPATCH_UPCALL_PER_CPU), List.of(7, 7));
            FlowMatch forwards =
                    FlowMatch.builder().inPort(VportNumber.LOCAL).anyEthernet().build();
            FlowMatch heartbeats = FlowMatch.builder()
                    .inPort(new VportNumber(1))
                    .anyEthernet()
                    .etherTypeAbsent()
                    .build();
            List<Action> actions = List.of(new Action.Output(VportNumber.LOCAL));
            odp.flows()
                    .put(
                            datapath,
                            List.of(
                                    FlowPut.of(new Ufid(1, 1), forwards, actions),
                                    FlowPut.of(new Ufid(1, 2), heartbeats, actions)));

            new DatapathRelease(odp, datapath).close();

            assertThat(odp.flows().dump(datapath))
                    .singleElement()
                    .returns(Optional.empty(), Flow::ufid)
                    .returns(forwards.normalised(), flow -> flow.match().normalised())
                    .returns(actions, Flow::actions);
            assertThat(odp.datapaths().get(datapath).orElseThrow().features())
                    .containsExactlyInAnyOrder(DatapathFeature.UNALIGNED, DatapathFeature.VPORT_PIDS);
        }
    }
}
