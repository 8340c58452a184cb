package io.fastdp.kubernetes.peers;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Many peers reclaim lost ones at once, in randomly interleaved steps, over one list with optimistic locking. */
class ConcurrentReclaimTest {
    private static final int CLUSTERS = 2_000;
    private static final int TURNS = 1_000;

    @Test
    @Tag("slow")
    void eachVanishedPeerIsTakenOverByOneSurvivorOnce() {
        for (int seed = 1; seed <= CLUSTERS; seed++) {
            Cluster cluster = new Cluster(seed);

            cluster.live();

            assertThat(cluster.takenOver).as("seed %d", seed).containsOnlyKeys(cluster.gone);
            assertThat(cluster.takenOver.values()).as("seed %d", seed).containsOnly(1);
            assertThat(cluster.peerList.peers()).as("seed %d", seed).hasSize(cluster.living.size());
            assertThat(cluster.peerList.locks()).as("seed %d", seed).isEmpty();
        }
    }

    /** The stored list and its peers. */
    private static final class Cluster {
        final Random random;
        final Set<String> nodes = new HashSet<>();
        final Set<String> gone = new HashSet<>();
        final List<Reclaimer> living = new ArrayList<>();
        final Map<String, Integer> takenOver = new HashMap<>();
        PeerList peerList = PeerList.EMPTY;
        long version;

        Cluster(int seed) {
            random = new Random(seed);
            int size = 2 + random.nextInt(6);
            for (int i = 0; i < size; i++) {
                join(i, random.nextInt(4) == 0);
            }
            lose();
            int strayLocks = random.nextInt(3);
            for (int i = 0; i < strayLocks; i++) {
                peerList = peerList.withLock("0a:00:00:00:00:1" + random.nextInt(size), "0a:00:00:00:00:99");
            }
        }

        void join(int number, boolean unable) {
            ListedPeer peer = new ListedPeer("0a:00:00:00:00:" + (10 + number), "node-" + number);
            nodes.add(peer.nodeName());
            write(peerList.with(peer), version);
            living.add(new Reclaimer(this, peer, unable));
        }

        /** Removes a node whose agent stops between two steps and keeps its locks. */
        void lose() {
            Reclaimer lost = living.remove(random.nextInt(living.size()));
            nodes.remove(lost.self.nodeName());
            gone.add(lost.self.peerName());
            // Take-overs that it has not written to the list are repeated by another peer.
            lost.takenOver.stream().filter(peerList::contains).forEach(peer -> takenOver.merge(peer, -1, Integer::sum));
        }

        void live() {
            for (int turn = 0; turn < TURNS; turn++) {
                if (living.size() > 1 && turn < TURNS / 2 && random.nextInt(60) == 0) {
                    lose();
                }
                if (turn % (TURNS / 5) == 0) {
                    join(10 + turn * 5 / TURNS, false);
                }
                living.get(random.nextInt(living.size())).step();
            }
            takenOver.values().removeIf(times -> times == 0);
            peerList = new PeerList(peerList.peers(), withoutStray());
        }

        /** The locks on lost peers. Those on running peers remain without effect. */
        private SortedMap<String, String> withoutStray() {
            SortedMap<String, String> locks = new TreeMap<>(peerList.locks());
            living.forEach(each -> locks.remove(PeerList.key(each.self.peerName())));
            return locks;
        }

        boolean write(PeerList changed, long readAt) {
            if (readAt != version) {
                return false;
            }
            peerList = changed;
            version++;
            return true;
        }
    }

    /** Reads in one turn and writes in another. */
    private static final class Reclaimer {
        final Cluster cluster;
        final ListedPeer self;
        final List<String> takenOver = new ArrayList<>();
        /** Whether its agent fails to take over addresses. */
        final boolean unable;

        @Nullable
        ReclaimRun run;

        PeerList read = PeerList.EMPTY;
        long readAt = -1;

        Reclaimer(Cluster cluster, ListedPeer self, boolean unable) {
            this.cluster = cluster;
            this.self = self;
            this.unable = unable;
        }

        void step() {
            if (readAt < 0) {
                read = cluster.peerList;
                readAt = cluster.version;
                return;
            }
            ReclaimRun running = run;
            if (running == null) {
                run = new ReclaimRun(read, self, cluster.nodes, peer -> false);
            } else {
                take(running, running.next(read));
            }
            readAt = -1;
        }

        private void take(ReclaimRun running, ReclaimRun.Step step) {
            if (step instanceof ReclaimRun.Step.Lock lock && !cluster.write(lock.peerList(), readAt)) {
                running.refused(lock);
            } else if (step instanceof ReclaimRun.Step.Remove remove) {
                cluster.write(remove.peerList(), readAt);
            } else if (step instanceof ReclaimRun.Step.Unlock unlock) {
                cluster.write(unlock.peerList(), readAt);
            } else if (step instanceof ReclaimRun.Step.TakeOver && unable) {
                running.failed();
            } else if (step instanceof ReclaimRun.Step.TakeOver takeOver) {
                takenOver.add(takeOver.peer());
                cluster.takenOver.merge(takeOver.peer(), 1, Integer::sum);
            } else if (step instanceof ReclaimRun.Step.Done) {
                run = null;
            }
        }
    }
}
