package io.fastdp.fixed.pod;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.controller.attach.PodRef;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Ipv4;
import io.fastdp.ipam.address.Span;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AddressRequestTest {
    private static final Cidr RANGE = Cidr.parse("10.47.0.0/16");

    private static Optional<AddressRequest> request(
            Map<String, String> annotations, OptionalInt ordinal, String device, String... requested) throws Refusal {
        PodApi.Pod pod =
                new PodApi.Pod(new PodRef("shop", "db", "uid"), "uid", annotations, ordinal, false, Optional.empty());
        return AddressRequest.of(
                pod, device, Stream.of(requested).map(Cidr::parseAddress).findFirst(), RANGE);
    }

    private static AddressRequest annotated(String text, OptionalInt ordinal) throws Refusal {
        return request(Map.of(PodApi.ADDRESS, text), ordinal, "eth0").orElseThrow();
    }

    private static List<String> addresses(AddressRequest request) {
        return request.addresses().mapToObj(Ipv4::format).toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "10.47.0.10,10.47.0.11,10.47.0.12",
                " 10.47.0.10 , 10.47.0.11;\r\n\t10.47.0.12,\n",
                "10.47.0.10-10.47.0.12",
                "10.47.0.10 - 10.47.0.12",
                "10.47.0.10\u00a0\u2013\u00a010.47.0.12",
                "10.47.0.10-12",
                "10.47.0.10/12 10.47.0.11/32 10.47.0.12/24",
                "10.47.0.10/12-10.47.0.12/12",
                "[\"10.47.0.10\", \"10.47.0.11-10.47.0.12\"]",
                "- 10.47.0.10\n- 10.47.0.11\n  - '10.47.0.12'\n"
            })
    void annotationsAreReadAsPeopleTypeThem(String text) throws Refusal {
        assertThat(addresses(annotated(text, OptionalInt.empty())))
                .containsExactly("10.47.0.10", "10.47.0.11", "10.47.0.12");
    }

    @ParameterizedTest
    @CsvSource({"0, 10.47.0.20", "1, 10.47.0.10", "2, 10.47.0.11", "3, 10.47.0.5"})
    void replicaTakesTheEntryAtItsOrdinal(int ordinal, String address) throws Refusal {
        assertThat(addresses(annotated("10.47.0.20 10.47.0.10-11 10.47.0.5", OptionalInt.of(ordinal))))
                .containsExactly(address);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "10.47.0.10-11 | the list has 2 addresses, but replica 2 needs at least 3",
                "10.47.0.10 10.47.0.11 10.32.0.12 | 10.32.0.12 is not within the fixed range 10.47.0.0/16",
                "10.47.0.16/28 | is a network: write one address without a prefix length, or a range such as 10.47.0.17-10.47.0.31",
                "10.47.0.19-10.47.0.10 | ends before it begins",
                "10.47.0.300 | \"10.47.0.300\" is not an IPv4 address",
                "10.47.0.10- | is not an IPv4 address",
                "fd00::a2f:a | give the IPv4 address"
            })
    void wrongAnnotationSaysWhatToChange(String text, String error) {
        assertThatThrownBy(() -> annotated(text, OptionalInt.of(2)))
                .isInstanceOf(Refusal.class)
                .hasMessageContaining(error);
    }

    @Test
    void podWithoutAnAddressOfTheRangeRequestsNothing() throws Refusal {
        assertThat(request(Map.of(PodApi.ADDRESS, " \n"), OptionalInt.of(0), "eth0"))
                .isEmpty();
        assertThat(request(Map.of(), OptionalInt.empty(), "eth0", "10.32.0.9")).isEmpty();
        assertThat(request(Map.of(PodApi.ADDRESS, "10.47.0.10"), OptionalInt.empty(), "net1"))
                .isEmpty();
    }

    @Test
    void misspeltKeyIsNotIgnored() {
        assertThatThrownBy(() -> request(Map.of("fastdp.io/ips", "10.47.0.10"), OptionalInt.empty(), "eth0"))
                .hasMessage("the annotation fastdp.io/ips does not exist: write fastdp.io/ip");
    }

    @Test
    void requestThroughCniMustAgreeWithTheAnnotation() throws Refusal {
        assertThat(addresses(request(Map.of(), OptionalInt.empty(), "net1", "10.47.0.9")
                        .orElseThrow()))
                .containsExactly("10.47.0.9");
        assertThatThrownBy(
                        () -> request(Map.of(PodApi.ADDRESS, "10.47.0.10"), OptionalInt.empty(), "eth0", "10.32.0.9"))
                .hasMessageContaining("the CNI configuration gives this pod 10.32.0.9");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "'' | namespace shop may not use 10.47.0.10-10.47.0.12",
                "10.47.0.10/12 | may not use 10.47.0.11-10.47.0.12",
                "10.47.0.8/30 | may not use 10.47.0.12",
                "all | annotation fastdp.io/allowed-ips of namespace shop: \"all\" is not an IPv4 address"
            })
    void namespaceMustAllowEveryAddress(String allowed, String error) throws Refusal {
        AddressRequest request = annotated("10.47.0.10-12", OptionalInt.empty());

        request.requireAllowed("10.47.0.8/30, 10.47.0.12");
        assertThatThrownBy(() -> request.requireAllowed(allowed)).hasMessageContaining(error);
    }

    @Test
    void reservedAddressesAreSkipped() throws Refusal {
        List<Span> services = List.of(Span.of(Cidr.parse("10.47.0.8/30")));

        assertThat(addresses(annotated("10.47.0.10-12", OptionalInt.empty()).without(services)))
                .containsExactly("10.47.0.12");
        assertThatThrownBy(() -> annotated("10.47.0.10", OptionalInt.empty()).without(services))
                .hasMessageContaining("Service range");
    }
}
