package io.fastdp.controller.state;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.fastdp.base.json.Json;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.controller.state.SavedState.ClaimEntry;
import io.fastdp.controller.state.SavedState.KnownPeer;
import io.fastdp.controller.state.SavedState.Path;
import io.fastdp.controller.state.SavedState.Peer;
import io.fastdp.controller.state.SavedState.Relay;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * The stored form of a {@link SavedState}. A journal entry may have only the claims. It is bound directly to bytes, so a
 * large state never exists as a JSON tree.
 */
record SavedStateJson(
        Optional<String> name,
        Optional<Integer> shortId,
        Optional<List<String>> ownBroadcastTo,
        Optional<List<Peer>> peers,
        Optional<List<Relay>> relays,
        Optional<List<Path>> links,
        Optional<Additions> additions,
        @JsonSetter(nulls = Nulls.FAIL) List<ClaimEntry> claims)
        implements JsonRecord {

    /** The lists that the first files lack. */
    record Additions(List<KnownPeer> known) implements JsonRecord {}

    private record Claims(List<ClaimEntry> claims) implements JsonRecord {}

    static SavedState read(byte[] json) throws IOException {
        return read(json, Optional.empty());
    }

    /** Reads a journal entry: a whole state, or only claims that belong to the state {@code before}. */
    static SavedState read(byte[] json, SavedState before) throws IOException {
        return read(json, Optional.of(before));
    }

    private static SavedState read(byte[] json, Optional<SavedState> before) throws IOException {
        try {
            SavedStateJson stored = Json.read(json, SavedStateJson.class);
            if (before.isPresent() && stored.name.isEmpty()) {
                return before.get().withEntries(stored.claims);
            }
            return new SavedState(
                    required("name", stored.name),
                    required("shortId", stored.shortId),
                    required("ownBroadcastTo", stored.ownBroadcastTo),
                    required("peers", stored.peers),
                    required("relays", stored.relays),
                    required("links", stored.links),
                    stored.additions.map(Additions::known).orElse(List.of()),
                    stored.claims);
        } catch (IOException e) {
            throw new IOException("not a saved state: " + e.getMessage(), e);
        }
    }

    private static <T> T required(String member, Optional<T> value) throws IOException {
        return value.orElseThrow(() -> new IOException(member + " is missing"));
    }

    static byte[] write(SavedState state, boolean claimsOnly) {
        if (claimsOnly) {
            return Json.write(new Claims(state.claims()));
        }
        return Json.write(new SavedStateJson(
                Optional.of(state.name()),
                Optional.of(state.shortId()),
                Optional.of(state.ownBroadcastTo()),
                Optional.of(state.peers()),
                Optional.of(state.relays()),
                Optional.of(state.links()),
                Optional.of(new Additions(state.known())),
                state.claims()));
    }
}
