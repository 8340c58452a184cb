package io.fastdp.tests.bench.ipam;

import io.fastdp.agent.http.HttpApi;
import io.fastdp.agent.http.WebPageFindings;
import io.fastdp.agent.status.AgentStatus;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.config.ListenAddress;
import io.fastdp.controller.config.NetworkRole;
import io.fastdp.ipam.Allocator;
import io.fastdp.ipam.AllocatorChange;
import io.fastdp.ipam.AllocatorConfig;
import io.fastdp.ipam.AllocatorEvent;
import io.fastdp.ipam.AllocatorSnapshot;
import io.fastdp.ipam.SeedMode;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.journal.AllocationStore;
import io.fastdp.ipam.service.AddressControl;
import io.fastdp.ipam.service.AllocatorService;
import io.fastdp.mesh.gossip.GossipChannel;
import io.fastdp.mesh.gossip.GossipData;
import io.fastdp.mesh.peer.PeerId;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.PeerUid;
import io.fastdp.tests.page.StubAgent;
import java.io.IOException;
import java.time.Clock;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;

/** Runs an agent's IPAM alone in a process: the real HTTP API, allocator and journal, without a mesh or a datapath. */
final class AddressServer {
    private static final PeerId SELF = new PeerId(PeerName.of(1), "node");
    private static final Cidr RANGE = Cidr.parse("10.32.0.0/12");

    private AddressServer() {}

    /** Serves until it is killed: {@code host:port}, and where to keep the state ({@code --db-prefix}) or nothing. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Allocator allocator = Allocator.open(
                new AllocatorConfig(SELF, PeerUid.of(1), RANGE, RANGE, new SeedMode.Seeds(List.of(SELF.name()))),
                () -> 0);
        AllocatorService.Store store = arguments.length > 1 ? AllocationStore.open(arguments[1]) : new Nowhere();
        AllocatorService host =
                AllocatorService.of(allocator, store, (name, owner) -> new NoMesh(name), Clock.systemUTC());
        host.start(new AllocatorEvent.Start(Optional.empty(), false));
        HttpApi.open(
                new LaunchConfig.Listeners(
                        ListenAddress.parse(arguments[0]),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        false,
                        Set.of()),
                new Answering(host),
                WebPageFindings.NodeCheck.NONE);
        new CountDownLatch(1).await();
    }

    private record Nowhere() implements AllocatorService.Store {
        @Override
        public void save(Collection<AllocatorChange> changes, Supplier<AllocatorSnapshot> all) {}

        @Override
        public void saveTargets(List<String> targets, Supplier<AllocatorSnapshot> all) {}

        @Override
        public void close() {}
    }

    private record NoMesh(String name) implements GossipChannel {
        @Override
        public void unicast(PeerName destination, byte[] payload) {}

        @Override
        public void broadcast(GossipData data) {}

        @Override
        public void gossip(GossipData data) {}
    }

    private record Answering(AllocatorService host) implements StubAgent {
        @Override
        public Optional<AddressControl> addresses() {
            return Optional.of(host);
        }

        @Override
        public AgentStatus status() {
            AgentStatus none = AgentStatus.starting("test", new HostResourceNames("", "", ""));
            return new AgentStatus(
                    none.version(),
                    none.parts(),
                    none.health(),
                    none.router(),
                    none.dataPath(),
                    new AgentStatus.Host(
                            NetworkRole.PRIMARY,
                            Optional.of(host.status()),
                            Optional.empty(),
                            List.of(),
                            Optional.empty(),
                            true,
                            List.of()),
                    none.features());
        }
    }
}
