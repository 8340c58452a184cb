package io.fastdp.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.NetlinkException;
import io.fastdp.odp.testing.FakeOvsKernel;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** An agent without openvswitch, on a kernel that gets it or does not. */
class AwaitedModuleTest {
    private final AtomicInteger restarts = new AtomicInteger();

    private FakeOvsKernel kernel = new FakeOvsKernel();
    private final Upkeep.AwaitedModule awaited =
            new Upkeep.AwaitedModule(protocol -> kernel.open(protocol), restarts::incrementAndGet);

    @Test
    void withoutTheModuleTheAgentGoesOn() throws NetlinkException {
        kernel.unloadModule();

        awaited.run();
        awaited.run();

        assertThat(restarts).hasValue(0);
        assertThat(kernel.openSockets()).isZero();
    }

    @Test
    void withTheModuleItBeginsAgain() throws NetlinkException {
        kernel.unloadModule();
        awaited.run();
        kernel = new FakeOvsKernel();

        awaited.run();

        assertThat(restarts).hasValue(1);
        assertThat(kernel.openSockets()).isZero();
    }
}
