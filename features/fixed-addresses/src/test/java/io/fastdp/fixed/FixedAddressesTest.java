package io.fastdp.fixed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.RETURNS_MOCKS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.fastdp.base.file.StateFile;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.log.Problem;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.controller.attach.PodRef;
import io.fastdp.fixed.gossip.AddressUse;
import io.fastdp.fixed.gossip.AddressUseGossip;
import io.fastdp.fixed.gossip.Holder;
import io.fastdp.fixed.pod.Grant;
import io.fastdp.ipam.AllocatorStatus;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.service.AllocatorService;
import io.fastdp.mesh.Mesh;
import io.fastdp.mesh.gossip.Gossiper;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.testing.MeshHarness;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.mockito.ArgumentCaptor;

@Tag("slow")
@Timeout(60)
class FixedAddressesTest {
    private static final Cidr RANGE = Cidr.parse("10.47.0.0/16");

    @TempDir
    private Path folder;

    @Test
    void claimOnAnAbsentNodeIsKnownAfterARestart() throws Exception {
        PeerName absent = PeerName.of(2);
        AddressUse claim = new AddressUse(Cidr.parseAddress("10.47.0.9"), "web", Optional.empty());
        AllocatorService allocator = mock(AllocatorService.class, RETURNS_DEEP_STUBS);
        when(allocator.allAddresses()).thenReturn(CompletableFuture.completedFuture(Map.of()));
        when(allocator.status().entries())
                .thenReturn(List.of(new AllocatorStatus.Entry("10.32.0.0", 256, absent, "db", false, 1)));
        Mesh mesh = mock(Mesh.class, RETURNS_MOCKS);
        when(mesh.view()).thenReturn(new MeshHarness(1).start(1).mesh().view());
        var node = new FixedAddresses.Node(
                mesh, allocator, mock(), Optional.empty(), mock(), List::of, mock(), new OpenProblems());
        ArgumentCaptor<Gossiper> channel = ArgumentCaptor.captor();
        FixedAddresses before = new FixedAddresses(RANGE, file(), node);
        verify(mesh).channel(eq(AddressUseGossip.CHANNEL), channel.capture());
        channel.getValue()
                .onGossip(new AddressUseGossip(absent, InstantSource.system(), () -> {})
                        .announce(7, RANGE, Set.of(claim))
                        .orElseThrow()
                        .encode()
                        .get(0));
        before.close();

        try (FixedAddresses restarted = new FixedAddresses(RANGE, file(), node)) {
            Optional<String> holder =
                    restarted.confirm(new Grant(claim.address(), new PodRef("shop", "db-0", "uid"), Set.of()));

            assertThat(holder).contains(new Holder(claim, "db", false).toString());
        }
    }

    private StateFile file() {
        return new StateFile(folder.resolve("fixed-addresses"));
    }

    @Test
    void loopReportsAFailureAndRecovers() throws InterruptedException {
        AllocatorService allocator = mock(AllocatorService.class, RETURNS_MOCKS);
        when(allocator.allAddresses())
                .thenThrow(new IllegalStateException("a bug"))
                .thenReturn(CompletableFuture.completedFuture(Map.of("web", List.of(Cidr.parse("10.47.0.9/12")))));
        OpenProblems problems = new OpenProblems();
        Mesh mesh = new MeshHarness(1).start(1).mesh();
        Mesh unstarted = mock(Mesh.class, RETURNS_MOCKS);
        when(unstarted.view()).thenReturn(mesh.view());
        var node = new FixedAddresses.Node(
                unstarted, allocator, mock(), Optional.empty(), mock(), List::of, mock(), problems);

        try (FixedAddresses fixed = new FixedAddresses(RANGE, file(), node)) {
            fixed.start(Optional.empty(), mock(), mock(), mock(), mock());
            while (fixed.status().holders().isEmpty()) {
                Thread.sleep(10);
            }

            assertThat(problems.all()).extracting(Problem::code).containsExactly(ProblemCode.TASK_FAILED);
            assertThat(problems.failuresByTask()).isEqualTo(Map.of("fixed", 1L));
        }
    }
}
