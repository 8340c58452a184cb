package io.fastdp.cni;

import java.util.Optional;
import java.util.stream.Stream;

/** The values of {@code CNI_COMMAND}. */
public enum CniCommand {
    ADD(CniVersion.V0_1_0),
    DEL(CniVersion.V0_1_0),
    CHECK(CniVersion.V0_4_0),
    STATUS(CniVersion.V1_1_0),
    GC(CniVersion.V1_1_0),
    VERSION(CniVersion.V0_1_0);

    private final CniVersion since;

    CniCommand(CniVersion since) {
        this.since = since;
    }

    static Optional<CniCommand> named(String text) {
        return Stream.of(values())
                .filter(command -> command.name().equals(text))
                .findFirst();
    }

    /** The version of the specification that introduced the command. */
    public CniVersion since() {
        return since;
    }
}
