package io.fastdp.firewall.table;

/** The chains of {@link AgentTable#POLICY} that drop packets for another reason than a policy. Diagnostics match their names. */
public final class PolicyDropChains {
    public static final String FORGED_SOURCE = "refuse-source";
    public static final String STRAY = "refuse-stray";
    public static final String RESET_STRAY = "reset-stray";

    private PolicyDropChains() {}
}
