package io.fastdp.tests.lab.faultplan.invariants;

import io.fastdp.tests.lab.faultplan.cluster.Host;
import io.fastdp.tests.lab.faultplan.cluster.KernelTables;
import io.fastdp.tests.lab.faultplan.cluster.Violation.Kind;
import io.fastdp.tests.lab.faultplan.cluster.Violations;
import io.fastdp.tests.lab.faults.HostChange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** After {@code fastdp reset}, a host has none of the agent's devices, tables, keys and files. */
public record NothingLeft(Host host) implements Invariant {
    private static final Pattern OF_THE_AGENT =
            Pattern.compile("vethwe|weave|datapath|vxlan|(lookup|table) \\d|dir |proto esp");

    @Override
    public void check(Violations found) throws IOException {
        List<String> left = new ArrayList<>();
        KernelTables.of(host).forEach((name, lines) -> {
            if (KernelTables.isNftables(name)) {
                left.add(name);
            } else {
                lines.stream().filter(OF_THE_AGENT.asPredicate()).forEach(left::add);
            }
        });
        left.removeIf(HostChange::isItsTable);
        try (Stream<Path> files = Files.list(host.disk())) {
            files.forEach(file -> left.add(file.toString()));
        }
        found.expect(left.isEmpty(), Kind.RESET_LEFTOVER, host + " keeps " + left);
    }
}
