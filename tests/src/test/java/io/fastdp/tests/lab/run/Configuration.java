package io.fastdp.tests.lab.run;

import io.fastdp.tests.lab.Environment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/** The settings with which the fixtures start agents. A test may add flags of its own, which take precedence. */
public enum Configuration {
    /** What users run: openvswitch, a password, and the other settings of the quick starts. */
    MAIN,
    /** openvswitch without a password. */
    OPENVSWITCH,
    /** VXLAN devices without a password. */
    VXLAN;

    /** The password of the main configuration. */
    public static final String PASSWORD = "q7Lw2Zr9Xk4Tb8Nv3Hs6Jd1Fg5Mc0Py";

    /** Returns the flags for {@code launch} and {@code kube-launch}. Without openvswitch, agents fall back by themselves. */
    public List<String> flags() {
        return this == VXLAN && Environment.hasOpenvswitch() ? List.of("--no-openvswitch") : List.of();
    }

    /**
     * Returns the variables of an agent on Kubernetes. Earlier releases ignore variables that they do not know, whereas
     * they would refuse such flags.
     *
     * @param directory where the password's file is written
     * @param own the test's flags or variables, which may set another password
     */
    public List<String> podVariables(Path directory, List<String> own) {
        if (this != MAIN) {
            return List.of();
        }
        return setsPassword(own)
                ? List.of("ESP_OFFLOAD=1")
                : List.of("ESP_OFFLOAD=1", "WEAVE_PASSWORD_FILE=" + passwordFile(directory));
    }

    /** Like {@link #podVariables}, for an agent on a host. */
    public List<String> hostVariables(Path directory, List<String> own) {
        List<String> variables = new ArrayList<>(podVariables(directory, own));
        // Neither setting works in these modes.
        if (this == MAIN && Collections.disjoint(own, List.of("--secondary", "--no-bridged-fastdp"))) {
            variables.addAll(List.of("ISOLATE_SUBNETS=1", "EBPF=1"));
        }
        return variables;
    }

    /** Like {@link #podVariables}, as entries of the DaemonSet's list {@code env}. */
    public List<String> manifestVariables(List<String> own) {
        List<String> entries = new ArrayList<>();
        flags().forEach(flag -> entries.add("{name: EXTRA_ARGS, value: '" + flag + "'}"));
        if (this == MAIN) {
            entries.add("{name: ESP_OFFLOAD, value: '1'}");
            if (!setsPassword(own)) {
                entries.add("{name: WEAVE_PASSWORD, value: " + PASSWORD + "}");
            }
        }
        return entries;
    }

    private static boolean setsPassword(List<String> settings) {
        return settings.stream()
                .anyMatch(each -> each.startsWith("--password")
                        || each.equals("--drop-password")
                        || each.contains("WEAVE_PASSWORD"));
    }

    private static Path passwordFile(Path directory) {
        Path file = directory.resolve("password");
        try {
            if (!Files.exists(file)) {
                // Only its owner can read a temporary file.
                Files.move(Files.writeString(Files.createTempFile(directory, "new", ""), PASSWORD), file);
            }
            return file;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
