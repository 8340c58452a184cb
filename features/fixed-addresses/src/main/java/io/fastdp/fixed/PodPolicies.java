package io.fastdp.fixed;

import io.fastdp.controller.attach.PodRef;
import java.net.InetAddress;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** What network policies must know about fixed addresses. The calls take effect in order. Thread-safe; never blocks. */
public interface PodPolicies {
    /** Replaces the uids of the pods that have each address. */
    void setHolders(Map<InetAddress, Set<String>> uids);

    /** Treats these pods as deleted. The stage completes when the kernel enforces this call and all earlier ones. */
    CompletionStage<Void> forget(Set<PodRef> gone);
}
