package io.fastdp.diagnostics.doctor.reading;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class DoctorScanTest {
    @Test
    void partsThatAreNotKnownForOneReasonAreOneLine() {
        DoctorScan look = new DoctorScan(what -> {});

        int files = look.read("files", 7, () -> {
            throw new IOException("run as root");
        });
        look.markUnknown("packet filter", "run as root");
        look.markUnknown("pods", DoctorScan.TIMED_OUT);

        assertThat(files).isEqualTo(7);
        assertThat(look.hasTimedOut()).isTrue();
        assertThat(look.unseen()).containsExactly("files, packet filter: run as root", "pods: timed out");
    }
}
