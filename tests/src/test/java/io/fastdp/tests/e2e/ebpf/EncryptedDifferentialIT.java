package io.fastdp.tests.e2e.ebpf;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.controller.offload.EspOffload;
import io.fastdp.netlink.IpVersion;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.differential.FastPaths;
import io.fastdp.tests.lab.differential.TrafficRecording;
import io.fastdp.tests.lab.differential.Uplink;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Like {@link FastPathDifferentialIT}, with a password and the ESP offload, on both kernel data paths. */
@RunsIn(Configuration.MAIN)
@Thorough
class EncryptedDifferentialIT {
    private static final int SEED = Environment.number("FASTDP_E2E_SEED", 1);

    @ParameterizedTest(name = "VXLAN devices: {0}")
    @ValueSource(booleans = {false, true})
    void cacheBehavesLikeTheOrdinaryPathAndSendsNoCleartext(boolean vxlanDevices) throws IOException {
        CacheProbe.requireTcx();
        TrafficRecording ordinary = TrafficRecording.of(Uplink.PHYSICAL_CARD, FastPaths.NONE, SEED, vxlanDevices);
        assertThat(ordinary.failures())
                .as("failures on the ordinary path, with the seed %d", SEED)
                .isEmpty();
        assertThat(EspOffload.isPresent(IpVersion.IPV4)).isTrue();

        TrafficRecording cached = TrafficRecording.of(Uplink.PHYSICAL_CARD, FastPaths.CACHE, SEED, vxlanDevices);

        assertThat(cached.differencesFrom(ordinary))
                .as("differences with the seed %d", SEED)
                .isEmpty();
    }
}
