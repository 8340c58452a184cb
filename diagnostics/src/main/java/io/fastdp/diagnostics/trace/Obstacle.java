package io.fastdp.diagnostics.trace;

/**
 * A fault outside the packet's path that keeps an application from connecting. Immutable.
 *
 * @param what a clause without a full stop
 */
record Obstacle(Stage stage, String what, String toDo) {
    /** The steps of an application's connection besides the network, in their order. */
    enum Stage {
        NAME,
        /** The source's own firewall and routes. */
        SOURCE,
        SERVICE,
        /** After the network. */
        PROGRAM
    }
}
