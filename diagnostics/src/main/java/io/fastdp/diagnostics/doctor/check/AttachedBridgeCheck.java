package io.fastdp.diagnostics.doctor.check;

import io.fastdp.base.process.HostProgram;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.doctor.finding.Finding.Severity;
import io.fastdp.diagnostics.doctor.reading.NodeReadings;
import io.fastdp.netlink.route.Link;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The {@code fastdp doctor} check that containers are reachable on bridges that were attached with {@code fastdp
 * attach-bridge}.
 *
 * <p>Docker installs a firewall rule that drops packets for its containers unless they arrive through the containers'
 * own bridge. Frames from the overlay network arrive through fastdp's bridge first. That rule therefore drops them if
 * the kernel passes bridged traffic to iptables.
 */
public final class AttachedBridgeCheck implements Check {
    /** Matches a rule, in {@code iptables-save} or {@code nft} syntax, that drops packets from any other device. */
    private static final String DROP_FROM_OTHER_DEVICES =
            "-A PREROUTING .*! -i %1$s .*-j DROP\\b.*|(?!.*\\boifname\\b)(?=.*\\bdaddr\\b).*\\biifname != (\"%1$s\"|\\{[^}]*\"%1$s\"[^}]*}) .*\\bdrop\\b.*";

    /** The rule sets as the firewall tools print them. */
    record Listings(String nft, String legacy, String iptables) {
        static Listings beside(String nft) throws IOException {
            String legacy = listing("iptables-legacy-save");
            // If nft is not installed, iptables-save shows the rules of iptables-nft.
            return new Listings(nft, legacy, nft.isEmpty() ? listing("iptables-save") : "");
        }

        private static String listing(String program, String... arguments) throws IOException {
            Optional<HostProgram> found = HostProgram.find(program);
            return found.isPresent() ? found.get().run("", arguments).output() : "";
        }
    }

    /** Returns the dropping rule of each bridge that has one, by bridge name. Blocks while the firewall tools run. */
    public static Map<String, String> dropRules(List<Link> bridges) throws IOException {
        if (bridges.isEmpty()) {
            return Map.of();
        }
        String nft;
        try {
            nft = Listings.listing("nft", "list", "ruleset");
        } catch (IOException e) {
            // The image's nft can crash on the sets of a newer one. iptables may still show a rule, but not its
            // absence.
            Map<String, String> found = dropRules(bridges, Listings.beside(""));
            if (found.isEmpty()) {
                throw e;
            }
            return found;
        }
        return dropRules(bridges, Listings.beside(nft));
    }

    static Map<String, String> dropRules(List<Link> bridges, Listings rules) {
        List<String> lines = (rules.nft() + "\n" + rules.legacy() + "\n" + rules.iptables())
                .lines()
                .map(String::strip)
                .toList();
        Map<String, String> refusals = new HashMap<>();
        for (Link bridge : bridges) {
            Pattern others = Pattern.compile(DROP_FROM_OTHER_DEVICES.formatted(Pattern.quote(bridge.name())));
            lines.stream()
                    .filter(others.asMatchPredicate())
                    .findFirst()
                    .ifPresent(line -> refusals.put(bridge.name(), line));
        }
        return refusals;
    }

    @Override
    public List<Finding> of(NodeReadings readings) {
        return !readings.host().filtersBridged()
                ? List.of()
                : readings.bridgeDropRules().entrySet().stream()
                        .map(refusal -> Finding.of(
                                Severity.CRITICAL,
                                "containers on " + refusal.getKey()
                                        + " are unreachable from the network: a firewall rule drops packets that arrive through another bridge",
                                "if the rule is Docker's, set \"allow-direct-routing\": true in /etc/docker/daemon.json (Docker 28.2 or"
                                        + " later) and restart Docker; docs/guides/addresses.md explains what this exposes",
                                refusal.getValue()))
                        .toList();
    }
}
