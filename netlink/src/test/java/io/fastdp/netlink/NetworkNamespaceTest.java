package io.fastdp.netlink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NetworkNamespaceTest {
    @Test
    void sameNamespaceIsRecognisedByAnyPath() throws IOException {
        try (NetworkNamespace current = NetworkNamespace.current();
                NetworkNamespace mine =
                        NetworkNamespace.ofProcess(ProcessHandle.current().pid())) {
            assertThat(current.isSameAs(mine)).isTrue();
            assertThat(current.identity()).isEqualTo(mine.identity());
        }
    }

    @Test
    void newNamespaceIsDifferent() throws IOException {
        KernelAccess.requireRoot();

        try (NetworkNamespace current = NetworkNamespace.current();
                NetworkNamespace other = NetworkNamespace.create()) {
            assertThat(other.isSameAs(current)).isFalse();
        }
    }

    @Test
    void workRunsInsideAndTheCallerStaysOutside() throws IOException {
        KernelAccess.requireRoot();
        try (NetworkNamespace before = NetworkNamespace.current();
                NetworkNamespace other = NetworkNamespace.create()) {
            NetworkNamespace.Identity inside = other.call(() -> {
                try (NetworkNamespace there = NetworkNamespace.current()) {
                    return there.identity();
                }
            });

            assertThat(inside).isEqualTo(other.identity());
            try (NetworkNamespace after = NetworkNamespace.current()) {
                assertThat(after.isSameAs(before)).isTrue();
            }
        }
    }

    @Test
    void noThreadStaysInside() throws IOException {
        KernelAccess.requireRoot();
        try (NetworkNamespace other = NetworkNamespace.create()) {
            other.call(() -> "done");
        }

        Path own = Files.readSymbolicLink(Path.of("/proc/self/ns/net"));
        try (Stream<Path> threads = Files.list(Path.of("/proc/self/task"))) {
            List<Path> kept = threads.filter(thread -> name(thread).startsWith("fastdp-namespac"))
                    .toList();
            assertThat(kept).isNotEmpty();
            for (Path thread : kept) {
                assertThat(Files.readSymbolicLink(thread.resolve("ns/net"))).isEqualTo(own);
            }
        }
    }

    private static String name(Path thread) {
        try {
            return Files.readString(thread.resolve("comm"));
        } catch (IOException e) {
            return ""; // the JVM has ended one of its own
        }
    }

    @Test
    void settingsBelongToTheNamespace() throws IOException {
        KernelAccess.requireRoot();
        String path = "ipv4/neigh/lo/ucast_solicit";
        try (NetworkNamespace other = NetworkNamespace.create()) {
            boolean written = other.call(() -> Sysctl.ensure(path, 7321));

            assertThat(written).isTrue();
            assertThat(other.call(() -> Sysctl.read(path))).contains("7321");
            assertThat(Sysctl.read(path)).isNotEqualTo(java.util.Optional.of("7321"));
            assertThat(Sysctl.write("ipv4/conf/nosuchlink/arp_notify", 1)).isFalse();
        }
    }

    @Test
    void aSettingIsRaisedAndNeverLowered() throws IOException {
        KernelAccess.requireRoot();
        try (NetworkNamespace other = NetworkNamespace.create()) {
            String path = "ipv4/neigh/lo/ucast_solicit";

            String raised = other.call(() -> {
                Sysctl.write(path, 500);
                assertThat(Sysctl.raise(path, 700)).isTrue();
                assertThat(Sysctl.raise(path, 600)).isFalse();
                return Sysctl.read(path).orElseThrow();
            });

            assertThat(raised).isEqualTo("700");
        }
    }

    @Test
    void aPathOutsideTheSettingsIsRefused() {
        assertThatThrownBy(() -> Sysctl.read("../../etc/passwd")).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void exceptionsOfTheWorkAreThrown() throws IOException {
        KernelAccess.requireRoot();
        try (NetworkNamespace other = NetworkNamespace.create()) {
            assertThatThrownBy(() -> other.call(() -> {
                        throw new IOException("from inside");
                    }))
                    .isInstanceOf(IOException.class)
                    .hasMessage("from inside");
        }
    }

    @Test
    void fileOfAnotherKindIsRefused() {
        assertThatThrownBy(() -> NetworkNamespace.ofPath(Path.of("/nosuch/namespace")))
                .isInstanceOf(NetlinkException.class)
                .hasMessageContaining("/nosuch/namespace")
                .hasMessageContaining("ENOENT");
        assertThatThrownBy(() -> NetworkNamespace.ofPath(Path.of("/proc/self/status")))
                .isInstanceOf(NetlinkException.class);
        assertThatThrownBy(() -> NetworkNamespace.ofPath(Path.of("/proc/self/ns/pid")))
                .isInstanceOf(NetlinkException.class)
                .hasMessageContaining("not a network namespace");
    }

    @Test
    void aClosedNamespaceHasNoDescriptor() throws IOException {
        NetworkNamespace closed = NetworkNamespace.current();
        closed.close();
        closed.close();

        assertThatThrownBy(closed::fd).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void nothingLeaksOverManyCalls() throws IOException {
        KernelAccess.requireRoot();
        try (NetworkNamespace other = NetworkNamespace.create()) {
            other.call(() -> 0);
            long before = openDescriptors();

            for (int i = 0; i < 100; i++) {
                other.call(() -> 0);
                NetworkNamespace.create().close();
            }

            assertThat(openDescriptors()).isLessThanOrEqualTo(before + 2);
        }
    }

    private static long openDescriptors() throws IOException {
        try (var files = java.nio.file.Files.list(Path.of("/proc/self/fd"))) {
            return files.count();
        }
    }

    @Test
    void checksumOffloadIsTurnedOffAndOn() throws IOException {
        KernelAccess.requireRoot();
        try (NetworkNamespace other = NetworkNamespace.create();
                var route = io.fastdp.netlink.route.RouteNetlink.open(other.kernel())) {
            route.links().create(io.fastdp.netlink.route.LinkSpec.bridge("weave"));

            other.call(() -> {
                TransmitChecksum.setOffloaded("weave", false);
                return 0;
            });

            assertThat(other.call(() -> TransmitChecksum.isOffloaded("weave"))).isFalse();
        }
    }

    @Test
    void aFeatureOfALinkIsTurnedOffAndOn() throws IOException {
        KernelAccess.requireRoot();
        String feature = "tx-udp-segmentation";
        try (NetworkNamespace other = NetworkNamespace.create();
                var route = io.fastdp.netlink.route.RouteNetlink.open(other.kernel())) {
            route.links().create(io.fastdp.netlink.route.LinkSpec.bridge("weave"));

            for (boolean on : new boolean[] {false, true}) {
                other.call(() -> {
                    LinkFeature.set("weave", feature, on);
                    return 0;
                });

                assertThat(other.call(() -> LinkFeature.isOn("weave", feature))).isEqualTo(on);
            }
        }
    }

    @Test
    void batchEntersEachNamespaceOnOneThread() throws IOException {
        KernelAccess.requireRoot();
        try (NetworkNamespace one = NetworkNamespace.create();
                NetworkNamespace other = NetworkNamespace.create()) {
            NetworkNamespace.Identity before = here();

            List<NetworkNamespace.Identity> entered = NetworkNamespace.batch(() -> {
                assertThat(one.call(Thread::currentThread)).isSameAs(Thread.currentThread());
                return List.of(one.call(NetworkNamespaceTest::here), other.call(NetworkNamespaceTest::here));
            });

            assertThat(entered).containsExactly(one.identity(), other.identity());
            assertThat(here()).isEqualTo(before);
        }
    }

    @Test
    void nestedCallInABatchLeavesTheOuterWorkInItsNamespace() throws IOException {
        KernelAccess.requireRoot();
        try (NetworkNamespace outer = NetworkNamespace.create();
                NetworkNamespace inner = NetworkNamespace.create()) {
            List<NetworkNamespace.Identity> entered = NetworkNamespace.batch(
                    () -> outer.call(() -> List.of(inner.call(NetworkNamespaceTest::here), here())));

            assertThat(entered).containsExactly(inner.identity(), outer.identity());
        }
    }

    private static NetworkNamespace.Identity here() throws IOException {
        try (NetworkNamespace current = NetworkNamespace.current()) {
            return current.identity();
        }
    }
}
