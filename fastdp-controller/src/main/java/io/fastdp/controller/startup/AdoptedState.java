package io.fastdp.controller.startup;

import io.fastdp.base.file.StateFile;
import io.fastdp.controller.attach.Attacher;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.config.MeshOptions;
import io.fastdp.controller.datapath.DataPath;
import io.fastdp.controller.endpoints.EndpointClaims;
import io.fastdp.controller.forwarding.DatapathPorts;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.path.NeighbourPaths;
import io.fastdp.controller.forwarding.routing.RoutingTable;
import io.fastdp.controller.kernel.InstalledIpsec;
import io.fastdp.controller.state.KnownPeers;
import io.fastdp.controller.state.SavedState;
import io.fastdp.controller.state.StateJournal;
import io.fastdp.ipam.journal.AllocationStore;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.ShortId;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state that a starting agent takes over from the previous agent or from Weave Net's router. It is read once,
 * before any of it is changed. Immutable.
 *
 * <p>Other classes take over the rest: {@code DataPathSelector} the network devices, {@code InitialMtu} their MTU, and
 * {@code HostGateway} the bridge's addresses. {@code KernelProgrammer} later deletes the inherited kernel entries that
 * this agent does not need.
 *
 * @param saved the routing table, the VXLAN paths and the peers' nicknames, from {@code state.json}
 * @param claims the peers' announcements of their MAC and IP addresses, from the same file
 * @param savedTargets the peers to connect to, from the IP address allocator's journal; absent if allocation is off
 * @param kernel the data path's flows or devices
 * @param ipsec the installed security associations and policies; absent if the kernel has no IPsec
 * @param attached the attached containers, whose addresses are in use
 */
public record AdoptedState(
        Optional<SavedState> saved,
        EndpointClaims claims,
        Optional<List<String>> savedTargets,
        DataPath.Inherited kernel,
        Optional<InstalledIpsec> ipsec,
        List<Attachment> attached) {
    private static final Logger LOG = LoggerFactory.getLogger(AdoptedState.class);

    /** Reads files and kernel. */
    public static AdoptedState read(
            PeerName self,
            StateFile file,
            Optional<AllocationStore> journal,
            DataPath dataPath,
            Optional<InstalledIpsec> ipsec,
            Attacher attacher)
            throws IOException {
        Optional<SavedState> saved = saved(self, file);
        return new AdoptedState(
                saved,
                saved.map(SavedState::endpointClaims).orElse(EndpointClaims.NONE),
                journal.map(it -> it.loaded().content().targets()),
                dataPath.readInherited(ipsec.isPresent()),
                ipsec,
                attacher.list());
    }

    private static Optional<SavedState> saved(PeerName self, StateFile file) {
        Optional<SavedState> state = file.read(content -> StateJournal.read(file.path(), content));
        if (state.isPresent() && !state.get().name().equals(self.toString())) {
            String other = state.get().name();
            LOG.info("{} is of peer {}, not of {}; starting without it", file.path(), other, self);
            return Optional.empty();
        }
        return state;
    }

    /** The forwarding state to begin with: the saved one, or one without peers. */
    public ForwardingState forwarding(PeerName self, DatapathPorts ports, MeshOptions options, RandomGenerator random) {
        Optional<ShortId> shortId = kernel.shortId();
        if (saved.isEmpty()) {
            ShortId own = shortId.orElseGet(() -> ShortId.of(random.nextInt(ShortId.COUNT)));
            return ForwardingState.alone(self, ports, RoutingTable.alone(own));
        }
        RoutingTable routes = saved.get().routingTable();
        // Saved paths need a kernel data path. With a new password, cleartext paths must not continue.
        List<NeighbourPaths.Kept> paths = saved.get().paths().stream()
                .filter(path -> !ports.equals(DatapathPorts.NONE))
                .map(path -> path.encryptedIf(options.encryptsTo(path.link().remote())))
                .toList();
        return ForwardingState.adopted(
                self, ports, shortId.map(routes::withSelf).orElse(routes), paths, claims);
    }

    /** The nicknames and addresses that the previous agent knew. */
    public Map<PeerName, KnownPeers.Entry> knownPeers() {
        return saved.map(SavedState::knownPeers).orElse(Map.of());
    }

    /** The peers to dial: with {@code --resume} the saved ones. */
    public List<String> targets(MeshOptions options) {
        boolean resumes = options.targets().resume();
        List<String> targets =
                resumes ? savedTargets.orElse(List.of()) : options.targets().peers();
        LOG.info(
                "{} peer list: [{}]",
                resumes ? "Restart/resume detected - using persisted" : "Launch detected - using supplied",
                String.join(" ", targets));
        if (resumes && savedTargets.isEmpty()) {
            LOG.warn("--resume finds no peer list without --ipalloc-range: it is saved with the addresses");
        }
        return targets;
    }
}
