package io.fastdp.tests.lab.faultplan.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Lists what an agent may have put into the kernel of its host. */
public final class KernelTables {
    private static final String LISTING = """
            echo '# links'; ip -br link
            echo '# routes'; ip route show table all
            echo '# rules'; ip rule; ip -6 rule
            echo '# neighbours'; ip neigh show nud permanent nud noarp
            echo '# fdb'; bridge fdb
            echo '# xfrm policies'; ip -o xfrm policy
            echo '# xfrm states'; ip -o xfrm state
            nft -s list ruleset
            """;

    /** The kernel manages these itself: entries for multicast and loopback addresses, and those that the bridge learns. */
    private static final Pattern AUTOMATIC =
            Pattern.compile("^(33:33:|01:00:5e:|ff..:|2[23]\\d\\.)| dev lo lladdr | master weave $");

    private KernelTables() {}

    /** Returns the lines of each table by its name. That of an nftables table is like {@code table inet fastdp}. */
    public static Map<String, List<String>> of(Host host) {
        Map<String, List<String>> tables = new TreeMap<>();
        List<String> current = new ArrayList<>();
        for (String line : host.shell(LISTING).output().lines().toList()) {
            if (line.startsWith("# ") || line.startsWith("table ")) {
                current = new ArrayList<>();
                tables.put(line.replaceAll("^# | \\{.*", ""), current);
            } else if (!AUTOMATIC.matcher(line).find()) {
                current.add(line);
            }
        }
        assertThat(tables.get("links")).as("the links of %s", host).isNotEmpty();
        if (host.node().links().contains("datapath")) {
            tables.put("flows", host.node().flows());
        }
        return tables;
    }

    public static boolean isNftables(String name) {
        return name.startsWith("table ");
    }
}
