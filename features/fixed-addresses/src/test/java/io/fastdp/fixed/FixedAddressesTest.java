package io.fastdp.fixed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.RETURNS_MOCKS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.log.Problem;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.service.AllocatorService;
import io.fastdp.mesh.Mesh;
import io.fastdp.mesh.testing.MeshHarness;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("slow")
@Timeout(60)
class FixedAddressesTest {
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
        var node = new FixedAddresses.Node(unstarted, allocator, mock(), mock(), List::of, problems);

        try (FixedAddresses fixed = new FixedAddresses(Cidr.parse("10.47.0.0/16"), node)) {
            fixed.start(Optional.empty(), mock(), mock());
            while (fixed.status().holders().isEmpty()) {
                Thread.sleep(10);
            }

            assertThat(problems.all()).extracting(Problem::code).containsExactly(ProblemCode.TASK_FAILED);
            assertThat(problems.failuresByTask()).isEqualTo(Map.of("fixed", 1L));
        }
    }
}
