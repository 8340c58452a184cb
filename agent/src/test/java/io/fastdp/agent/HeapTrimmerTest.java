package io.fastdp.agent;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HeapTrimmerTest {
    private long heapMebibytes;
    private long neededMebibytes;
    private int collections;
    private final HeapTrimmer trimmer = new HeapTrimmer(() -> heapMebibytes << 20, () -> {
        collections++;
        heapMebibytes = neededMebibytes;
    });

    @Test
    void smallHeapIsCollectedOnlyAfterItHasGrownByAFifth() {
        check(19, 15);
        assertThat(collections).isZero();

        check(20, 15);
        assertThat(heapMebibytes).isEqualTo(15);
    }

    @Test
    void heapShrinksAfterABurstThatOutlastsTheFirstCollection() {
        check(200, 200);
        check(200, 60);

        assertThat(heapMebibytes).isEqualTo(60);
    }

    @Test
    void largeHeapThatKeepsItsSizeIsLeftAlone() {
        settleAt(60);

        check(60, 60);
        check(68, 60);

        assertThat(collections).isZero();
    }

    @Test
    void slowGrowthAddsUp() {
        settleAt(60);

        check(65, 60);
        check(70, 60);

        assertThat(heapMebibytes).isEqualTo(60);
    }

    @Test
    void growthCountsFromTheSizeToWhichTheCollectorShrankTheHeap() {
        settleAt(200);

        check(60, 60);
        check(150, 60);

        assertThat(heapMebibytes).isEqualTo(60);
    }

    @Test
    void burstIsCollectedWheneverItHasGrownTheHeapByTwoFifths() {
        settleAt(100);

        grow(140, 120);
        assertThat(collections).isZero();

        grow(141, 120);
        grow(168, 130);
        assertThat(collections).isOne();

        grow(169, 130);
        assertThat(heapMebibytes).isEqualTo(130);
    }

    @Test
    void heapShrinksAfterABurstThatHasEndedWithACollection() {
        grow(200, 200);

        check(200, 60);

        assertThat(heapMebibytes).isEqualTo(60);
    }

    private void grow(long heap, long needed) {
        heapMebibytes = heap;
        neededMebibytes = needed;
        trimmer.limitGrowth();
    }

    private void settleAt(long mebibytes) {
        check(mebibytes, mebibytes);
        check(mebibytes, mebibytes);
        collections = 0;
    }

    private void check(long heap, long needed) {
        heapMebibytes = heap;
        neededMebibytes = needed;
        trimmer.trim();
    }
}
