package io.fastdp.agent.components;

import io.fastdp.controller.attach.AddressOwnership;
import io.fastdp.controller.attach.NetworkAdmission;

/** What optional features do while a container's port is created. They may block on the kernel. */
public record PortHooks(AddressOwnership ownership, NetworkAdmission admission) {
    public static final PortHooks NONE = new PortHooks(AddressOwnership.UNGUARDED, NetworkAdmission.NONE);

    public PortHooks with(AddressOwnership guard) {
        return new PortHooks(guard, admission);
    }

    public PortHooks with(NetworkAdmission networks) {
        return new PortHooks(ownership, networks);
    }
}
