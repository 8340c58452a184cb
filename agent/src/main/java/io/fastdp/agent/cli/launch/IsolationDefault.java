package io.fastdp.agent.cli.launch;

import io.fastdp.agent.cli.invitation.NetworkLookup;
import io.fastdp.base.file.AgentFile;
import io.fastdp.base.file.IoReason;
import io.fastdp.base.file.StateFile;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.feature.flag.FlagException;
import io.fastdp.feature.flag.LaunchFlag;
import io.fastdp.firewall.table.FamilyProbe;
import io.fastdp.ipam.journal.AllocationStore;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.NftFamily;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the value of {@code --isolate-subnets} if the operator has not (ADR 82). At its first start, a Docker host follows the
 * member that answers, or else isolates its subnets. A marker file keeps that choice.
 *
 * @param config the result of the flags without this default
 */
record IsolationDefault(LaunchConfig config, FlagValues values) {
    private static final int MAX_PROBES = 32;
    private static final Logger LOG = LoggerFactory.getLogger(IsolationDefault.class);

    /** Returns whether it has turned the flag on. At a first start, it blocks until the peers have answered or failed. */
    boolean apply() throws FlagException {
        StateFile marker =
                new StateFile(AgentFile.ISOLATED.path(config.identity().dbPrefix()));
        try {
            if (values.isSet(LaunchFlag.ISOLATE_SUBNETS)) {
                if (!values.on(LaunchFlag.ISOLATE_SUBNETS) && marker.exists()) {
                    marker.delete();
                }
                return false;
            }
            if (!marker.exists()) {
                if (!isNewDockerHost() || !networkIsolates() || !kernelCanIsolate()) {
                    return false;
                }
                marker.write();
            }
        } catch (IOException e) {
            throw FlagException.fatal("cannot save the value of --isolate-subnets in " + marker.path() + ": "
                    + IoReason.of(e) + "; set that flag to true or false");
        }
        if (conflicts()) {
            throw FlagException.fatal("this host isolates its subnets, which needs --ipalloc-range and excludes"
                    + " --no-bridged-fastdp: to end the isolation, add --isolate-subnets=false on all hosts");
        }
        values.fallback(LaunchFlag.ISOLATE_SUBNETS, "true");
        return true;
    }

    private boolean conflicts() {
        return config.ipam().range().isEmpty() || values.on(LaunchFlag.NO_BRIDGED_FASTDP);
    }

    private boolean isNewDockerHost() {
        try {
            return values.on(LaunchFlag.PLUGIN)
                    && !conflicts()
                    && AllocationStore.inspect(config.identity().dbPrefix()).isEmpty()
                    && new HostIdentity().macOf(config.datapath().bridge()).isEmpty();
        } catch (NetlinkException e) {
            return false; // This process may not change the network either, so the start fails with that reason.
        }
    }

    private boolean networkIsolates() throws FlagException {
        Optional<NetworkLookup.Member> member = NetworkLookup.run(
                        values.peers().stream().limit(MAX_PROBES).toList(),
                        config.mesh().port(),
                        config.mesh().password(),
                        List.of())
                .bestInformed();
        if (member.isEmpty()) {
            if (!values.peers().isEmpty()) {
                LOG.info("No member has answered, so this host isolates its subnets, as a new network does;"
                        + " if its network does not, add --isolate-subnets=false");
            }
            return true;
        }
        try {
            return Boolean.parseBoolean(member.get().flags().get(LaunchFlag.ISOLATE_SUBNETS));
        } catch (IOException e) {
            throw FlagException.fatal(e.getMessage() + ", or set --isolate-subnets to that node's value");
        }
    }

    private static boolean kernelCanIsolate() {
        try {
            FamilyProbe.run(NetlinkKernel.host(), NftFamily.BRIDGE);
            return true;
        } catch (NetlinkException e) {
            LOG.warn(
                    "The subnets are not isolated, because this kernel has no nftables for bridges: {}",
                    e.getMessage());
            return false;
        }
    }
}
