package io.fastdp.agent.status;

import io.fastdp.base.log.Problem;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.controller.bridge.DeviceReconciler;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.gateway.HostGateway;
import io.fastdp.firewall.HostRulesReconciler;
import io.fastdp.ipam.service.AllocatorService;
import java.util.List;
import java.util.Optional;

/** Collects the status of this host's devices, addresses and firewall rules, on the calling thread. */
public record HostCollector(
        DeviceReconciler devices,
        HostGateway gateway,
        Optional<HostRulesReconciler> firewall,
        Optional<AllocatorService> addresses,
        Optional<Ipv6Range> ipv6,
        boolean restrictsApi,
        List<String> declined) {

    public AgentStatus.Host status() {
        return new AgentStatus.Host(
                gateway.role(),
                addresses.map(AllocatorService::status),
                ipv6,
                gateway.formerIpv6(),
                firewall.map(HostRulesReconciler::status),
                restrictsApi,
                declined);
    }

    /** The problem that makes this node unusable, if any. */
    public Optional<Problem> notReadyReason() {
        return devices.problem()
                .map(text -> new Problem(ProblemCode.DEVICES_CHANGED, text))
                .or(() -> gateway.whyNotReady().map(text -> new Problem(ProblemCode.BRIDGE_ADDRESS_CONFLICT, text)));
    }
}
