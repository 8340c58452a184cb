package io.fastdp.tests.lab.faultplan;

/** What an argument of a step stands for. {@link PlanGenerator} has the values that random plans use. */
enum Parameter {
    /** The number of any node. */
    NODE,
    /** The number of a node whose agent the step ends. A random plan spares one agent, so that its leaks add up. */
    VICTIM,
    /** The number of a second node. */
    PEER,
    /** The letter of a container. */
    SLOT,
    ATTACHMENT,
    SIGNAL,
    FEATURE,
    PACKETS,
    HOST_CHANGE,
    OUTAGE,
    MTU,
    /** The start of the name of a device that the agent can create again. */
    DEVICE,
    /** The same, or that of a container's port. */
    PORT,
    SECONDS,
    /** Seconds after the agent's process has started. */
    START_DELAY,
    /** Seconds after a new container's interface has appeared. */
    ATTACH_DELAY
}
