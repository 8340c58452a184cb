package io.fastdp.agent.cli.install;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import io.fastdp.agent.feature.Features;
import io.fastdp.agent.feature.NetworkFlags;
import io.fastdp.feature.flag.Flag;
import io.fastdp.feature.flag.LaunchFlag;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The settings of a new network. The chart's {@code configurations.yaml} has their counterparts for Kubernetes. */
enum NamedConfiguration {
    ENCRYPTED,
    TRUSTED_LAN("direct-routing"),
    NAT("nat-traversal");

    /** Docker makes bridged packets pass its firewall rules, so hosts get the eBPF cache in every configuration. */
    private static final ImmutableList<String> COMMON = ImmutableList.of(LaunchFlag.ISOLATE_SUBNETS.flagName(), "ebpf");

    private final ImmutableList<String> switches;

    NamedConfiguration(String... switches) {
        this.switches = ImmutableList.copyOf(switches);
    }

    static NamedConfiguration parse(String name) throws IOException {
        return Stream.of(values())
                .filter(each -> each.name().equalsIgnoreCase(name.replace('-', '_')))
                .findFirst()
                .orElseThrow(() -> new IOException(
                        "the configuration \"" + name + "\" is unknown: choose encrypted, trusted-lan or nat"));
    }

    NetworkFlags flags(boolean hasPassword) {
        Map<Flag, String> values = new TreeMap<>(Flag.order());
        Iterables.concat(COMMON, switches)
                .forEach(name -> values.put(Features.flagNamed(name).orElseThrow(), "true"));
        if (hasPassword) {
            values.put(LaunchFlag.ESP_OFFLOAD, "true");
        }
        return new NetworkFlags(values);
    }
}
