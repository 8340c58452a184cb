package io.fastdp.controller.shares;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import java.net.InetAddress;
import java.util.function.Consumer;

/**
 * A bounded pool of slots with a dynamic threshold: a client gets a slot only while it holds fewer than are free. One
 * client can thus hold half of the pool, and two can hold a third each. Not thread-safe.
 */
public final class FairPool {
    private final int capacity;
    private final Consumer<InetAddress> onExcess;
    private final Multiset<InetAddress> held = HashMultiset.create();

    /** The listener is called with each refused client that holds more than an average share. */
    public FairPool(int capacity, Consumer<InetAddress> onExcess) {
        this.capacity = capacity;
        this.onExcess = onExcess;
    }

    /** Takes a slot if the client may have one. The caller must then {@link #release} it. */
    public boolean tryAcquire(InetAddress client) {
        int own = held.count(client);
        if (own < capacity - held.size()) {
            held.add(client);
            return true;
        }
        if (own >= held.size() / held.elementSet().size()) {
            onExcess.accept(client);
        }
        return false;
    }

    public void release(InetAddress client) {
        held.remove(client);
    }
}
