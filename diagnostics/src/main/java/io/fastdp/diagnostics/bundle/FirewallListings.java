package io.fastdp.diagnostics.bundle;

import io.fastdp.base.process.HostProgram;
import io.fastdp.firewall.iptables.Iptables;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.NftNetlink;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Lists a node's firewall rules with programs that may differ from those that wrote them, as the image's do. Stateless. */
final class FirewallListings {
    /** nft parses its arguments as a script, so other names must not reach it. */
    private static final Pattern PLAIN_NAME = Pattern.compile("[\\w./-]+");

    private FirewallListings() {}

    /** Lists the ruleset, or else each table. nft 1.0.6 crashes on the sets of nft 1.1.3, which then costs only their tables. */
    static String nftables(NetlinkKernel kernel, Duration timeout) throws IOException, InterruptedException {
        try {
            return new CommandOutput("nft", "list", "ruleset").read(timeout);
        } catch (IOException e) {
            if (HostProgram.find("nft").isEmpty() || e.getCause() instanceof TimeoutException) {
                throw e;
            }
            try (NftNetlink nft = NftNetlink.open(kernel)) {
                List<CommandOutput> tables = nft.tables().stream()
                        .filter(table -> PLAIN_NAME.matcher(table.name()).matches())
                        .map(table -> new CommandOutput(
                                "nft", "list", "table", table.family().toString(), table.name()))
                        .toList();
                return "# " + e.getMessage() + "\n" + concatenated(tables, timeout);
            }
        }
    }

    /** Lists both flavours, because a packet passes both, and the image's default may not be the node's. */
    static String iptables(IpVersion family, Duration timeout) throws IOException, InterruptedException {
        List<CommandOutput> flavours = Stream.of(Iptables.Flavour.values())
                .map(flavour -> Iptables.withProgramName(family, flavour.text() + "-save"))
                .filter(program -> HostProgram.find(program).isPresent())
                .map(program -> new CommandOutput(program, "-c"))
                .toList();
        return flavours.isEmpty()
                ? new CommandOutput(Iptables.withProgramName(family, "iptables-save"), "-c").read(timeout)
                : concatenated(flavours, timeout);
    }

    /** A command's failure becomes a comment, unless all commands fail. */
    private static String concatenated(List<CommandOutput> commands, Duration timeout)
            throws IOException, InterruptedException {
        StringBuilder all = new StringBuilder();
        List<String> failures = new ArrayList<>();
        for (CommandOutput command : commands) {
            try {
                all.append(command.read(timeout));
            } catch (IOException e) {
                failures.add(String.valueOf(e.getMessage()));
                all.append("# ").append(e.getMessage()).append('\n');
            }
        }
        if (!failures.isEmpty() && failures.size() == commands.size()) {
            throw new IOException(String.join("; ", failures));
        }
        return all.toString();
    }
}
