package io.fastdp.tests.lab.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/** A prerequisite that {@code scripts/lib/provide} supplies. They are provided in this order, so the quick ones come first. */
public enum Need {
    /** Docker, and the DNS clients of its containers. */
    DOCKER,
    /** runc, containerd and the standard CNI plugins. */
    POD_RUNTIME,
    IPVSADM,
    /** NetworkManager and systemd-networkd. */
    HOST_DAEMONS,
    MULTICAST_PROGRAMS,
    /** Nebula, and WireGuard's command. */
    VPN_PROGRAMS,
    /** The option {@code --profile} of the lab. Only benchmarks get it. */
    PROFILER,
    /** An image registry, and a client for it. */
    REGISTRY,
    /** The program of the latest release. */
    LATEST_RELEASE,
    KUBERNETES,
    IMAGE,
    PACKAGE,
    SYSTEMD_ROOT,
    /** The same with libvirt in place of Docker. */
    LIBVIRT_ROOT,
    /** QEMU, and the boot files of a small virtual machine. */
    GUEST_IMAGE,
    CONTAINERD_2,
    COREDNS,
    HELM,
    HELM_4,
    NOMAD,
    /** The package, the image and the manifest of the latest release. */
    LATEST_ARTIFACTS,
    /** The package and the image for arm64. */
    ARM64_ARTIFACTS,
    ARM64_ROOT,
    /** A release of the working tree. */
    TRIAL_RELEASE,
    /** What Maven downloads to publish the libraries. */
    PUBLISHING_PLUGINS;

    private static Set<Need> declared = EnumSet.allOf(Need.class);

    /** Sets the needs of the class that runs next, so that it cannot depend on those of another class in its lab. */
    public static void restrictTo(Set<Need> needs) {
        declared = needs;
    }

    /** Fails unless the running test has declared this need. */
    public void assertDeclared() {
        assertThat(declared).as("the @Needs of this test").contains(this);
    }

    /** Returns the file or directory that was provided. */
    public Path location() {
        assertDeclared();
        String location = System.getenv(variable());
        assertThat(location)
                .as("%s, which 'scripts/lib/provide %s' prints", variable(), this)
                .isNotEmpty();
        return Path.of(location);
    }

    /** Returns the environment variable that passes the location into a lab. */
    public String variable() {
        return "FASTDP_" + name();
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
