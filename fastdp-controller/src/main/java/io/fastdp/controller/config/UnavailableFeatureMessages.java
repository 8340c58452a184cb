package io.fastdp.controller.config;

/**
 * Messages for users who invoke a Weave Net feature that is disabled or that fastdp does not have. Each says what to do
 * instead.
 */
public final class UnavailableFeatureMessages {
    /** For DNS commands and HTTP paths while the DNS server is disabled. */
    public static final String NAMES =
            "there is no name server yet; containers reach each other by address until the agent"
                    + " runs with --plugin or --dns-listen-address, and without --no-dns";

    /** For {@code fastdp status multicast} while the agent does not track multicast groups. */
    public static final String SNOOPING = "multicast snooping is off, so this node sends all groups to all nodes; to"
            + " track the groups' subscribers, start the agents with --multicast-snooping (MULTICAST_SNOOPING=1)";

    /** For the commands with which Weave Net starts containers. */
    public static final String DOCKER =
            "Docker is not asked: start the container as usual, then plug it in by 'fastdp attach';"
                    + " or give it --network or WEAVE_CIDR";

    /** For the commands that point Docker's client at Weave Net's proxy. */
    public static final String PROXY =
            "there is no Docker proxy: containers with WEAVE_CIDR are attached when they start";

    private UnavailableFeatureMessages() {}
}
