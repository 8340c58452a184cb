package io.fastdp.controller.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.base.file.StateFile;
import io.fastdp.firewall.ExposedAddress;
import io.fastdp.ipam.address.Cidr;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExposedAddressStoreTest {
    private static final ExposedAddress MASQUERADED = new ExposedAddress(Cidr.parse("10.32.0.1/12"), true);
    private static final ExposedAddress PLAIN = new ExposedAddress(Cidr.parse("10.64.0.1/16"), false);

    @TempDir
    private Path directory;

    @Test
    void theNextAgentExposesTheSame() throws IOException {
        ExposedAddressStore exposures = exposures();

        assertThat(exposures.put(MASQUERADED)).isTrue();
        assertThat(exposures.put(PLAIN)).isTrue();
        assertThat(exposures.put(PLAIN)).isFalse();

        ExposedAddressStore next = exposures();
        next.restore();
        next.found(PLAIN.address());
        assertThat(next.all()).containsExactly(MASQUERADED, PLAIN);
        next.remove(MASQUERADED.address());
        assertThat(next.all()).containsExactly(PLAIN);
    }

    @Test
    void whatWasFoundIsWrittenWhenSomebodyExposesIt() throws IOException {
        ExposedAddressStore exposures = exposures();
        exposures.found(MASQUERADED.address());

        assertThat(exposures.put(MASQUERADED)).isTrue();

        ExposedAddressStore next = exposures();
        next.restore();
        assertThat(next.all()).containsExactly(MASQUERADED);
    }

    @Test
    void whatCouldNotBeWrittenIsNewAtTheNextTry() throws IOException {
        ExposedAddressStore exposures = exposures();
        Path inTheWay = Files.createFile(directory.resolve("folder"));
        assertThatThrownBy(() -> exposures.put(MASQUERADED)).isInstanceOf(IOException.class);
        assertThat(exposures.all()).isEmpty();
        Files.delete(inTheWay);

        assertThat(exposures.put(MASQUERADED)).isTrue();

        assertThat(exposures.all()).containsExactly(MASQUERADED);
    }

    private ExposedAddressStore exposures() {
        return new ExposedAddressStore(new StateFile(directory.resolve("folder/exposed")));
    }
}
