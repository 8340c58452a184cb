package io.fastdp.agent.components;

import io.fastdp.controller.attach.AttachExecutor;
import io.fastdp.controller.attach.AttachmentHooks;
import io.fastdp.diagnostics.rpc.PeerRpc;
import io.fastdp.firewall.HostRulesReconciler;
import java.util.Optional;

/**
 * The components that serve this host and its containers.
 *
 * @param firewall empty with {@code --host-rules off}
 * @param executor makes the kernel changes that attach containers and other Linux bridges to the agent's bridge
 * @param hooks the hooks that every attachment has, whatever the platform and the features
 */
public record HostServices(
        HostBridge bridge,
        Optional<HostRulesReconciler> firewall,
        AttachExecutor executor,
        PeerRpc rpc,
        AttachmentHooks hooks) {}
