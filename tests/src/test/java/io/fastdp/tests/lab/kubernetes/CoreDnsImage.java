package io.fastdp.tests.lab.kubernetes;

import io.fastdp.tests.lab.run.Need;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Builds an image of CoreDNS that serves one zone file as the root zone. */
public final class CoreDnsImage {
    public static final String NAME = "localhost/coredns:1";

    private CoreDnsImage() {}

    /** Leaves the image's archive in an empty directory. */
    public static Path create(Path directory, String records) throws IOException {
        Files.copy(Need.COREDNS.location().resolve("coredns"), directory.resolve("coredns"));
        Files.writeString(directory.resolve("Corefile"), ".:53 {\n  file /zone\n  cache 30\n}\n");
        Files.writeString(directory.resolve("zone"), ". 30 IN SOA ns. admin. 1 60 60 60 30\n" + records);
        return ImageArchive.create(
                directory, NAME, "coredns Corefile zone", "{\"Entrypoint\":[\"/coredns\",\"-conf\",\"/Corefile\"]}");
    }
}
