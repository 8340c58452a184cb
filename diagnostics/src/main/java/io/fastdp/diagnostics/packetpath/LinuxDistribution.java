package io.fastdp.diagnostics.packetpath;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Identifies the host's Linux distribution family, so that advice can name packages that exist there. */
public enum LinuxDistribution {
    UBUNTU("apt-get install", "linux-modules-extra-$(uname -r)", "containernetworking-plugins"),
    /** The kernel's own package has all modules. */
    DEBIAN("apt-get install", "--reinstall linux-image-$(uname -r)", "containernetworking-plugins"),
    /** Fedora, and Red Hat Enterprise Linux from version 9 with its rebuilds. */
    FEDORA("dnf install", "kernel-modules-core-$(uname -r)", "containernetworking-plugins"),
    RHEL_8("dnf install", "kernel-modules-$(uname -r)", "containernetworking-plugins"),
    /** Minimal images come with {@code kernel-default-base}, which lacks most modules. */
    SUSE("zypper install", "kernel-default", "cni-plugins"),
    ALPINE("apk add", "linux-lts", "cni-plugins"),
    ARCH("pacman -S", "linux", "cni-plugins"),
    /** Any other, or one that could not be read: advice names no package. */
    UNKNOWN("", "", "");

    private final String install;
    private final String kernelModules;
    private final String cniPlugins;

    LinuxDistribution(String install, String kernelModules, String cniPlugins) {
        this.install = install;
        this.kernelModules = kernelModules;
        this.cniPlugins = cniPlugins;
    }

    /**
     * Reads {@code os-release(5)}.
     *
     * @param root the root of the host's file system
     */
    public static LinuxDistribution of(Path root) {
        return Stream.of("etc/os-release", "usr/lib/os-release")
                .flatMap(name -> read(root, root.resolve(name)).stream())
                .findFirst()
                .map(LinuxDistribution::parse)
                .orElse(UNKNOWN);
    }

    private static Optional<String> read(Path root, Path file) {
        try {
            // In a pod, an absolute symbolic link would resolve to the image's file.
            Path target = Files.isSymbolicLink(file) ? Files.readSymbolicLink(file) : file.getFileName();
            return Optional.of(Files.readString(
                    target.isAbsolute() ? Path.of(root.toString(), target.toString()) : file.resolveSibling(target),
                    ISO_8859_1));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static LinuxDistribution parse(String osRelease) {
        boolean version8 = value(osRelease, "VERSION_ID").matches("8(\\..*)?");
        for (String id : (value(osRelease, "ID") + " " + value(osRelease, "ID_LIKE")).split(" +", -1)) {
            LinuxDistribution family = switch (id) {
                case "ubuntu" -> UBUNTU;
                case "debian" -> DEBIAN;
                case "fedora", "rhel", "centos" -> version8 ? RHEL_8 : FEDORA;
                case "suse", "opensuse", "sles" -> SUSE;
                case "alpine" -> ALPINE;
                case "arch" -> ARCH;
                // Amazon Linux claims to be like Fedora, but splits its packages differently.
                case "amzn" -> UNKNOWN;
                default -> null;
            };
            if (family != null) {
                return family;
            }
        }
        return UNKNOWN;
    }

    private static String value(String osRelease, String key) {
        Matcher line = Pattern.compile("(?m)^" + key + "=[\"']?([^\"'\\r\\n]*)").matcher(osRelease);
        return line.find() ? line.group(1).strip() : "";
    }

    /** Returns advice on installing the running kernel's modules, as a clause that can follow a comma. */
    public String installKernelModules() {
        return advice("install the package with this kernel's modules", kernelModules);
    }

    /** Returns advice on installing the standard CNI plugins, such as {@code portmap}. */
    public String installCniPlugins() {
        return advice("install the standard CNI plugins", cniPlugins);
    }

    private String advice(String general, String arguments) {
        return this == UNKNOWN ? general : general + ": '" + install + " " + arguments + "'";
    }
}
