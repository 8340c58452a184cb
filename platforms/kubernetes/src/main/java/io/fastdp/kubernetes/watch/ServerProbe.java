package io.fastdp.kubernetes.watch;

import io.fastdp.kubernetes.api.ApiException;
import io.fastdp.kubernetes.api.ResponseListener;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * A request that succeeds on every working API server, with the role of every release. A starting server answers 403 to
 * everything until it has read its roles, and a proxy without a server behind it may answer 404. This request tells
 * those answers from a missing permission or resource. Confined to the watch thread.
 */
record ServerProbe(Runnable onSuccess, Consumer<ApiException> onFailure) implements ResponseListener {
    static final String WHAT = "list namespaces";
    static final String TARGET = "/api/v1/namespaces?limit=1";

    @Override
    public void started() {}

    @Override
    public void read(ByteBuffer part) {}

    @Override
    public void ended() {
        onSuccess.run();
    }

    @Override
    public void failed(ApiException failure) {
        onFailure.accept(failure);
    }
}
