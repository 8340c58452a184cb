package io.fastdp.controller.device;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CaptureOffloadsTest {
    @ParameterizedTest
    @CsvSource({
        "4.18.0-553.el8_10.x86_64, false",
        "5.15.0-1, false",
        "6.1.0-18-amd64, false",
        "6.2.0, true",
        "6.12.9, true",
        "7.0.1, true",
        "10.1.0, true",
        "'', true"
    })
    void largeDatagramsAreSplitOnKernelsThatCannotPassThem(String kernel, boolean describes) {
        assertThat(CaptureOffloads.describesLargeDatagrams(KernelRelease.parse(kernel)))
                .isEqualTo(describes);
    }
}
