package io.fastdp.controller.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.file.StateFile;
import io.fastdp.controller.gateway.AddressOrigins.Origin;
import io.fastdp.firewall.ExposedAddress;
import io.fastdp.ipam.address.Cidr;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AddressOriginsTest {
    private static final Cidr DEFAULT = Cidr.parse("10.32.0.1/12");
    private static final Cidr OTHER = Cidr.parse("10.40.0.254/24");
    private static final Optional<Cidr> PLUGIN_SUBNET = Optional.of(DEFAULT.network());
    private static final List<ExposedAddress> BOTH =
            List.of(new ExposedAddress(DEFAULT, true), new ExposedAddress(OTHER, true));

    private final StateFile file;
    private final AddressOrigins origins;

    AddressOriginsTest(@TempDir Path directory) {
        file = new StateFile(directory.resolve("exposed-by"));
        origins = new AddressOrigins(file);
    }

    @Test
    void olderAddressInTheSubnetOfAnInstalledPluginIsAGateway() {
        origins.adopt(BOTH, PLUGIN_SUBNET);

        assertThat(origins.with(Origin.GATEWAY)).containsExactly(DEFAULT);
    }

    @Test
    void olderAddressBecomesAGatewayWhenAContainerUsesIt() {
        origins.adopt(BOTH, Optional.empty());
        assertThat(origins.with(Origin.GATEWAY)).isEmpty();

        origins.usedAsGateways(List.of(OTHER));

        assertThat(origins.with(Origin.GATEWAY)).containsExactly(OTHER);
    }

    @Test
    void olderAddressWithoutMasqueradingIsTheOperators() {
        origins.adopt(List.of(new ExposedAddress(DEFAULT, false)), PLUGIN_SUBNET);

        assertThat(origins.of(DEFAULT)).contains(Origin.OPERATOR);
    }

    @Test
    void operatorsAddressOutlastsARestartAndItsUseAsAGateway() throws IOException {
        origins.put(DEFAULT, Origin.OPERATOR);
        origins.save();

        AddressOrigins next = new AddressOrigins(file);
        next.restore();
        next.adopt(BOTH, PLUGIN_SUBNET);
        next.assigned(DEFAULT);
        next.usedAsGateways(List.of(DEFAULT));

        assertThat(next.of(DEFAULT)).contains(Origin.OPERATOR);
    }

    @Test
    void addressThatAnEarlierReleaseHasHiddenIsForgotten() {
        origins.put(DEFAULT, Origin.OPERATOR);

        origins.retain(List.of());
        origins.assigned(DEFAULT);

        assertThat(origins.of(DEFAULT)).contains(Origin.GATEWAY);
    }

    @Test
    void originOfALaterReleaseOpensNothing() throws IOException {
        file.write((DEFAULT + " newer\n").getBytes(UTF_8));

        origins.restore();

        assertThat(origins.of(DEFAULT)).contains(Origin.GATEWAY);
    }
}
