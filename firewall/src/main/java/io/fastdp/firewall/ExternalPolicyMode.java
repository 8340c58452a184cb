package io.fastdp.firewall;

/**
 * Specifies whether the firewall sends container traffic through the chains of an external network policy controller,
 * such as weave-npc.
 */
public enum ExternalPolicyMode {
    OFF,
    /** Traffic passes the controller's chains ({@code --expect-npc}). */
    ON,
    /** The existing rules stay, until the agent knows whether there is such a controller. */
    AS_FOUND;

    /** The name of Weave Net's policy controller, a container in the pod of its router. */
    public static final String CONTROLLER = "weave-npc";
}
