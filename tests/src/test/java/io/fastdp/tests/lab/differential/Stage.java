package io.fastdp.tests.lab.differential;

/** The parts of a run. Between two of them all traffic rests, and conntrack's entries are recorded. */
enum Stage {
    /** Conntrack's timeouts for unacknowledged data are short. */
    START,
    /** Those timeouts have passed. From now on only the entries of reset connections expire. */
    AFTER_IDLING,
    /** The agents have been restarted. */
    AFTER_RESTART,
    /** Each Service has a new pod, and a policy forbids all new connections to the old pods. */
    AFTER_CHANGE,
    /** Forbidden connections have had the time to get through. */
    END
}
