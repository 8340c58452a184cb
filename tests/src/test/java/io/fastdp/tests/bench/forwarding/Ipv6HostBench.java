package io.fastdp.tests.bench.forwarding;

import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The cases of {@link Ipv6Bench} that need neither openvswitch nor ESP. */
@OnKernel(LabKernel.ANY)
class Ipv6HostBench {

    @ParameterizedTest
    @CsvSource({"VXLAN devices, --no-openvswitch, false", "sleeve, --no-fastdp, false", "sleeve, --no-fastdp, true"})
    void tcpAgainstIpv4(String name, String flag, boolean encrypted) throws IOException {
        Ipv6Bench.measure(name, flag, encrypted);
    }
}
