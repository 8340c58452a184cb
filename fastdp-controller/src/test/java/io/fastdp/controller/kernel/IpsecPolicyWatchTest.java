package io.fastdp.controller.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.testing.FakeXfrmKernel;
import io.fastdp.netlink.xfrm.PolicyRemovals;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class IpsecPolicyWatchTest {
    private static final int LIMIT_SECONDS = 30;

    @Test
    void eachRemovalIsRepairedAtOnce() throws Exception {
        FakeXfrmKernel kernel = new FakeXfrmKernel();
        Semaphore repairs = new Semaphore(0);
        try (AutoCloseable keeper = IpsecPolicyWatch.start(PolicyRemovals.open(kernel), repairs::release)) {
            assertThat(keeper).isNotNull();
            kernel.flush();
            assertThat(repairs.tryAcquire(LIMIT_SECONDS, TimeUnit.SECONDS)).isTrue();
            kernel.flush();
            assertThat(repairs.tryAcquire(LIMIT_SECONDS, TimeUnit.SECONDS)).isTrue();
        }
    }
}
