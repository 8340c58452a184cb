package io.fastdp.feature;

import java.net.Inet4Address;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The DNS names that the agent serves, as other features see them. Thread-safe. */
public interface ContainerNames {
    /** Returns the DNS name of a container's address. */
    Optional<String> nameOf(Inet4Address address);

    /** Removes the names of one address of a container. Completes when that has been saved. */
    CompletionStage<Void> remove(String container, Inet4Address address);

    /** Gives addresses names below the agent's domain, in place of those of the previous call. */
    void reserve(Map<Inet4Address, String> names);
}
