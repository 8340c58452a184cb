package io.fastdp.controller.state;

import com.google.common.collect.Lists;
import io.fastdp.base.json.Json;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonFieldException;
import io.fastdp.base.json.JsonObject;
import io.fastdp.controller.state.SavedState.ClaimEntry;
import io.fastdp.controller.state.SavedState.KnownPeer;
import io.fastdp.controller.state.SavedState.Path;
import io.fastdp.controller.state.SavedState.Peer;
import io.fastdp.controller.state.SavedState.Relay;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Converts {@link SavedState} to and from JSON, field by field. Data binding would be shorter, but costs a sixth of the
 * agent's start time. Unknown fields from later versions are ignored. The large lists are converted one element at a
 * time, so a large state never exists as a JSON tree.
 *
 * <p>New lists belong in the object {@code additions}. Releases up to 88542840 skip an unknown object, but reject a
 * file with an unknown list of objects, so a rollback would lose the state.
 */
final class SavedStateJson {
    private SavedStateJson() {}

    static SavedState read(byte[] json) throws IOException {
        return read(json, Optional.empty());
    }

    /** Reads a journal entry: a whole state, or only claims that belong to the state {@code before}. */
    static SavedState read(byte[] json, SavedState before) throws IOException {
        return read(json, Optional.of(before));
    }

    private static SavedState read(byte[] json, Optional<SavedState> before) throws IOException {
        List<Peer> peers = new ArrayList<>();
        List<Relay> relays = new ArrayList<>();
        List<Path> links = new ArrayList<>();
        List<ClaimEntry> claims = new ArrayList<>();
        try {
            JsonField root = JsonField.parse(
                    json,
                    Map.of(
                            "peers", each -> peers.add(peer(each)),
                            "relays", each -> relays.add(relay(each)),
                            "links", each -> links.add(link(each)),
                            "claims", each -> claims.add(claim(each))));
            if (before.isPresent() && !root.has("name")) {
                return before.get().withEntries(required(root.get("claims"), claims));
            }
            return new SavedState(
                    root.get("name").string(),
                    root.get("shortId").intValue(),
                    strings(root.get("ownBroadcastTo")),
                    required(root.get("peers"), peers),
                    required(root.get("relays"), relays),
                    required(root.get("links"), links),
                    List.copyOf(root.get("additions").get("known").listOrEmpty(SavedStateJson::knownPeer)),
                    required(root.get("claims"), claims));
        } catch (JsonFieldException | IOException e) {
            throw new IOException("not a saved state: " + e.getMessage(), e);
        }
    }

    /** Returns the elements that were streamed from a list, which must be present. */
    private static <T> List<T> required(JsonField list, List<T> elements) {
        if (!list.isList()) {
            throw list.wrong("a list");
        }
        return List.copyOf(elements);
    }

    private static List<String> strings(JsonField list) {
        return List.copyOf(list.list(JsonField::string));
    }

    /** A missing flag is false. */
    private static boolean flag(JsonField field) {
        return Boolean.TRUE.equals(field.value());
    }

    private static Peer peer(JsonField peer) {
        return new Peer(
                peer.get("name").string(),
                peer.get("shortId").intValue(),
                peer.get("nextHop").string(),
                peer.get("unicastFrom").string(),
                peer.get("broadcastFrom").string(),
                strings(peer.get("broadcastTo")));
    }

    private static Relay relay(JsonField relay) {
        return new Relay(
                relay.get("source").string(),
                relay.get("destination").string(),
                relay.get("from").string(),
                relay.get("to").string());
    }

    private static Path link(JsonField link) {
        return new Path(
                link.get("peer").string(),
                link.get("local").string(),
                link.get("remote").string(),
                link.get("udpPort").intValue(),
                flag(link.get("encrypted")));
    }

    private static KnownPeer knownPeer(JsonField peer) {
        return new KnownPeer(
                peer.get("name").string(),
                peer.get("nickName").string(),
                peer.get("address").string());
    }

    private static ClaimEntry claim(JsonField claim) {
        return new ClaimEntry(
                claim.get("peer").string(),
                claim.get("mac").string(),
                claim.get("version").longValue(),
                flag(claim.get("present")),
                strings(claim.get("addresses")));
    }

    static byte[] write(SavedState state, boolean claimsOnly) {
        JsonObject json = new JsonObject();
        if (!claimsOnly) {
            json.with("name", state.name())
                    .with("shortId", state.shortId())
                    .with("ownBroadcastTo", state.ownBroadcastTo())
                    .with("peers", Lists.transform(state.peers(), SavedStateJson::toJson))
                    .with("relays", Lists.transform(state.relays(), SavedStateJson::toJson))
                    .with("links", Lists.transform(state.links(), SavedStateJson::toJson))
                    .with(
                            "additions",
                            new JsonObject().with("known", Lists.transform(state.known(), SavedStateJson::toJson)));
        }
        return Json.write(json.with("claims", Lists.transform(state.claims(), SavedStateJson::toJson)));
    }

    private static JsonObject toJson(Peer peer) {
        return new JsonObject()
                .with("name", peer.name())
                .with("shortId", peer.shortId())
                .with("nextHop", peer.nextHop())
                .with("unicastFrom", peer.unicastFrom())
                .with("broadcastFrom", peer.broadcastFrom())
                .with("broadcastTo", peer.broadcastTo());
    }

    private static JsonObject toJson(Relay relay) {
        return new JsonObject()
                .with("source", relay.source())
                .with("destination", relay.destination())
                .with("from", relay.from())
                .with("to", relay.to());
    }

    private static JsonObject toJson(Path link) {
        return new JsonObject()
                .with("peer", link.peer())
                .with("local", link.local())
                .with("remote", link.remote())
                .with("udpPort", link.udpPort())
                .with("encrypted", link.encrypted());
    }

    private static JsonObject toJson(KnownPeer peer) {
        return new JsonObject()
                .with("name", peer.name())
                .with("nickName", peer.nickName())
                .with("address", peer.address());
    }

    private static JsonObject toJson(ClaimEntry claim) {
        return new JsonObject()
                .with("peer", claim.peer())
                .with("mac", claim.mac())
                .with("version", claim.version())
                .with("present", claim.present())
                .with("addresses", claim.addresses());
    }
}
