package io.fastdp.agent.cli.launch;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.feature.flag.FlagException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PeerNameDerivationTest {
    private static final String MACHINE_ID = "8d5c2a3c0b6d4d0d9f7b1f6a4c3e2d1b\n";
    private static final String PRODUCT = "4c4c4544-0042-3510-8052-b4c04f564432\n";

    /** In the recorded file of an original. */
    private static final String SAVED_NAME = "02:00:00:00:00:01";

    private final Host host = new Host();

    @Test
    void theBridgesMacComesFirst() throws FlagException {
        host.files.put("/etc/machine-id", MACHINE_ID);

        String name = derive("", Optional.of("4a:0f:f6:ec:1c:93"));

        assertThat(name).isEqualTo("4a:0f:f6:ec:1c:93");
    }

    @Test
    void machineIdAndProductUuidAreHashedAsTheyAre() throws Exception {
        host.files.put("/host/etc/machine-id", MACHINE_ID);
        host.files.put("/sys/class/dmi/id/product_uuid", PRODUCT);

        String name = derive("/host", Optional.empty());

        assertThat(name).isEqualTo(expected(MACHINE_ID + PRODUCT));
    }

    @Test
    void theOtherPlacesStandIn() throws Exception {
        host.files.put("/etc/machine-id", "");
        host.files.put("/var/lib/dbus/machine-id", MACHINE_ID);
        host.files.put("/sys/hypervisor/uuid", PRODUCT);

        String name = derive("", Optional.empty());

        assertThat(name).isEqualTo(expected(MACHINE_ID + PRODUCT));
    }

    @Test
    void aNodeNamedInTheOldStyleKeepsItsName() throws Exception {
        host.files.put("/etc/machine-id", MACHINE_ID);
        host.files.put("/sys/class/dmi/id/product_uuid", PRODUCT);

        host.saved = original(expected(PRODUCT));
        String kept = derive("", Optional.empty());
        host.saved = original("4a:0f:f6:ec:1c:93");
        String other = derive("", Optional.empty());

        assertThat(kept).isEqualTo(expected(PRODUCT));
        assertThat(other).isEqualTo(expected(MACHINE_ID + PRODUCT));
    }

    /** The data file of an original with this name. */
    private static byte[] original(String name) throws IOException {
        try (InputStream data = requireNonNull(PeerNameDerivationTest.class.getResourceAsStream("/weave/data.db"))) {
            String content = new String(data.readAllBytes(), StandardCharsets.ISO_8859_1);
            return content.replace(octets(SAVED_NAME), octets(name)).getBytes(StandardCharsets.ISO_8859_1);
        }
    }

    private static String octets(String name) {
        return new String(HexFormat.ofDelimiter(":").parseHex(name), StandardCharsets.ISO_8859_1);
    }

    @Test
    void blankIdsAreAnErrorThatSaysWhatToDo() {
        host.files.put("/etc/machine-id", "");

        assertThatThrownBy(() -> derive("", Optional.empty()))
                .isInstanceOf(FlagException.class)
                .hasMessageStartingWith("All system IDs are blank")
                .hasMessageContaining("--name");
    }

    @Test
    void aHostWithoutIdentityFilesGetsARandomName() throws FlagException {
        host.bare = true;

        String name = derive("", Optional.empty());

        assertThat(name).matches("[0-9a-f][26ae](:[0-9a-f]{2}){5}");
    }

    private String derive(String hostRoot, Optional<String> bridgeMac) throws FlagException {
        return new PeerNameDerivation(host, hostRoot, "/weavedb/weave").derive(bridgeMac, new Random(5));
    }

    private static String expected(String ids) throws Exception {
        byte[] hash =
                MessageDigest.getInstance("SHA-256").digest(("9oBJ0Jmip-" + ids).getBytes(StandardCharsets.UTF_8));
        hash[0] = (byte) ((hash[0] & 0xfe) | 2);
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < 6; i++) {
            text.append(i == 0 ? "" : ":").append(String.format("%02x", hash[i]));
        }
        return text.toString();
    }

    private static final class Host implements IdentityFiles {
        private final Map<String, String> files = new HashMap<>();
        private byte[] saved = new byte[0];
        private boolean bare;

        @Override
        public Optional<byte[]> read(String path) {
            if (path.equals("/weavedb/weavedata.db")) {
                return Optional.of(saved);
            }
            return Optional.ofNullable(files.get(path)).map(text -> text.getBytes(StandardCharsets.UTF_8));
        }

        @Override
        public boolean hasDirectory(String path) {
            return !bare;
        }
    }
}
