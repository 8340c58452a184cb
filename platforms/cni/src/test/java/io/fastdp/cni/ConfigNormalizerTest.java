package io.fastdp.cni;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.ipam.address.Cidr;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigNormalizerTest {
    private final Set<String> warnings = new LinkedHashSet<>();

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "'MTU':1300,'other':null | 'mtu':1300",
                "'hairpinmode':false | 'hairpinMode':false",
                "'ipam':[{'subnet':'10.32.5.0/24'}] | 'ipam':{'subnet':'10.32.5.0/24'}",
                "'IPAM':{'Subnet':'10.32.5.0/24'} | 'ipam':{'subnet':'10.32.5.0/24'}",
                "'ipam':{'ranges':[[{'subnet':'10.32.5.0/24','gateway':'10.32.5.9'}]]} | 'ipam':{'subnet':'10.32.5.0/24','gateway':'10.32.5.9'}",
                "'ipam':{'ips':'10.32.7.8/12'} | 'ipam':{'ips':['10.32.7.8/12']}",
                "'args':{'CNI':{'IPs':'10.32.7.8'}} | 'ipam':{'ips':['10.32.7.8']}",
                "'ipam':{'routes':{'dst':'10.9.0.0/16','GW':'10.32.0.9'}} | 'ipam':{'routes':[{'dst':'10.9.0.0/16','gw':'10.32.0.9'}]}",
                "'ipam':{'Type':'whereabouts','range':'10.9.0.0/16'} | 'ipam':{'type':'whereabouts'}",
            })
    void aSettingWithAClearMeaningTakesEffect(String written, String meant) throws CniException {
        assertThat(read(written)).isEqualTo(NetworkConfig.parse(config(meant), false));
        assertThat(warnings).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "'mut':1300 | did you mean \"mtu\"?",
                "'hairpin':false | did you mean \"hairpinMode\"?",
                "'ipam':{'subnets':'10.32.5.0/24'} | did you mean \"subnet\"?",
                "'mtu':0,'MTU':1300 | the key \"MTU\" is ignored",
                "'subnet':'10.32.5.0/24' | move it into \"ipam\"",
                "'MTU':5 | mtu must be",
                "'ipmasq':true | the key \"ipmasq\" is ignored",
                "'ipam':'dhcp' | it must be one JSON object",
                "'ipam':{'routes':{}} | a route has no dst",
                "'ipam':{'rangeStart':'10.32.0.9'} | the whole subnet",
                "'ipam':{'ranges':[[{'subnet':'fd00::/64'}]]} | one IPv4 subnet",
                "'ipam':[{'subnet':'192.168.0.0/24'}] | --ipalloc-range",
            })
    void aSettingThatCannotTakeEffectGivesAWarning(String written, String warning) throws CniException {
        assertThat(read(written)).isEqualTo(NetworkConfig.parse(config("'ipam':{}"), false));
        assertThat(warnings).singleElement().asString().contains("network \"w\"", warning);
    }

    @Test
    void aRegularConfigurationIsNotTouched() {
        String regular =
                config(" 'capabilities':{},'runtimeConfig':{'portMappings':[]},'ipam':{'routes':[{'dst':'::/0'}]}");

        assertThat(normalize(regular)).isEqualTo(regular);
        assertThat(warnings).isEmpty();
    }

    private NetworkConfig read(String members) throws CniException {
        return NetworkConfig.parse(normalize(config(members)), false);
    }

    private String normalize(String input) {
        return new ConfigNormalizer(false, Optional.of(Cidr.parse("10.32.0.0/12")), warnings::add).normalize(input);
    }

    private static String config(String members) {
        return ("{'cniVersion':'1.0.0','name':'w','type':'weave-net'," + members + "}").replace('\'', '"');
    }
}
