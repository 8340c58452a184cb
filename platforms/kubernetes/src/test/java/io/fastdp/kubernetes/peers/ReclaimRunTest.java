package io.fastdp.kubernetes.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.kubernetes.peers.ReclaimRun.Step.Done;
import io.fastdp.kubernetes.peers.ReclaimRun.Step.Lock;
import io.fastdp.kubernetes.peers.ReclaimRun.Step.NextRound;
import io.fastdp.kubernetes.peers.ReclaimRun.Step.Remove;
import io.fastdp.kubernetes.peers.ReclaimRun.Step.TakeOver;
import io.fastdp.kubernetes.peers.ReclaimRun.Step.Unlock;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ReclaimRunTest {
    private static final ListedPeer A = new ListedPeer("0a:00:00:00:00:0a", "node-a");
    private static final ListedPeer B = new ListedPeer("0a:00:00:00:00:0b", "node-b");
    private static final ListedPeer X = new ListedPeer("0a:00:00:00:00:01", "node-x");
    private static final ListedPeer Y = new ListedPeer("0a:00:00:00:00:02", "node-y");
    private static final PeerList ALL = PeerList.EMPTY.with(A).with(B).with(X).with(Y);

    @Test
    void nothingIsDoneWhileAllNodesExist() {
        assertThat(run("node-a", "node-b", "node-x", "node-y").next(ALL)).isEqualTo(new Done());
    }

    @Test
    void vanishedPeerIsLockedTakenOverAndRemoved() {
        ReclaimRun run = run("node-a", "node-b", "node-y");

        PeerList locked = ((Lock) run.next(ALL)).peerList();
        assertThat(locked.lockOn(X.peerName())).contains(A.peerName());
        assertThat(run.next(locked)).isEqualTo(new TakeOver(X.peerName()));
        PeerList removed = ((Remove) run.next(locked)).peerList();

        assertThat(removed).isEqualTo(PeerList.EMPTY.with(A).with(B).with(Y));
        assertThat(run.next(removed)).isEqualTo(new Done());
    }

    @Test
    void formerPeerOfOurOwnNodeIsTakenOver() {
        ListedPeer former = new ListedPeer("0a:00:00:00:00:ff", "node-a");

        ReclaimRun run =
                new ReclaimRun(ALL.with(former), A, Set.of("node-a", "node-b", "node-x", "node-y"), peer -> false);

        assertThat(run.next(ALL.with(former)))
                .isInstanceOfSatisfying(
                        Lock.class, lock -> assertThat(lock.peer()).isEqualTo(former.peerName()));
    }

    @Test
    void peerLockedByARunningOneIsLeftToThat() {
        PeerList peerList = ALL.withLock(X.peerName(), B.peerName());
        ReclaimRun run = run("node-a", "node-b", "node-y");

        assertThat(run.next(peerList)).isEqualTo(new NextRound());
        assertThat(run.next(peerList)).isEqualTo(new NextRound());
        assertThat(run.next(peerList)).isEqualTo(new Done());
    }

    @Test
    void lockOfAnUnlistedPeerIsReplaced() {
        PeerList peerList = ALL.withLock(X.peerName(), "0a:00:00:00:00:77");

        assertThat(run("node-a", "node-b", "node-y").next(peerList)).isInstanceOf(Lock.class);
    }

    @Test
    void mutualLocksOfLostPeersAreReplaced() {
        PeerList peerList = ALL.withLock(X.peerName(), Y.peerName()).withLock(Y.peerName(), X.peerName());

        assertThat(run("node-a", "node-b").next(peerList))
                .isInstanceOfSatisfying(
                        Lock.class,
                        lock -> assertThat(lock.peerList().lockOn(X.peerName())).contains(A.peerName()));
    }

    @Test
    void lockOfALostPeerIsRemovedWithIt() {
        PeerList peerList = ALL.withLock(X.peerName(), Y.peerName());
        ReclaimRun run = run("node-a", "node-b");

        Lock first = (Lock) run.next(peerList);
        assertThat(first.peer()).isEqualTo(Y.peerName());
        assertThat(run.next(first.peerList())).isEqualTo(new TakeOver(Y.peerName()));
        PeerList without = ((Remove) run.next(first.peerList())).peerList();

        assertThat(without.lockOn(X.peerName())).isEmpty();
        assertThat(run.next(without)).isEqualTo(new NextRound());
        assertThat(run.next(without)).isInstanceOf(Lock.class);
    }

    @Test
    void peerWithARefusedLockIsSkippedForTheRound() {
        ReclaimRun run = run("node-a", "node-b", "node-y");
        Lock lock = (Lock) run.next(ALL);

        run.refused(lock);

        assertThat(run.next(ALL)).isEqualTo(new NextRound());
        assertThat(run.next(ALL)).isInstanceOf(Lock.class);
    }

    @Test
    void failedTakeOverReleasesAllLocks() {
        ReclaimRun run = run("node-a", "node-b");
        PeerList locked = ((Lock) run.next(ALL.withLock(Y.peerName(), A.peerName()))).peerList();

        run.next(locked);
        run.failed();

        assertThat(run.next(locked)).isEqualTo(new Unlock(ALL));
        assertThat(run.next(ALL)).isEqualTo(new Done());
    }

    @Test
    void peerThatJoinedAfterTheNodesWereListedIsKept() {
        ListedPeer newcomer = new ListedPeer("0a:00:00:00:00:0c", "node-c");

        assertThat(run("node-a", "node-b", "node-x", "node-y").next(ALL.with(newcomer)))
                .isEqualTo(new Done());
    }

    @Test
    void sparedPeerIsNotTouched() {
        ReclaimRun run = new ReclaimRun(ALL, A, Set.of("node-a", "node-b", "node-y"), X.peerName()::equals);

        assertThat(run.next(ALL)).isEqualTo(new Done());
    }

    @Test
    void nodeThatWasRenamedIsListedOnce() {
        ListedPeer renamed = new ListedPeer(A.peerName(), "node-z");

        assertThat(ALL.with(renamed).peers()).contains(renamed).doesNotContain(A);
        assertThat(ALL.with(A)).isSameAs(ALL);
    }

    @Test
    void keysOfLocksHaveNoColons() {
        assertThat(PeerList.key("4a:0f:f6:ec:1c:93")).isEqualTo("4a_0f_f6_ec_1c_93");
        assertThat(PeerList.key("a-b_c./D9é")).isEqualTo("a-b_c./D9_");
    }

    private static ReclaimRun run(String... nodes) {
        return new ReclaimRun(ALL, A, Set.of(nodes), peer -> false);
    }
}
