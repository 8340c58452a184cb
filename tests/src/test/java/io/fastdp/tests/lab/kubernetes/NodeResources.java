package io.fastdp.tests.lab.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Node;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/** A snapshot of a node's resources, for detecting leaks after pods are attached and detached. */
public final class NodeResources {
    /** An emulated kernel needs minutes to list the machine's own files, and leaked files do not depend on the kernel. */
    private static final String DIRECTORIES = Environment.isEmulated() ? "/run" : "/run /etc /var/lib";

    private static final Map<String, String> LISTS = Map.of(
            "links", "ip -o link | cut -d ' ' -f 2,9- | sort",
            "addresses", "ip -4 -o address | awk '{print $2, $4}' | sort",
            "routes", "ip route | sort",
            "rules", "iptables-legacy-save | sed '/^#/d; s/ \\[.*//'",
            "namespaces", "ls /run/netns; ls -l /proc/%1$d/fd | grep -c 'net:\\['",
            "files", "find %2$s " + DIRECTORIES + " -xdev ! -type d ! -path '/run/netns/*' | sort");

    private NodeResources() {}

    /** By kind, as text: two of them differ in what was left or taken. */
    public static Map<String, String> of(Node node, Agent agent) {
        Path host = node.lab().directory(node.name() + "-host");
        Map<String, String> all = new TreeMap<>();
        LISTS.forEach((kind, command) -> {
            String list =
                    node.run("sh", "-c", command.formatted(agent.pid(), host)).output();
            assertThat(list).as(kind).isNotBlank();
            all.put(kind, list);
        });
        return all;
    }
}
