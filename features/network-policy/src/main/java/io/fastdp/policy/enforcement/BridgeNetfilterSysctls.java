package io.fastdp.policy.enforcement;

import io.fastdp.netlink.Sysctl;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@code bridge-nf-call-iptables} and {@code bridge-nf-call-ip6tables} sysctls on. Without them, bridged
 * traffic between local pods bypasses netfilter and so network policies. Must be used from a thread in the host's
 * network namespace.
 */
final class BridgeNetfilterSysctls {
    private static final Logger LOG = LoggerFactory.getLogger(BridgeNetfilterSysctls.class);
    private static final List<String> SETTINGS =
            List.of("bridge/bridge-nf-call-iptables", "bridge/bridge-nf-call-ip6tables");

    private long repairs;

    /**
     * Restores the sysctls if another program has changed them. Returns the reason if traffic between pods is still not
     * filtered.
     */
    Optional<String> reconcile() {
        for (String setting : SETTINGS) {
            try {
                Optional<String> value = Sysctl.read(setting);
                if (value.isEmpty()) {
                    return Optional.of("the kernel module br_netfilter is not loaded, so frames between pods"
                            + " bypass the packet filter: modprobe br_netfilter");
                }
                if (!value.get().equals("1")) {
                    Sysctl.write(setting, 1);
                    repairs++;
                    LOG.warn(
                            "net/{} was {}, so traffic between local pods bypassed network policies; restored it to 1",
                            setting,
                            value.get());
                }
            } catch (IOException e) {
                return Optional.of("frames between pods bypass the packet filter, since net/" + setting
                        + " cannot be set to 1: " + e.getMessage());
            }
        }
        return Optional.empty();
    }

    /** How often a setting was restored. */
    long repairs() {
        return repairs;
    }
}
