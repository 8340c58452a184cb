package io.fastdp.agent.components;

import io.fastdp.controller.attach.AttachedContainers;
import io.fastdp.controller.kernel.KernelProgrammer;
import io.fastdp.controller.kernel.KernelScheduler;
import io.fastdp.mesh.Mesh;

/** The results of the first three stages. They forward frames, but serve no attachment requests. */
public record AgentCore(NodeDevices devices, Forwarding forwarding, HostServices host) {
    public Mesh mesh() {
        return forwarding.mesh();
    }

    public KernelProgrammer programmer() {
        return forwarding.programmer();
    }

    public KernelScheduler scheduler() {
        return programmer().scheduler();
    }

    public AttachedContainers attached() {
        return host.bridge().attached();
    }
}
