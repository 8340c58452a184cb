package io.fastdp.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.base.json.JsonField;
import io.fastdp.controller.attach.RequestedAddress;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class ContainerInfoTest {
    static JsonField json(String members) throws IOException {
        return JsonField.parse(("{" + members + "}").replace('\'', '"'));
    }

    private static ContainerInfo read(String members) throws IOException {
        return json(members).asLenient(ContainerInfo.class);
    }

    @Test
    void nullsAndWrongTypesReadLikeOmissions() throws IOException {
        assertThat(read("'Name':null,'State':'exited','Config':{'Env':null},'HostConfig':{'RestartPolicy':null}"))
                .isEqualTo(read(""));
        assertThat(read("'State':{'Pid':-1}").pid()).isZero();
        assertThat(read("'NetworkSettings':{'Networks':{'a':null}}")
                        .networkSettings()
                        .networks())
                .containsOnlyKeys("a");
    }

    @Test
    void namesIncludeTheHostNameAndAliases() throws IOException {
        ContainerInfo container = read("'Name':'/web','Config':{'Hostname':'a','Domainname':'shop.weave.local'}");
        assertThat(container.names(List.of("www"), "weave.local."))
                .containsOnly("web.weave.local.", "a.shop.weave.local.", "www.weave.local.");
    }

    @Test
    void lastVariableDecidesTheAddresses() throws IOException {
        assertThat(read("'Config':{'Env':['WEAVE_CIDR=none','WEAVE_CIDR=']}").requestedAddresses())
                .containsExactly(RequestedAddress.ANY);
        assertThat(read("'Config':{'Env':['WEAVE_CIDR=','WEAVE_CIDR=none']}").requestedAddresses())
                .isEmpty();
    }

    @Test
    void containerOnTheHostsNetworkIsLeftAlone() throws IOException {
        ContainerInfo container = read("'Config':{'Env':['WEAVE_CIDR=']},'HostConfig':{'NetworkMode':'host'}");
        assertThatThrownBy(container::requestedAddresses).hasMessageContaining("--net=host");
    }
}
