package io.fastdp.tests.e2e;

/** The same as {@link EachKindE2eIT} between nodes that have IPv6 alone. */
class EachKindOfIpv6E2eIT extends EachKindE2eIT {

    @Override
    Lab.Underlay underlay() {
        return Lab.Underlay.IPV6;
    }
}
