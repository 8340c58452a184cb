package io.fastdp.controller.offload;

import com.google.common.net.InetAddresses;
import io.fastdp.controller.device.KernelModules;
import io.fastdp.controller.device.KernelRelease;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.LinkFeature;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.xfrm.AeadKey;
import io.fastdp.netlink.xfrm.Association;
import io.fastdp.netlink.xfrm.Limits;
import io.fastdp.netlink.xfrm.Spi;
import io.fastdp.netlink.xfrm.XfrmNetlink;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The kernel modules {@code esp4_offload} and {@code esp6_offload}, with which IPsec handles a batch of TCP segments as one
 * packet (ADR 74). They serve a sender only in security associations that are added after they were loaded. Stateless.
 */
public final class EspOffload {
    private static final Logger LOG = LoggerFactory.getLogger(EspOffload.class);
    private static final Path SYMBOLS = Path.of("/proc/kallsyms");
    private static final int LOOPBACK_INDEX = 1;

    /** The SPI and request id of the association that makes the kernel load a module. No policy uses it. */
    private static final int PROBE_ID = 0x6664_706f;

    /** The association expires even if the agent is killed before it has deleted it. */
    private static final Limits PROBE_LIMITS = new Limits(0, 0, Duration.ZERO, Duration.ofSeconds(5));

    private EspOffload() {}

    /** Whether the modules are safe to load. Some older kernels crash when they offload ESP around VXLAN. */
    public static boolean isSupported() {
        return KernelRelease.running().filter(kernel -> kernel.isAtLeast(6, 1)).isPresent();
    }

    public static String module(IpVersion version) {
        return "esp" + version.number() + "_offload";
    }

    /** Whether the offload would decrypt the packets that this device receives. */
    public static boolean hasGro(String device) throws NetlinkException {
        return LinkFeature.isOn(device, "rx-gro");
    }

    /** Whether any program has loaded one of the modules. */
    public static boolean isAnyLoaded() {
        return Stream.of(IpVersion.values()).map(EspOffload::module).anyMatch(KernelModules::isLoaded);
    }

    /** Whether the module is loaded or built in. Only the kernel's symbols show the latter, and reading them takes about 0.1 s. */
    public static boolean isPresent(IpVersion version) throws IOException {
        return KernelModules.isLoaded(module(version)) || hasSymbolOf(version);
    }

    /** Whether the kernel has the offload of either IP version, or its symbols cannot be read to rule that out. */
    public static boolean mayBeBuiltIn() {
        try {
            return hasSymbolOf(IpVersion.values());
        } catch (IOException e) {
            LOG.debug(
                    "Assuming that the kernel has the ESP offload, since {} is unreadable: {}",
                    SYMBOLS,
                    e.getMessage());
            return true;
        }
    }

    private static boolean hasSymbolOf(IpVersion... versions) throws IOException {
        List<String> wanted = Stream.of(versions)
                .map(each -> " esp" + each.number() + "_gro_receive")
                .toList();
        try (Stream<String> symbols = Files.lines(SYMBOLS)) {
            return symbols.anyMatch(
                    line -> line.contains(" esp") && wanted.stream().anyMatch(line::contains));
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /**
     * Makes the kernel load a module, and returns whether it is present. The kernel runs the host's {@code modprobe} with an alias,
     * so the host's blacklist applies, and the agent needs neither the capability {@code SYS_MODULE} nor the host's files.
     */
    public static boolean load(NetlinkKernel kernel, IpVersion version) throws IOException {
        if (!KernelModules.isLoaded(module(version))) {
            InetAddress loopback = InetAddresses.forString(version == IpVersion.IPV4 ? "127.0.0.1" : "::1");
            Association probe = new Association(loopback, loopback, new Spi(PROBE_ID), PROBE_ID, PROBE_LIMITS);
            byte[] key = new byte[AeadKey.BYTES];
            new SecureRandom().nextBytes(key);
            try (XfrmNetlink ipsec = XfrmNetlink.open(kernel)) {
                ipsec.addOffloaded(probe, AeadKey.of(key), LOOPBACK_INDEX);
                ipsec.delete(probe);
            } catch (NetlinkException e) {
                LOG.debug("The request for {} has failed: {}", module(version), e.getMessage());
            }
        }
        return isPresent(version);
    }
}
