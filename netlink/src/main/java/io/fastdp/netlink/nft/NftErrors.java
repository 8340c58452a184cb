package io.fastdp.netlink.nft;

import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkException;

/**
 * Recognises the errors with which a kernel says that it has no nftables. Use these methods only for requests that read
 * or delete, because the kernel also refuses an unsuitable rule with EINVAL or EOPNOTSUPP. Stateless.
 */
public final class NftErrors {
    private NftErrors() {}

    /** Whether the kernel lacks netfilter, nftables, or the family of the table. */
    public static boolean isUnsupported(NetlinkException error) {
        return error.is(Errno.EPROTONOSUPPORT, Errno.EINVAL, Errno.EOPNOTSUPP, Errno.EAFNOSUPPORT);
    }

    /** Whether the table or its part does not exist, or the kernel {@linkplain #isUnsupported cannot have it}. */
    public static boolean isAbsent(NetlinkException error) {
        return error.is(Errno.ENOENT) || isUnsupported(error);
    }
}
