package io.fastdp.controller.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.json.JsonWriter;
import io.fastdp.controller.config.PasswordSource.Passwords;
import io.fastdp.controller.config.Secret;
import io.fastdp.mesh.peer.PeerName;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PasswordLedgerTest {
    private static final Secret OLD = Secret.of("old");
    private static final Secret NEW = Secret.of("new");
    private static final PeerName LOST = PeerName.of(2);
    private static final PeerName RENEWED = PeerName.of(3);

    private PasswordLedger ledger = new PasswordLedger();

    private void restart(int second, Secret... passwords) throws IOException {
        ledger = PasswordLedger.decode(JsonWriter.compact(ledger.saved()).getBytes(StandardCharsets.UTF_8));
        Passwords all = new Passwords(List.of(passwords), false);
        ledger.restart(all, Set.of(LOST, RENEWED), Instant.ofEpochSecond(second));
        ledger.accept(all);
    }

    private Set<PeerName> expiredAt(int second) {
        return ledger.expired(peer -> true, Instant.ofEpochSecond(second));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void removingOneOfTwoPasswordsExpiresItsPeersAtOnce(boolean whileDown) throws IOException {
        restart(0, OLD);
        restart(1, OLD, NEW);
        ledger.connected(RENEWED, NEW);
        assertThat(expiredAt(1)).isEmpty();
        assertThat(ledger.outdated()).containsExactly(LOST);

        if (whileDown) {
            restart(2, NEW);
        } else {
            ledger.accept(new Passwords(List.of(NEW), false));
        }

        assertThat(expiredAt(2)).containsExactly(LOST);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void replacingTheOnlyPasswordLeavesFiveMinutesAcrossRestarts(boolean seenBeforeTheRestart) throws IOException {
        restart(0, OLD);
        if (seenBeforeTheRestart) {
            ledger.accept(new Passwords(List.of(OLD, NEW), true));
        }
        restart(100, NEW);
        ledger.connected(RENEWED, NEW);
        restart(300, NEW);

        assertThat(expiredAt(399)).isEmpty();
        assertThat(expiredAt(400)).containsExactly(LOST);
        restart(401, NEW);
        assertThat(expiredAt(401)).containsExactly(LOST);
    }
}
