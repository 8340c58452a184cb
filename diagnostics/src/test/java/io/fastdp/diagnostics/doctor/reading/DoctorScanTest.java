package io.fastdp.diagnostics.doctor.reading;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class DoctorScanTest {
    @Test
    void partsThatAreNotKnownForOneReasonAreOneLine() {
        DoctorScan look = new DoctorScan(DoctorTimeout.DEFAULT, what -> {});

        int files = look.read("files", 7, () -> {
            throw new IOException("run as root");
        });
        look.markUnknown("packet filter", "run as root");
        look.markUnknown("pods", DoctorScan.TIMED_OUT);

        assertThat(files).isEqualTo(7);
        assertThat(look.hasTimedOut()).isTrue();
        assertThat(look.unseen()).containsExactly("files, packet filter: run as root", "pods: timed out");
    }

    @Test
    void aPartWhoseRequestTimesOutMakesTheScanIncomplete() {
        DoctorScan scan = new DoctorScan(DoctorTimeout.DEFAULT, what -> {});

        scan.read("Docker", 0, () -> {
            throw new IOException("Docker did not respond", new SocketTimeoutException());
        });

        assertThat(scan.hasTimedOut()).isTrue();
        assertThat(scan.unseen()).containsExactly("Docker: Docker did not respond");
    }

    @Test
    void partsOfAnInterruptedScanHaveTimedOut() {
        DoctorScan scan = new DoctorScan(DoctorTimeout.DEFAULT, what -> {});

        Thread.currentThread().interrupt();
        boolean isRead = scan.read("files", false, () -> {
            Thread.sleep(Duration.ofMinutes(1));
            return true;
        });

        assertThat(Thread.interrupted()).isTrue();
        assertThat(isRead).isFalse();
        assertThat(scan.unseen()).containsExactly("files: timed out");
    }

    @Test
    @Tag("slow")
    void aLongerTimeoutAlsoAppliesToEachPart() {
        DoctorScan scan = new DoctorScan(new DoctorTimeout(Duration.ofMinutes(5)), what -> {});

        boolean isRead = scan.read("devices", false, () -> {
            Thread.sleep(DoctorTimeout.DEFAULT.part().toMillis() + 500);
            return true;
        });

        assertThat(isRead).isTrue();
        assertThat(scan.hasTimedOut()).isFalse();
    }
}
