package io.fastdp.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.fastdp.controller.attach.AttachExecutor;
import io.fastdp.controller.testing.FakeBridge;
import io.fastdp.ipam.address.Cidr;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PluginEndpointsTest {
    private static final String OWNER = "docker:0123456789ab";
    private static final Cidr ADDRESS = Cidr.parse("10.32.9.9/12");

    private final FakeBridge bridge = new FakeBridge();
    private final AttachExecutor interfaces = mock();
    private final Set<String> inContainers = new HashSet<>();
    private final PluginEndpoints endpoints = new PluginEndpoints(bridge.attachments(), interfaces);

    @BeforeEach
    void holdAddress() {
        bridge.held.put(OWNER, ADDRESS);
        when(interfaces.list()).thenAnswer(call -> CompletableFuture.completedFuture(List.of()));
        when(interfaces.inContainers()).thenAnswer(call -> CompletableFuture.completedFuture(inContainers));
        when(interfaces.removeInterfaces(any())).thenAnswer(call -> CompletableFuture.completedFuture(null));
    }

    @Test
    void secondSweepFreesOnlyThePluginsUnusedAddresses() throws IOException {
        bridge.held.put("pod", Cidr.parse("10.32.9.10/12"));
        endpoints.sweep();
        assertThat(bridge.held).containsKey(OWNER);
        endpoints.sweep();
        assertThat(bridge.held).containsOnlyKeys("pod");
        verify(interfaces).removeInterfaces(OWNER);
    }

    @Test
    void usedAndRecentAddressesSurviveSweeps() throws IOException {
        inContainers.add(OWNER);
        endpoints.claim(Cidr.parse("10.32.9.10/12"));
        endpoints.sweep();
        endpoints.sweep();
        assertThat(bridge.held).hasSize(2);
    }

    @Test
    void claimTakesOverTheAddressOfAStoppedContainer() throws IOException {
        assertThat(endpoints.claim(ADDRESS)).isEqualTo(ADDRESS.address());
        assertThat(bridge.held).doesNotContainKey(OWNER).containsValue(ADDRESS);
    }

    @Test
    void reservedAddressCannotBeClaimed() {
        Cidr gateway = Cidr.parse("10.32.0.1/12");
        endpoints.reserve(gateway);
        assertThatThrownBy(() -> endpoints.claim(gateway)).hasMessageContaining("choose another --ip");
    }
}
