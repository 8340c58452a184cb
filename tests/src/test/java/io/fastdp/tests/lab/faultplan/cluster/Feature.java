package io.fastdp.tests.lab.faultplan.cluster;

/** A flag of the agent that a plan can set. */
public enum Feature {
    DIRECT_ROUTING("--direct-routing"),
    EBPF("--ebpf"),
    ESP_OFFLOAD("--esp-offload"),
    FLOWS("--flows"),
    MULTICAST_SNOOPING("--multicast-snooping"),
    NO_SOURCE_GUARD("--source-guard=false"),
    NO_FASTDP("--no-fastdp"),
    NO_OPENVSWITCH("--no-openvswitch"),
    ISOLATE_SUBNETS("--isolate-subnets"),
    RESTRICT_API("--restrict-api"),
    PASSWORD("--password-file");

    private final String flag;

    Feature(String flag) {
        this.flag = flag;
    }

    String flag() {
        return flag;
    }

    /** Whether toggling the flag replaces the node's data path, which pauses its traffic. */
    public boolean changesDataPath() {
        return this == NO_FASTDP || this == NO_OPENVSWITCH;
    }
}
