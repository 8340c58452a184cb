package io.fastdp.agent.feature;

import com.google.common.base.Suppliers;
import io.fastdp.base.file.IoReason;
import io.fastdp.controller.offload.EspOffload;
import io.fastdp.controller.offload.OffloadGuard;
import io.fastdp.diagnostics.report.EspOffloadReport;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.diagnostics.report.Sections;
import io.fastdp.feature.Feature;
import io.fastdp.feature.FeatureContext;
import io.fastdp.feature.Node;
import io.fastdp.feature.flag.FlagReader;
import io.fastdp.feature.flag.LaunchFlag;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.NetlinkException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the {@link EspOffload} before the agent installs its first key. Encryption works without it. The
 * {@link OffloadGuard} also runs if another program has loaded the modules, or if the kernel has them built in.
 */
final class EspOffloadFeature implements Feature<EspOffloadFeature.Settings, EspOffloadReport> {
    private static final Logger LOG = LoggerFactory.getLogger(EspOffloadFeature.class);

    private static final Duration AUDIT_INTERVAL = Duration.ofSeconds(4);

    record Settings(boolean isOn) {}

    @Override
    public Declaration<Settings, EspOffloadReport> declaration() {
        return new Declaration<>(
                "ESPOffload", Settings.class, EspOffloadReport.class, List.of(LaunchFlag.ESP_OFFLOAD), "");
    }

    @Override
    public Settings settings(FlagReader flags) {
        return new Settings(flags.on(LaunchFlag.ESP_OFFLOAD));
    }

    @Override
    public Startup<EspOffloadReport> startup(Settings settings, FeatureContext context) {
        return new Starting(settings, context);
    }

    @Override
    public Sections report(EspOffloadReport status, RouterReport router) {
        return EspOffloadReport.SECTION.with(status);
    }

    @Override
    public String summary(EspOffloadReport report, RouterReport router) {
        return report.summary();
    }

    private static final class Starting implements Startup<EspOffloadReport> {
        private final Settings settings;
        private final FeatureContext context;
        private Optional<EspOffloadReport> report = Optional.empty();

        private Starting(Settings settings, FeatureContext context) {
            this.settings = settings;
            this.context = context;
        }

        @Override
        public void prepare(Node node) {
            if (context.config().mesh().password().isEmpty()) {
                node.scheduler().run("the guard of the ESP offload", () -> AgentTable.OFFLOAD.remove(context.kernel()));
                if (settings.isOn()) {
                    report = Optional.of(new EspOffloadReport(List.of(), "not needed without a password"));
                }
                return;
            }
            OffloadGuard guard = context.parts().add(new OffloadGuard(context.kernel()));
            if (settings.isOn()) {
                report = Optional.of(load(guard));
                LOG.info("The ESP offload is {}", report.orElseThrow().summary());
            }
            Supplier<Boolean> mayBeBuiltIn = Suppliers.memoize(EspOffload::mayBeBuiltIn);
            node.scheduler().every(AUDIT_INTERVAL, "the guard of the ESP offload", () -> {
                if (guard.wasWritten() || EspOffload.isAnyLoaded() || mayBeBuiltIn.get()) {
                    guard.reconcile();
                }
            });
        }

        private EspOffloadReport load(OffloadGuard guard) {
            if (!EspOffload.isSupported()) {
                return new EspOffloadReport(List.of(), "not loaded, because it needs Linux 6.1 or later");
            }
            try {
                guard.reconcile();
            } catch (NetlinkException e) {
                return new EspOffloadReport(
                        List.of(), "not loaded, because the kernel refuses its nftables table: " + e.getMessage());
            }
            List<String> modules = new ArrayList<>();
            try {
                for (IpVersion version : IpVersion.values()) {
                    if (EspOffload.load(context.kernel(), version)) {
                        modules.add(EspOffload.module(version));
                    }
                }
            } catch (IOException e) {
                return new EspOffloadReport(
                        List.copyOf(modules),
                        "unknown, because the kernel's symbols cannot be read: " + IoReason.of(e));
            }
            return new EspOffloadReport(
                    List.copyOf(modules),
                    modules.isEmpty()
                            ? "off, because its kernel modules are missing or blacklisted"
                            : "on, with " + String.join(" and ", modules));
        }

        @Override
        public Optional<Instance<EspOffloadReport>> start(Node node) {
            return report.map(loaded -> () -> Optional.of(loaded));
        }
    }
}
