package io.fastdp.netlink.nft;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkException;
import org.junit.jupiter.api.Test;

class NftErrorsTest {
    private static NetlinkException error(Errno errno) {
        return new NetlinkException("list the chains", errno);
    }

    @Test
    void kernelWithoutNetfilterHasNoTables() {
        assertThat(error(Errno.EPROTONOSUPPORT))
                .matches(NftErrors::isUnsupported)
                .matches(NftErrors::isAbsent);
    }

    @Test
    void missingTableDoesNotMeanThatNftablesIsMissing() {
        assertThat(NftErrors.isAbsent(error(Errno.ENOENT))).isTrue();
        assertThat(NftErrors.isUnsupported(error(Errno.ENOENT))).isFalse();
    }

    @Test
    void tableThatMayNotBeReadIsNotAbsent() {
        assertThat(NftErrors.isAbsent(error(Errno.EPERM))).isFalse();
    }
}
