package io.fastdp.feature;

import java.net.Inet4Address;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The DNS names that the agent serves, as other features see them. Thread-safe. */
public interface ContainerNames {
    /** Returns the DNS name of a container's address. */
    Optional<String> nameOf(Inet4Address address);

    /** Removes the names of one address of a container. Completes when that has been saved. */
    CompletionStage<Void> remove(String container, Inet4Address address);

    /** Gives a reserved address a name below the agent's domain, in place of its previous one. Empty removes the name. */
    void reserve(Inet4Address address, Optional<String> name);
}
