package io.fastdp.tests.lab.differential;

/** The fast paths that the agents have. */
public enum FastPaths {
    NONE,
    CACHE,
    DIRECT_ROUTING,
    BOTH;

    public boolean caches() {
        return this == CACHE || this == BOTH;
    }

    public boolean routesDirectly() {
        return this == DIRECT_ROUTING || this == BOTH;
    }
}
