package io.fastdp.tests.bench.ipam;

import io.fastdp.ipam.Allocator;
import io.fastdp.ipam.AllocatorConfig;
import io.fastdp.ipam.AllocatorEvent.Allocate;
import io.fastdp.ipam.AllocatorEvent.Start;
import io.fastdp.ipam.SeedMode.Seeds;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.mesh.peer.PeerId;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.PeerUid;
import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Measures heap use per allocated address, with 100 000 addresses whose owners have typical container IDs. */
@OnKernel(LabKernel.ANY)
class AddressMemoryBench {
    private static final PeerId SELF = new PeerId(PeerName.of(1), "node");
    private static final Cidr RANGE = Cidr.parse("10.32.0.0/12");
    private static final int LIVE = 100_000;
    private static final int ID_OCTETS = 32;
    private static final int COLLECTIONS = 3;

    @Test
    void heapOfLiveAddresses() {
        Object[] filled = {fill()};
        long full = heap();

        filled[0] = RANGE;

        double octets = (double) (full - heap()) / LIVE;
        Figures.record(Subject.ADDRESSES, "heap per allocated address", octets, "bytes", Goal.atMost(400));
    }

    private static Allocator fill() {
        Random random = new Random(1);
        AllocatorConfig config =
                new AllocatorConfig(SELF, PeerUid.of(1), RANGE, RANGE, new Seeds(List.of(SELF.name())));
        Allocator allocator = Allocator.open(config, random::nextDouble);
        allocator.handle(new Start(Optional.empty(), false), Instant.EPOCH);
        for (int i = 0; i < LIVE; i++) {
            byte[] id = new byte[ID_OCTETS];
            random.nextBytes(id);
            allocator.handle(new Allocate(1, HexFormat.of().formatHex(id), Optional.empty(), false), Instant.EPOCH);
        }
        return allocator;
    }

    /** After several collections, since one leaves what had just become old. */
    private static long heap() {
        Runtime runtime = Runtime.getRuntime();
        long least = Long.MAX_VALUE;
        for (int i = 0; i < COLLECTIONS; i++) {
            runtime.gc();
            least = Math.min(least, runtime.totalMemory() - runtime.freeMemory());
        }
        return least;
    }
}
