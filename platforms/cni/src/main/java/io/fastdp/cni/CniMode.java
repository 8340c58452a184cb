package io.fastdp.cni;

import java.util.concurrent.CompletionStage;

/** What a CNI call does for a container, which depends on where its addresses come from. DEL and CHECK block. */
sealed interface CniMode permits OwnAddressMode, DelegatedMode, NoAddressMode, AllocationOnlyMode {
    CompletionStage<CniResponse> add() throws CniException;

    CniResponse delete() throws CniException;

    /**
     * Checks only those results of the ADD that nothing but a DEL may remove, because some runtimes recreate a pod
     * after an error. Chained plugins may change the MTU, the routes and the link's alias.
     */
    CniResponse check() throws CniException;

    /** Undoes an ADD without the caller's help. */
    default void rollBack() throws CniException {
        delete();
    }
}
