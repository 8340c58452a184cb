package io.fastdp.tests.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/** MAC addresses behind a device that the operator has put into the bridge. Unlike a container's port, it has no limit. */
public final class BridgedEndpoints {
    private BridgedEndpoints() {}

    /** Adds this many addresses behind a new device. Each group has addresses of its own. */
    public static void add(Node node, int group, int count) throws IOException {
        String port = "many" + group;
        Lab.ipIn(
                node.name(),
                "link add " + port + " master weave up type veth peer name " + port + "-end",
                "link set " + port + "-end arp off up");
        List<String> lines = IntStream.range(0, count)
                .mapToObj(i ->
                        "fdb add 0a:58:0a:%02x:%02x:%02x dev %s master static".formatted(group, i >> 8, i & 0xff, port))
                .toList();
        Path script = Files.write(node.lab().directory("scale").resolve("fdb"), lines);
        node.run("bridge", "-batch", script.toString()).orFail();
    }
}
