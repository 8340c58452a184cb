package io.fastdp.netlink.xfrm;

import static io.fastdp.netlink.MessageFlags.NLM_F_CREATE;
import static io.fastdp.netlink.xfrm.Xfrm.XFRM_MSG_DELPOLICY;
import static io.fastdp.netlink.xfrm.Xfrm.XFRM_MSG_DELSA;
import static io.fastdp.netlink.xfrm.Xfrm.XFRM_MSG_GETPOLICY;
import static io.fastdp.netlink.xfrm.Xfrm.XFRM_MSG_GETSA;
import static io.fastdp.netlink.xfrm.Xfrm.XFRM_MSG_NEWPOLICY;
import static io.fastdp.netlink.xfrm.Xfrm.XFRM_MSG_NEWSA;
import static io.fastdp.netlink.xfrm.Xfrm.XFRM_MSG_UPDPOLICY;

import io.fastdp.netlink.AttributeWriter;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetlinkProtocol;
import io.fastdp.netlink.TableSocket;
import java.io.Closeable;
import java.util.List;

/**
 * Manages the IPsec security associations and policies of one network namespace. Thread-safe: requests are serialised.
 * Every method blocks until the kernel has answered, and throws {@link NetlinkException} with its error.
 *
 * <p>Listings contain only the kinds of association and policy that this package can create, whichever program created
 * them. The exception is {@link #installedPolicies}. There is no method that flushes all associations or policies.
 */
public final class XfrmNetlink implements Closeable {
    private final TableSocket socket;

    private XfrmNetlink(TableSocket socket) {
        this.socket = socket;
    }

    /** Opens a socket. */
    public static XfrmNetlink open(NetlinkKernel kernel) throws NetlinkException {
        return new XfrmNetlink(TableSocket.open(kernel, NetlinkProtocol.XFRM));
    }

    /** ESP associations in transport mode over IPv4 and IPv6, made by any program. */
    public List<InstalledAssociation> allAssociations() throws NetlinkException {
        return socket.dump(
                new TableSocket.Query<>(
                        "list security associations", XFRM_MSG_GETSA, XFRM_MSG_NEWSA, XfrmCodec::readAssociation),
                new AttributeWriter());
    }

    /**
     * Adds an association.
     *
     * @return false if the destination has one with that SPI already
     * @throws NetlinkException ENOSYS or ENOENT if the kernel cannot do AES-GCM or ESP; EPERM without CAP_NET_ADMIN
     */
    public boolean add(Association association, AeadKey key) throws NetlinkException {
        return socket.add("add " + association, XFRM_MSG_NEWSA, XfrmCodec.association(association, key));
    }

    /**
     * Like {@link #add}, but asks a link to do the encryption. The kernel loads the ESP offload module of the address family
     * for that, and encrypts in software if the link cannot.
     *
     * @throws NetlinkException also EINVAL, on some kernels, if that module is unavailable
     */
    public boolean addOffloaded(Association association, AeadKey key, int linkIndex) throws NetlinkException {
        return socket.add(
                "add " + association + " with offload",
                XFRM_MSG_NEWSA,
                XfrmCodec.offloadedAssociation(association, key, linkIndex));
    }

    /**
     * Deletes an association.
     *
     * @return false if there is none
     */
    public boolean delete(Association association) throws NetlinkException {
        return socket.delete(
                "delete " + association, XFRM_MSG_DELSA, XfrmCodec.associationId(association), Errno.ESRCH);
    }

    /** Policies for UDP over IPv4 and IPv6 to one port, made by any program. */
    public List<Policy> allPolicies() throws NetlinkException {
        return socket.dump(
                new TableSocket.Query<>(
                        "list IPsec policies", XFRM_MSG_GETPOLICY, XFRM_MSG_NEWPOLICY, XfrmCodec::readPolicy),
                new AttributeWriter());
    }

    /** Policies of all kinds for this host's own packets, except those of single sockets and of XFRM interfaces. */
    public List<InstalledPolicy> installedPolicies() throws NetlinkException {
        return socket.dump(
                new TableSocket.Query<>(
                        "list IPsec policies", XFRM_MSG_GETPOLICY, XFRM_MSG_NEWPOLICY, XfrmCodec::readInstalledPolicy),
                new AttributeWriter());
    }

    /** Adds a policy, or replaces the one for the same packets in one step. */
    public void put(Policy policy) throws NetlinkException {
        socket.execute("put " + policy, XFRM_MSG_UPDPOLICY, NLM_F_CREATE, XfrmCodec.policy(policy));
    }

    /**
     * Deletes a policy.
     *
     * @return false if there is none
     */
    public boolean delete(Policy policy) throws NetlinkException {
        return socket.delete("delete " + policy, XFRM_MSG_DELPOLICY, XfrmCodec.policyId(policy), Errno.ENOENT);
    }

    @Override
    public void close() {
        socket.close();
    }
}
