package io.fastdp.docker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.verifyNoInteractions;
import static org.mockito.Mockito.when;

import io.fastdp.base.json.JsonWriter;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.config.IsolatedSubnets;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.controller.testing.FakeBridge;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.IpPrefix;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NetworkPluginTest {
    private static final String ENDPOINT = "a".repeat(64);
    private static final String POOL = "'PoolID':'weave-10.35.0.0/16-10.35.1.0/24'";
    private static final Cidr ADDRESS = Cidr.parse("10.35.1.7/16");

    private final PluginEndpoints endpoints = mock();
    private final Path file;
    private NetworkPlugin plugin;

    NetworkPluginTest(@TempDir Path directory) {
        file = directory.resolve("networks");
        plugin = start();
    }

    private NetworkPlugin start() {
        return new NetworkPlugin(
                endpoints, new NetworkSubnets(), IsolatedSubnets.NONE, new NetworkOptions(file, true, false));
    }

    @BeforeEach
    void provideAllocator() throws IOException {
        when(endpoints.allocator()).thenReturn(new FakeBridge());
    }

    private String call(String method, String members) {
        byte[] body = ("{" + members + "}").replace('\'', '"').getBytes(UTF_8);
        return JsonWriter.compact(plugin.handle("fastdp", method, body)).replace('"', '\'');
    }

    private String join(String endpoint) {
        return call("NetworkDriver.Join", "'EndpointID':'" + endpoint + "','SandboxKey':'/nonexistent'");
    }

    @Test
    void poolIdEncodesSubnetAndRange() {
        assertThat(call("IpamDriver.RequestPool", "'Pool':'10.35.0.9/16','SubPool':'10.35.1.0/24','Options':null"))
                .isEqualTo("{" + POOL + ",'Pool':'10.35.0.0/16','Data':{'com.docker.network.gateway':'10.35.0.0/16'}}");
    }

    @Test
    void unusablePoolsAreRefused() {
        assertThat(call("IpamDriver.RequestPool", "'V6':true")).startsWith("{'Error':'omit --ipv6");
        assertThat(call("IpamDriver.RequestPool", "'Pool':'192.168.0.0/24'"))
                .startsWith("{'Error':'192.168.0.0/24 is outside");
    }

    @Test
    void addressComesFromTheRangeAndHasTheSubnetsLength() throws IOException {
        when(endpoints.assign(Cidr.parse("10.35.1.0/24"))).thenReturn(ADDRESS.address());
        assertThat(call("IpamDriver.RequestAddress", POOL + ",'Address':null,'Options':null"))
                .isEqualTo("{'Address':'10.35.1.7/16'}");
    }

    @Test
    void gatewayIsReservedAndNotClaimed() throws IOException {
        call(
                "IpamDriver.RequestAddress",
                POOL + ",'Address':'10.35.1.7','Options':{'RequestAddressType':'com.docker.network.gateway'}");
        verify(endpoints).reserve(ADDRESS);
        verify(endpoints, never()).claim(any());
    }

    @Test
    void fixedAddressIsClaimedOnceTheNetworkExists() throws IOException {
        when(endpoints.claim(ADDRESS)).thenThrow(new IOException("it is in use"));
        call("IpamDriver.RequestPool", "'Pool':'10.35.0.0/16','SubPool':'10.35.1.0/24'");
        assertThat(call(
                        "NetworkDriver.CreateNetwork",
                        "'IPv4Data':[{'AddressSpace':'weavelocal','Pool':'10.35.0.0/16'}]"))
                .isEqualTo("{}");
        assertThat(call("IpamDriver.RequestAddress", POOL + ",'Address':'10.35.1.7'"))
                .isEqualTo("{'Error':'it is in use'}");
    }

    @Test
    void networkWithDockersOwnAllocatorIsRefused() {
        assertThat(call("NetworkDriver.CreateNetwork", "'IPv4Data':[{'AddressSpace':'LocalDefault'}]"))
                .startsWith("{'Err':'Docker would assign the same addresses");
    }

    @Test
    void onlyIpv4AddressesAreReleased() throws IOException {
        assertThat(call("IpamDriver.ReleaseAddress", "'Address':'fd00::7'")).isEqualTo("{}");
        verifyNoInteractions(endpoints);
        call("IpamDriver.ReleaseAddress", "'Address':'10.35.1.7'");
        verify(endpoints).release(ADDRESS.address());
    }

    @Test
    void endpointResponseRepeatsNothingFromTheRequest() throws IOException {
        IpPrefix ipv6 = IpPrefix.parse("fd00::7/64");
        when(endpoints.derivedIpv6(ADDRESS)).thenReturn(Optional.of(ipv6));
        String request = "'EndpointID':'" + ENDPOINT + "','Interface':{'Address':'10.35.1.7/16'";
        assertThat(call("NetworkDriver.CreateEndpoint", request + "}"))
                .isEqualTo(
                        "{'Interface':{'AddressIPv6':'%s','MacAddress':'%s'}}",
                        ipv6, Attachment.macOf(ADDRESS.address()));
        assertThat(call(
                        "NetworkDriver.CreateEndpoint",
                        request + ",'AddressIPv6':'fd00::8/64','MacAddress':'02:00:00:00:00:01'}"))
                .isEqualTo("{}");
        verify(endpoints)
                .create(ENDPOINT, ADDRESS, Optional.empty(), MacAddress.parse("02:00:00:00:00:01"), Optional.empty());
    }

    @Test
    void oneEndpointOfASandboxHasTheMulticastRoute() {
        String route = "'StaticRoutes':[{'Destination':'224.0.0.0/4','RouteType':1}]";
        assertThat(join(ENDPOINT))
                .isEqualTo(
                        "{'InterfaceName':{'SrcName':'%s','DstPrefix':'ethwe'},%s}",
                        DeviceNames.innerOfEndpoint(ENDPOINT), route);
        assertThat(join("b".repeat(64))).contains("'StaticRoutes':[]");
        call("NetworkDriver.Leave", "'EndpointID':'" + ENDPOINT + "'");
        assertThat(join("c".repeat(64))).contains(route);
    }

    @ParameterizedTest
    @CsvSource({"1200, false, 1200, false", "' 1300', '', 1300, true", "large, perhaps, , true", "0, 0, , false"})
    void optionsOfANetworkOutliveTheAgent(String mtu, String multicast, Integer expectedMtu, boolean hasRoute)
            throws IOException {
        String given = "'com.docker.network.driver.mtu':'%s','works.weave.multicast':'%s'".formatted(mtu, multicast);
        assertThat(call(
                        "NetworkDriver.CreateNetwork",
                        "'NetworkID':'n1','Options':{'com.docker.network.generic':{" + given + "}}"))
                .isEqualTo("{}");
        plugin = start();
        String request = "'NetworkID':'n1','EndpointID':'" + ENDPOINT + "','SandboxKey':'/nonexistent'";

        call("NetworkDriver.CreateEndpoint", request + ",'Interface':{'Address':'10.35.1.7/16'}");

        verify(endpoints)
                .create(
                        ENDPOINT,
                        ADDRESS,
                        Optional.empty(),
                        Attachment.macOf(ADDRESS.address()),
                        Optional.ofNullable(expectedMtu));
        assertThat(call("NetworkDriver.Join", request).contains("224.0.0.0")).isEqualTo(hasRoute);
    }

    @ParameterizedTest
    @CsvSource({
        "'', false, false",
        "true, false, false",
        "perhaps, false, false",
        "false, false, true",
        "'', true, true"
    })
    void encryptedNetworkNeedsAPassword(String value, boolean hasPassword, boolean isCreated) {
        plugin = new NetworkPlugin(
                endpoints, new NetworkSubnets(), IsolatedSubnets.NONE, new NetworkOptions(file, true, hasPassword));

        String response = call(
                "NetworkDriver.CreateNetwork",
                "'NetworkID':'n1','Options':{'com.docker.network.generic':{'encrypted':'" + value + "'}}");

        assertThat(response).startsWith(isCreated ? "{}" : "{'Err':'the option encrypted needs a password");
    }

    @Test
    void existingEncryptedNetworkIsReportedWithoutAPassword() throws IOException {
        NetworkOptions options = new NetworkOptions(file, true, false);

        options.listed(List.of(ContainerInfoTest.json("'Name':'old','Driver':'fastdp','Options':{'encrypted':''}")
                .asLenient(DockerNetwork.class)));

        assertThat(options.problems()).singleElement().asString().contains("old has the option encrypted");
    }

    @Test
    void invalidCallsChangeNothing() {
        assertThat(call("NetworkDriver.DeleteEndpoint", "'EndpointID':7")).contains("is not a valid endpoint id");
        assertThat(call("NetworkDriver.DeleteEndpoint", "'")).startsWith("{'Err':");
        assertThat(call("NetworkDriver.Other", "")).contains("does not support");
        assertThat(call("IpamDriver.RequestAddress", "")).contains("is not a fastdp pool");
        verifyNoInteractions(endpoints);
    }
}
