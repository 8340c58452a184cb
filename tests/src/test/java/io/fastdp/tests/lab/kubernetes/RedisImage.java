package io.fastdp.tests.lab.kubernetes;

import io.fastdp.tests.lab.Lab;
import java.io.IOException;
import java.nio.file.Path;

/** Builds an image of Redis from this machine's Debian package. */
public final class RedisImage {
    public static final String NAME = "localhost/redis:1";

    private RedisImage() {}

    /** Leaves the image's archive in an empty directory. The server is the same program as the checker of its files. */
    public static Path create(Path directory) throws IOException {
        Lab.shell("cd " + directory + " && cp /usr/bin/redis-check-rdb redis-server"
                        + " && cp -L --parents $(ldd redis-server | grep -o '/[^ ]*') .")
                .orFail();
        return ImageArchive.create(directory, NAME, "redis-server lib*", "{\"Entrypoint\":[\"/redis-server\"]}");
    }
}
