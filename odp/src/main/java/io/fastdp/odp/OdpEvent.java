package io.fastdp.odp;

/** A notification that an Open vSwitch datapath or vport was changed, by any program or by the kernel. Immutable. */
public sealed interface OdpEvent {
    /**
     * A datapath was made, or its features were changed.
     *
     * @param requester port id of the socket that asked for it ({@link OdpClient#portId}); 0 if the kernel did it by itself
     */
    record DatapathChanged(Datapath datapath, int requester) implements OdpEvent {}

    /**
     * A datapath was deleted; its vports went without an event of their own.
     *
     * @param requester as in {@link DatapathChanged}
     */
    record DatapathDeleted(Datapath datapath, int requester) implements OdpEvent {}

    /**
     * A vport was made, or its receivers were changed. The local port of a new datapath has no event.
     *
     * @param requester as in {@link DatapathChanged}
     */
    record VportChanged(Vport vport, int requester) implements OdpEvent {}

    /**
     * A vport was removed, or its device vanished. Some losses have no event: an internal port that was moved to a network
     * namespace which died.
     *
     * @param requester as in {@link DatapathChanged}
     */
    record VportDeleted(Vport vport, int requester) implements OdpEvent {}

    /** Some events could not be queued: state that was built from events is outdated, and must be read again. */
    record EventsLost() implements OdpEvent {}
}
