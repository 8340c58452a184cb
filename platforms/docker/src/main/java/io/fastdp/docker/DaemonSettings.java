package io.fastdp.docker;

import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonRecord;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** The part of Docker's {@code daemon.json} that concerns fastdp. Immutable. */
public record DaemonSettings(List<String> dns, Optional<Boolean> iptables) implements JsonRecord {
    /** The file that holds the address which the installer has written to {@code dns}. If the operator removes that setting, it is not written again. */
    public static final String WRITTEN_DNS = "/etc/fastdp/docker-dns";

    public static DaemonSettings read(byte[] json) throws IOException {
        return JsonField.parse(json).asLenient(DaemonSettings.class);
    }
}
