package io.fastdp.fixed;

import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.verifyNoInteractions;

import io.fastdp.base.file.StateFile;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.controller.attach.AddressOwnership;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.attach.PodRef;
import io.fastdp.fixed.pod.PodApi;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.kubernetes.watch.ClusterObject;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.LinkIndex;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VacantAddressGuardTest {
    private static final Cidr RANGE = Cidr.parse("10.47.0.0/16");
    private static final LinkIndex PORT = new LinkIndex(7);
    private static final List<Attachment> PODS = List.of(new Attachment(
            "veth",
            PORT,
            MacAddress.ZERO,
            Set.of(),
            Optional.empty(),
            Optional.of("web"),
            Optional.of("weave"),
            Optional.of(new PodRef("shop", "web-0", "uid"))));

    private final AddressOwnership ownership = mock();

    @TempDir
    private Path folder;

    @Test
    void nothingIsReservedBeforeTheFirstList() {
        try (VacantAddressGuard guard = start()) {
            guard.update(PODS);
        }

        verifyNoInteractions(ownership);
    }

    @Test
    void nextAgentUsesTheSavedAnnotationsUntilItHasListedTheNamespaces() {
        try (VacantAddressGuard before = start()) {
            Object metadata = Map.of("name", "shop", "annotations", Map.of(PodApi.ALLOWED, "10.47.1.0/24"));
            before.added(ClusterObject.of(JsonField.root(Map.of("metadata", metadata))));
            before.listed();
        }

        try (VacantAddressGuard next = start()) {
            next.update(PODS);
            verify(ownership).reserve(RANGE, Map.of(PORT, List.of(Cidr.parse("10.47.1.0/24"))));

            next.listed();
            next.update(PODS);
            verify(ownership).reserve(RANGE, Map.of());
        }
    }

    @Test
    void annotationsThatAReleaseHasSavedApply() throws IOException {
        Files.copy(ReleasedFilesTest.FOLDER.resolve("allowed-addresses"), folder.resolve("allowed-addresses"));

        try (VacantAddressGuard guard = start()) {
            guard.update(PODS);
        }

        verify(ownership).reserve(RANGE, Map.of(PORT, List.of(Cidr.parse("10.47.1.0/24"), Cidr.parse("10.47.3.7/32"))));
    }

    /** The API server never answers. */
    private VacantAddressGuard start() {
        StateFile file = new StateFile(folder.resolve("allowed-addresses"));
        return new VacantAddressGuard(RANGE, mock(), file, new OpenProblems(), ownership, () -> {});
    }
}
