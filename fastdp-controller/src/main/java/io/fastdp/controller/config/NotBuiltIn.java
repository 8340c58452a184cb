package io.fastdp.controller.config;

/** Alternatives to parts of Weave Net that do not exist here. */
public final class NotBuiltIn {
    /** For commands and pages about names, while the name server is off. */
    public static final String NAMES =
            "there is no name server yet; containers reach each other by address until the agent"
                    + " runs with --plugin or --dns-listen-address, and without --no-dns";

    /** For commands by which Weave Net starts containers. */
    public static final String DOCKER =
            "Docker is not asked: start the container as usual, then plug it in by 'fastdp attach';"
                    + " or give it --network or WEAVE_CIDR";

    /** For commands that would lead Docker's client to the proxy. */
    public static final String PROXY =
            "there is no Docker proxy: containers with WEAVE_CIDR are attached when they start";

    private NotBuiltIn() {}
}
