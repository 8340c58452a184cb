package io.fastdp.tests.e2e.ebpf;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.differential.FastPaths;
import io.fastdp.tests.lab.differential.TrafficRecording;
import io.fastdp.tests.lab.differential.Uplink;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * The eBPF cache and direct routing change nothing but speed. The same seeded traffic runs with and without them, and
 * the applications and conntrack must see the same, apart from what {@code docs/guides/ebpf.md} lists.
 */
@RunsIn(Configuration.VXLAN)
class FastPathDifferentialIT {
    private static final int SEED = Environment.number("FASTDP_E2E_SEED", 1);

    @Test
    void fastPathsBehaveLikeTheOrdinaryPathOnABridge() throws IOException {
        compare(Uplink.BRIDGE);
    }

    @Test
    @Thorough
    void fastPathsBehaveLikeTheOrdinaryPathOnAVirtualCard() throws IOException {
        compare(Uplink.VIRTUAL_CARD);
    }

    @Test
    @Thorough
    void fastPathsBehaveLikeTheOrdinaryPathOnAPhysicalCard() throws IOException {
        compare(Uplink.PHYSICAL_CARD);
    }

    @Test
    @Thorough
    void fastPathsBehaveLikeTheOrdinaryPathOnAMacvlan() throws IOException {
        compare(Uplink.MACVLAN);
    }

    private static void compare(Uplink uplink) throws IOException {
        CacheProbe.requireTcx();
        TrafficRecording ordinary = TrafficRecording.of(uplink, FastPaths.NONE, SEED);
        assertThat(String.join("\n", ordinary.failures()))
                .as("failures on the ordinary path, with the seed %d", SEED)
                .isEmpty();

        List<String> differences = new ArrayList<>();
        for (FastPaths paths : List.of(FastPaths.CACHE, FastPaths.BOTH, FastPaths.DIRECT_ROUTING)) {
            // With both, the first packets of every connection are routed directly without the cache.
            if (paths != FastPaths.DIRECT_ROUTING || Environment.thorough()) {
                for (String difference :
                        TrafficRecording.of(uplink, paths, SEED).differencesFrom(ordinary)) {
                    System.out.println(paths + ": " + difference);
                    differences.add(paths + ": " + difference);
                }
            }
        }

        assertThat(differences).as("differences with the seed %d", SEED).isEmpty();
    }
}
