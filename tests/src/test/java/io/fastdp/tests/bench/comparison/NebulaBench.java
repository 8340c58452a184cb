package io.fastdp.tests.bench.comparison;

import com.google.common.collect.ImmutableMap;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.run.OnKernel;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Compares encrypted sleeve with Nebula, which also encrypts in user space. */
@OnKernel(LabKernel.ANY)
@Needs(Need.VPN_PROGRAMS)
class NebulaBench {
    private static final String NEBULA = "Nebula";
    private static final int WARM_UP_ROUNDS = 50;
    private static final int ROUNDS = 120;

    @Test
    void encryptedSleeveBesideNebula() throws IOException {
        try (Lab lab = Lab.open();
                Traffic traffic = new Traffic(lab.directory("traffic"))) {
            KubernetesNodes nodes = new KubernetesNodes(lab);
            Map<String, Ends> paths = ImmutableMap.of(
                    Candidate.ENCRYPTED_SLEEVE.label(),
                    nodes.connect(Candidate.ENCRYPTED_SLEEVE),
                    NEBULA,
                    nodes.connect(VpnNetworks::nebula));
            // Otherwise sleeve's batches of datagrams would cross the switch whole.
            lab.nodes().forEach(lab::enableGro);
            for (Measure measure : List.of(Measure.STREAM_OFFLOAD, Measure.UDP, Measure.ROUND_TRIP)) {
                Map<String, Samples> results = Rounds.sample(
                        paths.keySet(), WARM_UP_ROUNDS, ROUNDS, path -> measure.sample(traffic, paths.get(path)));
                Rounds.record(measure.label(), measure.unit(), results, NEBULA, Map.of());
            }
        }
    }
}
