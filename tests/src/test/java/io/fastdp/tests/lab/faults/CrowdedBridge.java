package io.fastdp.tests.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Node;
import java.util.List;

/** Fills a node's bridge with idle ports, so that the VXLAN devices of further peers must share ports. */
public final class CrowdedBridge {
    /** Matches the name of a shared port. */
    public static final String SHARED_PORT = "vethwe-x(...)\\1";

    private static final int PAIRS = 450;

    private CrowdedBridge() {}

    /** Adds the ports, which stay down, unless the bridge has them already. */
    public static void fill(Node node) {
        if (!node.links().contains("idle1a")) {
            String commands = "link add idle&a master weave type veth peer name idle&b\\nlink set idle&b master weave";
            node.run("sh", "-c", "seq " + PAIRS + " | sed 's/.*/" + commands + "/' | ip -batch -")
                    .orFail();
        }
    }

    /** Adds idle ports until the kernel refuses a further one. Their names are {@code last1a}, {@code last2a} and so on. */
    public static void fillCompletely(Node node) {
        fill(node);
        String command = "link add last&a master weave type veth peer name last&b";
        assertThat(node.run("sh", "-c", "seq 200 | sed 's/.*/" + command + "/' | ip -batch -")
                        .errors())
                .contains("Exchange full");
    }

    /** The names of the node's shared ports. */
    public static List<String> sharedPorts(Node node) {
        return node.links().stream().filter(link -> link.matches(SHARED_PORT)).toList();
    }
}
