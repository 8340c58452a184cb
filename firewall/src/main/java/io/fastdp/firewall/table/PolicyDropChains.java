package io.fastdp.firewall.table;

/** The chains of {@link AgentTable#POLICY} that drop packets for another reason than a policy. Diagnostics match their names. */
public final class PolicyDropChains {
    public static final String FORGED_SOURCE = "refuse-source";
    public static final String STRAY = "refuse-stray";
    public static final String RESET_STRAY = "reset-stray";

    /** Keeps from an isolated pod the packets for other addresses, which are mostly copies of flooded unicast frames. */
    public static final String OTHER_DESTINATION = "refuse-other-destination";

    private PolicyDropChains() {}
}
