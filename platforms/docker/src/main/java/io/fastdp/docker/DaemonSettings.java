package io.fastdp.docker;

import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonRecord;
import java.io.IOException;
import java.util.List;

/** The part of Docker's {@code daemon.json} that concerns fastdp. Immutable. */
public record DaemonSettings(List<String> dns) implements JsonRecord {
    public static DaemonSettings read(byte[] json) throws IOException {
        return JsonField.parse(json).asLenient(DaemonSettings.class);
    }
}
