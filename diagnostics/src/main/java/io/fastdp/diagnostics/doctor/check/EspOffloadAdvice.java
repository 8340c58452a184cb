package io.fastdp.diagnostics.doctor.check;

import io.fastdp.controller.offload.EspOffload;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.netlink.IpVersion;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Predicate;

/** Decides what {@code fastdp doctor} notes about the flag {@code --esp-offload}. The network works either way. */
final class EspOffloadAdvice {
    private EspOffloadAdvice() {}

    /** Whether this kernel could use the module, but lacks it. An unknown answer counts as no, since it only omits a note. */
    static boolean kernelLacks(IpVersion version) {
        try {
            return EspOffload.isSupported() && !EspOffload.isPresent(version);
        } catch (IOException e) {
            return false;
        }
    }

    /** Names the module that an IPsec connection of this node lacks. */
    static Optional<Finding> note(AgentReport report, Predicate<IpVersion> lacksModule) {
        String advice = report.espOffload().isEmpty()
                ? "if no firewall rule of the host must see incoming ESP packets, start the agent with --esp-offload (ESP_OFFLOAD=1)"
                : "check the line ESPOffload of `fastdp status`; unless the host blacklists the module on purpose, install it and restart the agent";
        return report.router().connections().stream()
                .filter(connection ->
                        usesIpsec(connection) && !report.declined().contains("esp-offload"))
                .map(connection -> IpVersion.of(connection.address().startsWith("[")))
                .distinct()
                .filter(lacksModule)
                .findFirst()
                .map(version -> Finding.note(
                        "encrypted TCP takes more CPU time than necessary, because the kernel module "
                                + EspOffload.module(version) + " is not loaded",
                        advice));
    }

    private static boolean usesIpsec(ConnectionReport connection) {
        return connection.encrypted()
                && connection.wireGuard().isEmpty()
                && connection.overlay().equals(Optional.of("fastdp"));
    }
}
