package io.fastdp.cni;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Supported versions of the CNI specification; later ones compare greater. */
public enum CniVersion {
    V0_1_0("0.1.0"),
    V0_2_0("0.2.0"),
    V0_3_0("0.3.0"),
    V0_3_1("0.3.1"),
    V0_4_0("0.4.0"),
    V1_0_0("1.0.0"),
    V1_1_0("1.1.0");

    private final String text;

    CniVersion(String text) {
        this.text = text;
    }

    /** Empty if the version is not supported. */
    public static Optional<CniVersion> of(String text) {
        return Stream.of(values()).filter(version -> version.text.equals(text)).findFirst();
    }

    public static List<String> texts() {
        return Stream.of(values()).map(CniVersion::toString).toList();
    }

    static CniVersion newest() {
        return V1_1_0;
    }

    public boolean isBefore(CniVersion other) {
        return compareTo(other) < 0;
    }

    @Override
    public String toString() {
        return text;
    }
}
