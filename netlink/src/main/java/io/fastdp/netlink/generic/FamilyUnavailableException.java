package io.fastdp.netlink.generic;

import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkException;

/** Thrown if the kernel has no generic netlink family of this name, and no module for it could be loaded. */
public final class FamilyUnavailableException extends NetlinkException {

    public FamilyUnavailableException(String operation, String family) {
        super(operation + ": the kernel has no generic netlink family " + family, Errno.ENOENT);
    }
}
