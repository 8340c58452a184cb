package io.fastdp.netlink;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A feature that a kernel may lack. Each is detected by a fixed command in a network namespace of its own. Neither the
 * code under test nor a test's input takes part, so a fault in those cannot turn into a skip.
 */
public enum KernelFeature {
    NFTABLES("nftables", "nft add table inet t"),
    NFTABLES_BRIDGE(
            "nftables for bridges",
            "nft 'add table bridge t; add chain bridge t c { type filter hook forward priority 0; }'"),
    NFTABLES_EGRESS(
            "the egress hook of nftables",
            "nft 'add table netdev t; add chain netdev t c { type filter hook egress device lo priority 0; }'"),
    IPSEC_POLICIES("IPsec policies", "ip xfrm policy list"),
    IPTABLES_NFT("iptables-nft", "iptables-nft -t nat -A OUTPUT -m conntrack --ctstate NEW"),
    IPTABLES_LEGACY("iptables-legacy", "iptables-legacy -w -t nat -A OUTPUT -m conntrack --ctstate NEW"),
    TC_DROP(
            "the drop action of tc",
            "tc qdisc add dev lo clsact; tc filter add dev lo egress u32 match u32 0 0 action drop"),
    VLAN_FILTERING("VLAN filtering", "ip link add name t type bridge vlan_filtering 1"),
    VRF("VRF", "ip link add name t type vrf table 10"),
    VXLAN("VXLAN", "ip link add name t type vxlan id 1 dstport 4789");

    /** How the programs report that the kernel lacks a feature, and the shell that a program is missing. */
    private static final String ABSENT =
            "(?i)not supported|not found|no such file|does not exist|unknown device type|kind is unknown|failed to load";

    private static final Map<KernelFeature, Optional<String>> ERRORS = new ConcurrentHashMap<>();

    private final String description;
    private final String command;

    KernelFeature(String description, String command) {
        this.description = description;
        this.command = command;
    }

    /** The feature that {@code nft} or a program of iptables needs. */
    public static KernelFeature ofFirewallProgram(String program) {
        return program.equals("nft") ? NFTABLES : program.contains("legacy") ? IPTABLES_LEGACY : IPTABLES_NFT;
    }

    /** Skips the test without root, the feature or its program. Any other error of the command fails the test. */
    public void require() {
        KernelAccess.requireRoot();
        ERRORS.computeIfAbsent(this, KernelFeature::probe).ifPresent(error -> {
            assertThat(error).as(command).containsPattern(ABSENT);
            KernelAccess.require(
                    false,
                    "needs " + description + ": " + error.lines().findFirst().orElseThrow());
        });
    }

    private Optional<String> probe() {
        try (NetworkNamespace own = NetworkNamespace.create()) {
            return own.call(() -> {
                Process shell = new ProcessBuilder(
                                "sh", "-ec", "export LC_ALL=C PATH=\"$PATH:/usr/sbin:/sbin\"; " + command)
                        .redirectErrorStream(true)
                        .start();
                String output = new String(shell.getInputStream().readAllBytes(), UTF_8);
                return shell.waitFor() == 0 ? Optional.empty() : Optional.of(output);
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
