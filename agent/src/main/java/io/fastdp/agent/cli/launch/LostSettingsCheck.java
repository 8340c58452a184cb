package io.fastdp.agent.cli.launch;

import io.fastdp.base.file.AgentFile;
import io.fastdp.base.file.StateFile;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.base.text.Abridged;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.forwarding.path.ConnectionEncryption;
import io.fastdp.diagnostics.events.EventFile;
import io.fastdp.diagnostics.report.WeaveNetText;
import io.fastdp.feature.flag.FlagException;
import io.fastdp.feature.flag.LaunchFlag;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.journal.AllocationStore;
import io.fastdp.ipam.journal.SavedRange;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.xfrm.XfrmNetlink;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Refuses a start that lacks the node's password or address range, as after a default manifest has replaced a configured
 * one (ADR 81). It changes nothing, so the kernel keeps forwarding.
 */
final class LostSettingsCheck {
    private static final int NAMED = 3;

    /** The request id of the security associations that Weave Net's router leaves in the kernel. */
    private static final int WEAVE_NET_REQ_ID = 0;

    private LostSettingsCheck() {}

    static void run(LaunchConfig config, FlagValues values) throws FlagException {
        Optional<SavedRange> saved = AllocationStore.inspect(config.identity().dbPrefix());
        boolean migrates = saved.filter(SavedRange::isWeaveNets).isPresent();
        StringBuilder faults = new StringBuilder();
        if (config.mesh().password().isEmpty()
                && !values.on(LaunchFlag.DROP_PASSWORD)
                && hasHadPassword(config, migrates)) {
            faults.append(
                    "This node has had a password, but none is set: set --password-file (WEAVE_PASSWORD_FILE) or"
                            + " WEAVE_PASSWORD again. To run without encryption on purpose, add --drop-password (DROP_PASSWORD=1). ");
        }
        Optional<Cidr> former = values.subnet(LaunchFlag.FORMER_RANGE);
        saved.filter(it -> !former.equals(Optional.of(it.range())))
                .flatMap(it -> config.ipam().range().flatMap(range -> rangeFault(it, range)))
                .ifPresent(faults::append);
        if (!faults.isEmpty()) {
            requireRole(config);
            throw FlagException.fatal(faults.toString().strip());
        }
    }

    /** A network of the other role is the better explanation, because the keys and addresses are its own. */
    private static void requireRole(LaunchConfig config) throws FlagException {
        try {
            RoleCheck.require(config.role(), config.identity().hostRoot());
        } catch (IOException e) {
            throw FlagException.fatal(String.valueOf(e.getMessage()));
        }
    }

    private static Optional<String> rangeFault(SavedRange saved, Cidr range) {
        if (saved.range().equals(range) || (saved.holders().isEmpty() && !saved.isWeaveNets())) {
            return Optional.empty();
        }
        String use = saved.isWeaveNets()
                ? "Weave Net's database has the range " + saved.range()
                : "This node's containers (" + LogMessageFormatter.singleLine(Abridged.join(saved.holders(), NAMED))
                        + ") hold addresses of the range " + saved.range();
        return Optional.of(use + ", but the range is set to " + range + ": set --ipalloc-range (IPALLOC_RANGE) to "
                + saved.range() + ". To discard the saved addresses on purpose, add "
                + LaunchFlag.FORMER_RANGE.with(saved.range()) + " (FORMER_RANGE).");
    }

    private static boolean hasHadPassword(LaunchConfig config, boolean migrates) {
        String dbPrefix = config.identity().dbPrefix();
        StateFile record = new StateFile(AgentFile.PASSWORD_USE.path(dbPrefix));
        return (record.exists() && !isOutdated(record, EventFile.of(dbPrefix)))
                || hasKeysInKernel(config.datapath().bridge(), migrates);
    }

    /** Releases up to 0.7.0 keep the record when they start without a password. Only their events show such a start. */
    private static boolean isOutdated(StateFile record, EventFile events) {
        AtomicBoolean isFound = new AtomicBoolean();
        try {
            Instant written = Files.getLastModifiedTime(record.path()).toInstant();
            events.read(-1, event -> {
                if (event.time().isAfter(written) && WeaveNetText.isStartWithoutPassword(event.text())) {
                    isFound.set(true);
                }
            });
            return isFound.get();
        } catch (IOException e) {
            return false; // Without proof, the record counts.
        }
    }

    /** The keys show a password of Weave Net, and one whose record is lost together with the setting of the state's directory. */
    private static boolean hasKeysInKernel(String bridge, boolean migrates) {
        try {
            if (new HostIdentity().macOf(bridge).isEmpty()) {
                return false;
            }
            try (XfrmNetlink ipsec = XfrmNetlink.open(NetlinkKernel.host())) {
                return ipsec.allAssociations().stream()
                        .map(each -> each.association().reqId())
                        .anyMatch(id -> id == ConnectionEncryption.REQ_ID || (migrates && id == WEAVE_NET_REQ_ID));
            }
        } catch (NetlinkException e) {
            return false; // The kernel lacks IPsec, or this process may not change the network either.
        }
    }
}
