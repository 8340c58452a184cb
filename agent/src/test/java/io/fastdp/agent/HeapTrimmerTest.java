package io.fastdp.agent;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HeapTrimmerTest {
    private long heapMebibytes;
    private long neededMebibytes;
    private int collections;
    private boolean isWide;
    private final HeapTrimmer trimmer = new HeapTrimmer(
            () -> heapMebibytes << 20,
            () -> {
                assertThat(isWide).as("wide headroom in a requested collection").isFalse();
                collections++;
                heapMebibytes = neededMebibytes;
            },
            wide -> isWide = wide);

    @Test
    void smallHeapIsNeverCollected() {
        check(40, 20);

        assertThat(collections).isZero();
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
    void headroomIsWideOnlyDuringABurst() {
        check(200, 60);
        assertThat(isWide).isTrue();

        check(60, 60);
        assertThat(isWide).isFalse();
    }

    @Test
    void headroomThatTheStartHasWidenedIsRestored() {
        heapMebibytes = 32;
        trimmer.checkStart();
        assertThat(isWide).isFalse();

        heapMebibytes = 33;
        trimmer.checkStart();
        assertThat(isWide).isTrue();

        check(33, 30);
        assertThat(isWide).isFalse();
        assertThat(heapMebibytes).isEqualTo(30);
    }

    private void settleAt(long mebibytes) {
        check(mebibytes, mebibytes);
        check(mebibytes, mebibytes);
        collections = 0;
    }

    private void check(long heap, long needed) {
        heapMebibytes = heap;
        neededMebibytes = needed;
        trimmer.check();
    }
}
