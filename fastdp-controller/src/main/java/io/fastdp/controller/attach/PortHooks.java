package io.fastdp.controller.attach;

/** What optional features do while a container's port is created. They may block on the kernel. */
public record PortHooks(AddressOwnership ownership, NetworkAdmission admission, GuestPort.Admission guests) {
    public static final PortHooks NONE =
            new PortHooks(AddressOwnership.UNGUARDED, NetworkAdmission.NONE, GuestPort.Admission.NONE);

    public PortHooks with(AddressOwnership guard) {
        return new PortHooks(guard, admission, guests);
    }

    public PortHooks with(NetworkAdmission networks) {
        return new PortHooks(ownership, networks, guests);
    }

    public PortHooks with(GuestPort.Admission standby) {
        return new PortHooks(ownership, admission, standby);
    }
}
