package io.fastdp.sleeve.crypto;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fastdp.sleeve.vectors.SleeveVector;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class LibSodiumTest {
    private static final int AUTHENTICATOR = 16;

    @Test
    void sealedOctetsEqualThoseOfWeaveNetOverTcp() throws IOException {
        assumeTrue(isInstalled(), "needs libsodium");
        assertThat(LibSodium.loaded()).isPresent();
        int count = 0;
        for (SleeveVector vector : SleeveVector.in("crypto")) {
            if (vector.name().startsWith("tcp-seal")) {
                byte[] text = vector.octets("plaintext");
                ByteBuffer message =
                        direct(new byte[AUTHENTICATOR + text.length]).put(AUTHENTICATOR, text);
                ByteBuffer nonce = direct(vector.octets("nonce"));
                ByteBuffer key = direct(vector.octets("session_key"));
                long at = LibSodium.address(message);

                LibSodium.loaded()
                        .orElseThrow()
                        .seal(at + AUTHENTICATOR, at, text.length, LibSodium.address(nonce), LibSodium.address(key));

                assertThat(message).isEqualTo(ByteBuffer.wrap(vector.octets()));
                count++;
            }
        }
        assertThat(count).isEqualTo(8);
    }

    private static ByteBuffer direct(byte[] octets) {
        return ByteBuffer.allocateDirect(octets.length).put(0, octets);
    }

    /** Asks the dynamic linker's cache, so that a library that fails to load is not mistaken for a missing one. */
    private static boolean isInstalled() throws IOException {
        Path cache = Path.of("/etc/ld.so.cache");
        return LibSodium.loaded().isPresent()
                || (Files.exists(cache)
                        && Files.readString(cache, StandardCharsets.ISO_8859_1).contains("libsodium.so"));
    }
}
