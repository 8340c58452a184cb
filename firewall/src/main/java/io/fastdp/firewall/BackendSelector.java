package io.fastdp.firewall;

import io.fastdp.base.concurrent.MonotonicTime;
import io.fastdp.firewall.BackendChoice.HostScan;
import io.fastdp.firewall.backend.FilterRule;
import io.fastdp.firewall.backend.RuleBackend;
import io.fastdp.firewall.iptables.Iptables;
import io.fastdp.firewall.iptables.Iptables.Flavour;
import io.fastdp.firewall.iptables.IptablesBackend;
import io.fastdp.firewall.iptables.IptablesTables;
import io.fastdp.netlink.IpVersion;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Scans the host's firewall and opens the backend (iptables or nftables) that {@link BackendChoice} selects. A later
 * scan may switch from native nftables to iptables. It never switches back while the agent runs, because the agent's
 * own rules then make iptables appear to be in use. Confined to the thread of {@link HostRulesReconciler}.
 */
final class BackendSelector implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BackendSelector.class);

    private final FirewallTools tools;
    private final IpVersion family;
    private final FirewallMode requested;
    private final String bridge;
    private boolean expectPolicy;
    private final Set<FilterRule> known;
    private final Optional<RuleBackend> nftables;
    private BackendChoice choice = BackendChoice.NONE;
    private Optional<RuleBackend> current = Optional.empty();
    private boolean refused;
    private String problem = "";
    /** Why some tables could not be read; blank if all were. */
    private String readError = "";

    BackendSelector(FirewallTools tools, IpVersion family, FirewallMode requested, RuleOptions options) {
        this.family = family;
        this.tools = tools;
        this.requested = requested;
        this.bridge = options.bridge();
        expectPolicy(options.expectPolicy());
        this.known = HostRulesPlanner.known(options, family);
        this.nftables = tools.nftables();
    }

    /** Returns the backend in use, if any. */
    Optional<RuleBackend> current() {
        return current;
    }

    /** Returns the backend's problem, or the reason why there is no backend; blank if all is well. */
    String problem() {
        return problem;
    }

    /** Records whether an external policy controller filters packets. It takes effect at the next scan. */
    void expectPolicy(boolean expected) {
        expectPolicy = expected && family == IpVersion.IPV4;
    }

    /** Records that the kernel rejected the agent's nftables table. Returns whether another backend may be tried. */
    boolean fallBackFromNftables() {
        refused = choice == BackendChoice.NFTABLES && requested == FirewallMode.AUTO;
        return refused;
    }

    /** Scans the host and updates {@link #current}. */
    void scan() throws IOException {
        Optional<Iptables> legacy = tools.iptables(Flavour.LEGACY);
        Optional<Iptables> nft = tools.iptables(Flavour.NFT);
        readError = "";
        HostScan seen = new HostScan(
                tables(legacy), tables(nft), nftables.isPresent() && !refused, tools.droppingTables(bridge));
        boolean stays = choice == BackendChoice.LEGACY || choice == BackendChoice.NFT;
        if (!stays) {
            change(BackendChoice.of(requested, expectPolicy, seen), legacy, nft);
        }
        problem = readError.isEmpty() ? choice.problem(expectPolicy, seen, bridge) : readError;
    }

    /** Reads the tables. A failure is thrown only if the choice of backend depends on their content. */
    private Optional<IptablesTables> tables(Optional<Iptables> programs) throws IOException {
        if (programs.isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(programs.get().read());
        } catch (IOException e) {
            if (choice == BackendChoice.NONE && requested == FirewallMode.AUTO) {
                throw e;
            }
            readError = String.valueOf(e.getMessage());
            return Optional.of(IptablesTables.parse(""));
        }
    }

    private void change(BackendChoice next, Optional<Iptables> legacy, Optional<Iptables> nft) {
        if (next == choice) {
            return;
        }
        current = switch (next) {
            case NONE -> Optional.empty();
            case NFTABLES -> nftables;
            case LEGACY -> legacy.map(this::backend);
            case NFT -> nft.map(this::backend);
        };
        choice = next;
        String name = current.map(RuleBackend::name).orElse("none");
        LOG.info(
                "Host firewall rules{} use the backend {}",
                RulesStatus.logSuffix(family),
                Iptables.withProgramName(family, name));
        Stream.concat(legacy.stream(), nft.stream())
                .filter(other -> !other.flavour().text().equals(name))
                .forEach(other -> clean(new IptablesBackend(other, Optional.empty(), known, MonotonicTime::now)));
        if (next != BackendChoice.NFTABLES && nftables.isPresent()) {
            clean(nftables.get());
        }
    }

    private RuleBackend backend(Iptables programs) {
        return new IptablesBackend(programs, tools.ipset(), known, MonotonicTime::now);
    }

    /** Removes an earlier agent's rules from a backend that is not in use. Failures are harmless. */
    private static void clean(RuleBackend other) {
        try {
            if (other.remove()) {
                LOG.info("Removed rules of an earlier agent from {}", other.name());
            }
        } catch (IOException e) {
            LOG.debug("Nothing removed from {}: {}", other.name(), e.getMessage());
        }
    }

    @Override
    public void close() {
        nftables.ifPresent(RuleBackend::close);
    }
}
