package io.fastdp.controller.attach;

import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.route.IpPrefix;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/**
 * Asynchronous operations on the bridge: attaching and detaching container interfaces, and changing the bridge's own
 * addresses. Thread-safe; no method blocks. A failed stage carries a message for the operator.
 */
public interface BridgePorts {
    /**
     * Gives a container an interface with all its addresses, or nothing.
     *
     * @param awaited checked before and after the change: if the caller has cancelled, everything is undone
     */
    CompletionStage<AttachResult> attach(InterfaceRequest wanted, BooleanSupplier awaited);

    /** Removes what a call of {@link #attach} added; false if nothing of it is left. */
    CompletionStage<Boolean> undo(AttachResult made);

    /** Removes addresses from a container, and the interface with its last IPv4 address; false if there was none. */
    CompletionStage<Boolean> detach(InterfaceRequest request);

    /** Removes an interface from a namespace, with all its addresses; false if this container has none. */
    CompletionStage<Boolean> removeInterface(NamespaceRef namespace, String interfaceName, String identifier);

    /** Removes an interface by the name of its host end; false if it does not exist. */
    CompletionStage<Boolean> removeInterface(String hostLink);

    /** Removes all interfaces that were attached under an identifier, in any namespace; false if there are none. */
    CompletionStage<Boolean> removeInterfaces(String identifier);

    /** An interface that is attached and up; empty if it is not. */
    CompletionStage<Optional<Attachment>> find(NamespaceRef namespace, String interfaceName);

    /** All attached interfaces. */
    CompletionStage<List<Attachment>> list();

    /** The bridge's addresses that can be a gateway. */
    CompletionStage<Set<IpPrefix>> bridgeAddresses();

    /**
     * Gives the bridge an address, by which containers reach this host; false if the bridge had it.
     */
    CompletionStage<Boolean> expose(Cidr address, ExposeMode mode);

    /** Removes an address from the bridge; false if the bridge did not have it. */
    CompletionStage<Boolean> hide(Cidr address);

    /**
     * A container's interface after {@link #attach}.
     *
     * @param attachment the interface
     * @param isNew whether the interface was created
     * @param added the request with only the addresses that were new on it
     */
    record AttachResult(Attachment attachment, boolean isNew, InterfaceRequest added) {}
}
