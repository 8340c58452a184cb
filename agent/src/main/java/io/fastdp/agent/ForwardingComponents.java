package io.fastdp.agent;

import io.fastdp.controller.datapath.DataPath;
import io.fastdp.controller.endpoints.EndpointGossip;
import io.fastdp.controller.kernel.KernelProgrammer;
import io.fastdp.controller.loop.AgentLoop;
import io.fastdp.controller.overlay.OverlaySwitch;
import io.fastdp.mesh.Mesh;
import io.fastdp.sleeve.forwarder.SleeveForwarder;
import java.util.Optional;

/** The components that forward frames to other nodes. */
record ForwardingComponents(
        Mesh mesh,
        EndpointGossip gossip,
        OverlaySwitch overlay,
        AgentLoop loop,
        KernelProgrammer programmer,
        DataPath dataPath,
        Optional<SleeveForwarder> sleeve) {}
