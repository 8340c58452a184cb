package io.fastdp.agent.cli.launch;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.feature.flag.FlagException;
import io.fastdp.ipam.address.Cidr;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RangeCheckTest {
    private static final Cidr RANGE = Cidr.parse("10.32.0.0/12");

    @Test
    void onlyTheUsualRangeIsOneThatNobodyChose() throws FlagException {
        assertThat(unchosen()).contains(RANGE);
        assertThat(unchosen("--ipalloc-range=10.32.0.0/12")).isEmpty();
        assertThat(unchosen("--ipalloc-range=")).isEmpty();
    }

    private static Optional<Cidr> unchosen(String... arguments) throws FlagException {
        return RangeCheck.rangeIfDefault(LaunchConfigReader.read(FlagParser.parse(List.of(arguments)), "host-1"));
    }
}
