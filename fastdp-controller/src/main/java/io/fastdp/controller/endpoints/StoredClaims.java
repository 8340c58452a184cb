package io.fastdp.controller.endpoints;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/** The claims of several peers as one list. It creates each claim when it is read, because there may be 300,000. Immutable. */
final class StoredClaims extends AbstractList<EndpointClaim> {
    private final List<PeerClaims> parts;

    /** The index at which each part begins, and at which the last one ends. */
    private final int[] starts;

    /** @param parts none of them is empty */
    StoredClaims(List<PeerClaims> parts) {
        this.parts = parts;
        this.starts = new int[parts.size() + 1];
        for (int i = 0; i < parts.size(); i++) {
            starts[i + 1] = starts[i] + parts.get(i).size();
        }
    }

    void writeTo(ClaimCodec.Payloads payloads) {
        parts.forEach(part -> part.writeTo(payloads));
    }

    @Override
    public EndpointClaim get(int index) {
        int found = Arrays.binarySearch(starts, Objects.checkIndex(index, size()));
        int part = found >= 0 ? found : -found - 2;
        return parts.get(part).claim(index - starts[part]);
    }

    @Override
    public int size() {
        return starts[parts.size()];
    }
}
