package io.fastdp.base.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ResolverConfigTest {
    @Test
    void nameWithFewDotsIsFirstTriedInTheLastSearchList() {
        ResolverConfig config =
                ResolverConfig.parse("domain old\r\nsearch shop.svc svc. . # comment\r\noptions rotate ndots:2\r\n");

        assertThat(config.candidates("api.shop")).containsExactly("api.shop.shop.svc.", "api.shop.svc.", "api.shop.");
        assertThat(config.candidates("www.example.org"))
                .startsWith("www.example.org.")
                .hasSize(3);
        assertThat(config.candidates("api.")).containsExactly("api.");
    }
}
