package io.fastdp.kubernetes.watch;

import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.kubernetes.api.ApiException;
import io.fastdp.kubernetes.api.ResponseListener;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/**
 * Reads which versions of a custom resource's API group the server has. A list request cannot tell whether the group
 * exists, because a role without the permission gets 403 either way. Confined to the watch thread.
 */
final class VersionDiscovery implements ResponseListener {
    private static final int MAX_SIZE = 1 << 16;

    private record Group(List<Version> versions) implements JsonRecord {}

    private record Version(String version) implements JsonRecord {}

    private final WatchedResource resource;
    private final Consumer<List<String>> onVersions;
    private final Consumer<ApiException> onFailure;
    private final ByteArrayOutputStream body = new ByteArrayOutputStream();

    /** @param onVersions receives those of the resource's versions that are worth a list request, in their order */
    VersionDiscovery(WatchedResource resource, Consumer<List<String>> onVersions, Consumer<ApiException> onFailure) {
        this.resource = resource;
        this.onVersions = onVersions;
        this.onFailure = onFailure;
    }

    String what() {
        return "discover " + resource.group();
    }

    String path() {
        return "/apis/" + resource.group();
    }

    @Override
    public void started() {}

    @Override
    public void read(ByteBuffer part) {
        byte[] octets = new byte[part.remaining()];
        part.get(octets);
        body.write(octets, 0, Math.min(octets.length, MAX_SIZE - body.size()));
    }

    @Override
    public void ended() {
        List<Version> served;
        try {
            served = JsonField.parse(body.toByteArray()).asLenient(Group.class).versions();
        } catch (IOException e) {
            onFailure.accept(ApiException.unreadable(what(), e));
            return;
        }
        if (served.isEmpty()) {
            onFailure.accept(ApiException.unreadable(what(), new IOException("it is not an API group")));
            return;
        }
        onVersions.accept(resource.customVersions().stream()
                .filter(each -> served.contains(new Version(each)))
                .toList());
    }

    @Override
    public void failed(ApiException failure) {
        if (failure.isNotFound()) {
            onVersions.accept(List.of());
        } else if (failure.isForbidden()) {
            onVersions.accept(resource.customVersions());
        } else {
            onFailure.accept(failure);
        }
    }
}
