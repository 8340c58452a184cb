package io.fastdp.agent.cli.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.agent.cli.ScriptedAgent;
import io.fastdp.agent.cli.client.IpamApiClient;
import io.fastdp.agent.cli.container.AttachedInterfaces.Port;
import io.fastdp.controller.attach.PodRef;
import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.feature.client.AgentClient;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.MacAddress;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class PsCommandTest {
    private static final String OWNED = """
            {"owned":[
              {"containerid":"b07565b06c53aa00b07565b06c53aa00b07565b06c53aa00b07565b06c53aa00","addrs":["10.32.0.2/12"]},
              {"containerid":"fastdp:probe","addrs":["10.32.0.3/12"]},
              {"containerid":"netns:gone","addrs":["10.32.0.9/12"]},
              {"containerid":"pid:4711","addrs":["10.32.0.4/12"]},
              {"containerid":"weave:expose","addrs":["10.32.0.1/12"]}]}
            """;
    private static final List<Port> PORTS = List.of(
            port("vethwepl8a1b2c3", "0a:58:0a:20:00:07", "10.32.0.7", false),
            port("vethweplb07565b", "0a:58:0a:20:00:02", "10.32.0.2", false),
            port("weave", "4a:0f:f6:ec:1c:93", "10.32.0.1", true));

    @AutoClose
    private final ScriptedAgent agent = new ScriptedAgent();

    @Test
    void identifiersHaveMacsAndAddresses() throws Exception {
        agent.on("GET /ip", 200, OWNED);

        int status = ps(bridge -> PORTS);

        assertThat(status).isZero();
        assertThat(agent.out()).isEqualTo("""
                b07565b06c53 0a:58:0a:20:00:02 10.32.0.2/12
                netns:gone - 10.32.0.9/12
                pid:4711 - 10.32.0.4/12
                weave:expose 4a:0f:f6:ec:1c:93 10.32.0.1/12
                vethwepl8a1b2c3 0a:58:0a:20:00:07 10.32.0.7
                """);
    }

    @Test
    void onlyThoseAskedForAreShown() throws Exception {
        agent.on("GET /ip", 200, OWNED);

        int status = ps(bridge -> PORTS, "b075", "weave:expose", "4711");

        assertThat(status).isZero();
        assertThat(agent.out().lines().map(line -> line.substring(0, line.indexOf(' '))))
                .containsExactly("b07565b06c53", "pid:4711", "weave:expose");
    }

    @Test
    void whereNoAddressesAreHandedOutThePluggedInRemain() throws Exception {
        int status = ps(bridge -> PORTS);

        assertThat(status).isEqualTo(4);
        assertThat(agent.err())
                .startsWith("fastdp: IPAM is disabled on this agent: ")
                .contains("--ipalloc-range");
        assertThat(agent.out()).isEqualTo("""
                vethwepl8a1b2c3 0a:58:0a:20:00:07 10.32.0.7
                vethweplb07565b 0a:58:0a:20:00:02 10.32.0.2
                """);
    }

    @Test
    void withoutTheKernelTheRecordedRemain() throws Exception {
        agent.on("GET /ip", 200, OWNED);

        int status = ps(
                bridge -> {
                    throw new IOException("bridge \"" + bridge + "\" not present");
                },
                "--weave-bridge=br7",
                "weave");

        assertThat(status).isEqualTo(1);
        assertThat(agent.err()).isEqualTo("fastdp: cannot read MAC addresses: bridge \"br7\" not present\n");
        assertThat(agent.out()).isEqualTo("weave:expose - 10.32.0.1/12\n");
    }

    @Test
    void aListThatFailsIsTold() throws Exception {
        agent.on("GET /ip", 500, "broken\n");

        assertThat(ps(bridge -> PORTS)).isEqualTo(1);
        assertThat(agent.err()).isEqualTo("fastdp: broken\n");
        assertThat(agent.out()).isEmpty();
    }

    @Test
    void wrongArgumentsShowTheUsage() {
        assertThatThrownBy(() -> ps(bridge -> PORTS, "--x"))
                .isInstanceOf(UsageException.class)
                .hasMessage("unknown option --x; it is used like this\n" + Command.PS.usage());
    }

    @Test
    void podsAreFoundAndShownByName() throws Exception {
        agent.on("GET /ip", 200, OWNED);
        Port pod = new Port(
                "vethweplb07565b",
                MacAddress.parse("0a:58:0a:20:00:02"),
                Set.of(Cidr.parseAddress("10.32.0.2")),
                false,
                "",
                Optional.of(new PodRef("shop", "web-0", "2c3d")));

        ps(bridge -> List.of(pod), "web-0");
        ps(bridge -> List.of(pod), "--names", "shop/web-0", "10.32.0.9");

        assertThat(agent.out()).isEqualTo("""
            b07565b06c53 0a:58:0a:20:00:02 10.32.0.2/12
            shop/web-0 0a:58:0a:20:00:02 10.32.0.2/12
            gone - 10.32.0.9/12
            """);
    }

    private int ps(AttachedInterfaces pluggedIn, String... arguments) throws UsageException, IOException {
        IpamApiClient client = new IpamApiClient(new AgentClient(agent.address()), agent.console());
        return new PsCommand(
                        client,
                        pluggedIn,
                        new ContainerDirectoryFactory(new AgentClient(agent.address()), Map.of("DOCKER_HOST", "none"))
                                .ofNode(),
                        agent.console())
                .run(List.of(arguments));
    }

    private static Port port(String device, String mac, String address, boolean bridge) {
        return new Port(
                device, MacAddress.parse(mac), Set.of(Cidr.parseAddress(address)), bridge, "", Optional.empty());
    }
}
